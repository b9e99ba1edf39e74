package io.fireweed.undo.serve;

import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.archive.point.write.BuiltPoint;
import io.fireweed.format.bbolt.Db;
import io.fireweed.format.bbolt.DbFile;
import io.fireweed.format.bbolt.DbOptions;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.bbolt.WriteTx;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.UnforcedDisk;
import io.fireweed.format.schema.AlarmRow;
import io.fireweed.format.schema.AuthKey;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.schema.EtcdRelease;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.Progress;
import io.fireweed.host.verify.Examination;
import io.fireweed.restore.cluster.MembersFile;
import io.fireweed.restore.cluster.Proof;
import io.fireweed.restore.cluster.Remark;
import io.fireweed.restore.cluster.Restore;
import io.fireweed.restore.cluster.RestorePlan;
import io.fireweed.restore.cluster.RestoreReport;
import io.fireweed.restore.cluster.SourceUse;
import io.fireweed.restore.folder.TakenFile;
import io.fireweed.restore.point.PointFile;
import io.fireweed.restore.point.PointName;
import io.fireweed.restore.point.PointOpener;
import io.fireweed.restore.snapshot.Cut;
import io.fireweed.restore.snapshot.SnapshotWriter;
import io.fireweed.restore.snapshot.WrittenSnapshot;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The data directory of a cluster of one, with the revisions of a point and no others.
///
/// It has no alarms, which would stop transactions. Its authentication is off: whoever can open the
/// point can read all of it anyway, and may not know the passwords of that day.
///
/// @param built how far the point is proven and what it lacks, if it is of a repository
/// @param taken which file it is, if it is of a folder of snapshots
/// @param hadAuthentication whether it is on in the point
/// @param changes the other rows that are not as in the point, a line each
public record ServedCopy(
    Path dataDir,
    Examination.Contents contents,
    Optional<BuiltPoint> built,
    Optional<TakenFile> taken,
    boolean hadAuthentication,
    List<String> changes) {
  static final String MEMBER = "served";

  private static final Bytes OFF = Bytes.of((byte) 0);

  public ServedCopy {
    changes = List.copyOf(changes);
  }

  static ServedCopy build(PointOpener opener, PointName name, Scratch scratch, String peerUrl)
      throws IOException {
    Disk disk = new UnforcedDisk(opener.disk());
    try (PointFile point = PointFile.openToRead(opener, name)) {
      Progress progress = opener.listener().progress();
      List<String> changes = new ArrayList<>();
      Optional<Examination> written = Optional.empty();
      Path earlier = scratch.fresh("earlier.db");
      if (!point.isNewest()) {
        WrittenSnapshot snapshot =
            SnapshotWriter.write(disk, point.file(), Cut.upTo(point.revision()), earlier, progress);
        for (AlarmRow alarm : snapshot.alarms()) {
          changes.add(
              "alarm %s of member %s removed".formatted(alarm.typeText(), alarm.memberId()));
        }
        written = Optional.of(snapshot.examination());
      }
      Examination.Contents contents =
          written.flatMap(Examination::contents).orElse(point.contents());
      RestorePlan plan =
          RestorePlan.ofAll(
                  written.map(Examination::file).orElse(point.file()),
                  MembersFile.ofPairs(MEMBER + "=" + peerUrl),
                  scratch.fresh(MEMBER).resolveSibling(""),
                  // Any digest of the user's file was checked when that was opened.
                  written.isPresent() ? Proof.DIGEST : Proof.STRUCTURE)
              .fitting(EtcdRelease.V3_7);
      Restore.requireRoom(plan, contents.status().sizeBytes());
      Restore restore = new Restore(disk, progress);
      RestoreReport report =
          written.isEmpty() && point.built().isPresent()
              ? restore.execute(plan, point.built().get().db(), SourceUse.MOVE)
              : restore.execute(plan, written).requireRestored(plan.source());
      disk.delete(earlier);
      report.remarks().stream().map(Remark::text).forEach(changes::add);
      MemberDir places = plan.placements().getFirst().places();
      return new ServedCopy(
          places.dataDir(),
          contents,
          point.built(),
          point.taken(),
          disableAuth(disk, places.db()),
          changes);
    } finally {
      opener.listener().stepsEnded();
    }
  }

  /// {@return whether it was enabled}
  private static boolean disableAuth(Disk disk, Path file) throws IOException {
    try (DbFile db = DbFile.open(disk, file);
        ReadTx tx = db.read()) {
      if (!AuthKey.isEnabled(tx)) {
        return false;
      }
    }
    try (Db db = Db.open(disk, file, DbOptions.existing());
        WriteTx tx = db.begin()) {
      tx.requireBucket(EtcdBucket.AUTH.bytes()).put(AuthKey.ENABLED.bytes(), OFF);
      tx.commit();
    }
    return true;
  }

  public long revision() {
    return contents.hashKv().hashRevision();
  }

  /// {@return the oldest revision that can be read}
  public long firstRevision() {
    return Math.max(1, contents.hashKv().compactRevision());
  }
}
