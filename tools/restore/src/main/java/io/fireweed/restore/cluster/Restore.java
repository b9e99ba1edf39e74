package io.fireweed.restore.cluster;

import io.fireweed.format.bbolt.DbOptions;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.DiskFile;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.schema.MetaRows;
import io.fireweed.format.schema.SnapshotImage;
import io.fireweed.format.text.ShellWord;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.Defragmentation;
import io.fireweed.host.Progress;
import io.fireweed.host.Room;
import io.fireweed.host.Waiting;
import io.fireweed.host.verify.CheckedDb;
import io.fireweed.host.verify.Examination;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// Builds the members of a new cluster from a snapshot: one build, any number of placements.
///
/// ```
/// thread 1   read the image once: to every member, and into the digest
/// others     check every page and row
/// then       work out the change of the db, write the logs, change the copies, force them
/// at last    move all members into place
/// ```
///
/// No member is moved into place before the snapshot has passed its checks, and a failure removes
/// what was built. The snapshot is only read.
///
/// A db that this process has built from backups has no digest. [MemberDbs] places and checks it.
public final class Restore {
  private static final long LOG_BYTES = 64_000_000;

  private final Disk disk;
  private final Progress progress;

  public Restore(Disk disk, Progress progress) {
    this.disk = disk;
    this.progress = progress;
  }

  /// Does what the plan says.
  ///
  /// @throws io.fireweed.format.fault.RefusedException if a place is taken
  /// @throws CorruptException if the snapshot is no sound db of etcd
  /// @throws IOException if a file cannot be read or written; nothing is left behind
  public RestoreOutcome execute(RestorePlan plan) throws IOException {
    return execute(plan, Optional.empty());
  }

  /// Does what the plan says, but does not walk a file again that was examined when its digest was
  /// computed.
  public RestoreOutcome execute(RestorePlan plan, Optional<Examination> examined)
      throws IOException {
    requireFree(plan);
    try (SnapshotImage image = SnapshotImage.open(disk, plan.source())) {
      boolean unproven =
          plan.proof() == Proof.DIGEST && image.form() == SnapshotImage.Form.PLAIN_DB;
      if (unproven) {
        return new RestoreOutcome.DigestMissing();
      }
      try (ExecutorService other = Executors.newSingleThreadExecutor()) {
        return build(plan, image, examined, other);
      }
    }
  }

  /// Does what the plan says with a db that this process has built, which is the plan's source.
  ///
  /// @throws CorruptException if a member's db does not read back as it was built
  public RestoreReport execute(RestorePlan plan, CheckedDb built, SourceUse use)
      throws IOException {
    List<MemberDir> places = plan.placements().stream().map(Placement::places).toList();
    try (Publication publication = Publication.begin(disk, places);
        SnapshotImage image = SnapshotImage.open(disk, built.file());
        ReadTx rows = image.db().read()) {
      Judged judged = judge(plan, image, built.examination());
      DbEdit.Edited edit = judged.draft(image, DbOptions.copy());
      writeLogs(judged.plan(), publication);
      new MemberDbs(disk, built, rows, edit, plan.amendment().leftOut())
          .place(publication.builds().stream().map(MemberDir::db).toList(), use, progress);
      RestoreReport report = report(judged, edit, publication);
      publication.publish();
      return report;
    }
  }

  /// {@return what the plan would do with a db that this process has built}
  public RestorePreview preview(RestorePlan plan, CheckedDb built) throws IOException {
    requireFree(plan);
    try (SnapshotImage image = SnapshotImage.open(disk, built.file())) {
      return judge(plan, image, built.examination()).preview();
    }
  }

  /// {@return what the plan would do} Nothing is written; the snapshot is proven as for a restore.
  ///
  /// @throws io.fireweed.format.fault.RefusedException if a place is taken
  /// @throws CorruptException if the snapshot would be refused
  public RestorePreview preview(RestorePlan plan) throws IOException {
    requireFree(plan);
    try (SnapshotImage image = SnapshotImage.open(disk, plan.source());
        ExecutorService other = Executors.newSingleThreadExecutor()) {
      if (plan.proof() == Proof.DIGEST && image.form() == SnapshotImage.Form.PLAIN_DB) {
        throw new RestoreOutcome.DigestMissing().refusal(plan.source());
      }
      Future<SnapshotImage.Digest> digest = other.submit(() -> digest(plan, image));
      Examination content = Examination.of(image);
      if (Waiting.on(digest) instanceof SnapshotImage.Digest.Invalid invalid) {
        throw mismatch(invalid, image).refusal(plan.source());
      }
      return judge(plan, image, content).preview();
    }
  }

  /// Refuses a plan if one of its directories already holds something.
  public void requireFree(RestorePlan plan) throws IOException {
    for (Placement placement : plan.placements()) {
      Target.requireFree(disk, placement.places());
    }
  }

  /// Refuses a plan whose members do not fit on their disks, each with a db and a segment of log.
  public static void requireRoom(RestorePlan plan, long dbBytes) throws IOException {
    Map<Long, Long> needed = new HashMap<>();
    for (Placement placement : plan.placements()) {
      MemberDir places = placement.places();
      for (Map.Entry<Path, Long> part :
          List.of(Map.entry(places.dataDir(), dbBytes), Map.entry(places.walDir(), LOG_BYTES))) {
        Room.require(
            part.getKey(),
            needed.merge(Room.device(part.getKey()), part.getValue(), Long::sum),
            "the members up to " + placement.member().name(),
            "free some, or restore to another disk");
      }
    }
  }

  /// An earlier examination is reused only if the digest is checked, because only the digest shows
  /// that the bytes are unchanged.
  private static Examination examine(
      RestorePlan plan, SnapshotImage image, Optional<Examination> earlier) throws IOException {
    Optional<Examination> known =
        earlier.filter(one -> plan.proof() == Proof.DIGEST && one.file().equals(plan.source()));
    return known.isPresent() ? known.get() : Examination.of(image);
  }

  private static SnapshotImage.Digest digest(RestorePlan plan, SnapshotImage image) {
    return switch (plan.proof()) {
      case DIGEST -> image.digest();
      case STRUCTURE, PAGES -> new SnapshotImage.Digest.Absent();
    };
  }

  private RestoreOutcome build(
      RestorePlan plan, SnapshotImage image, Optional<Examination> examined, ExecutorService other)
      throws IOException {
    List<MemberDir> places = plan.placements().stream().map(Placement::places).toList();
    try (Publication publication = Publication.begin(disk, places)) {
      List<Path> dbs = publication.builds().stream().map(MemberDir::db).toList();
      long size = image.db().image().byteSize();
      Judged judged;
      DbEdit.Edited edit;
      try (ImageCopies copies = ImageCopies.create(disk, dbs, size, progress)) {
        Future<Bytes> digest = other.submit(() -> copies.fill(disk, plan.source()));
        Examination content;
        Bytes computed;
        try {
          content = examine(plan, image, examined);
        } finally {
          computed = Waiting.on(digest);
        }
        if (plan.proof() == Proof.DIGEST
            && image.judge(computed) instanceof SnapshotImage.Digest.Invalid invalid) {
          return mismatch(invalid, image);
        }
        judged = judge(plan, image, content);
        edit = judged.draft(image, DbOptions.existing());
        writeLogs(judged.plan(), publication);
        copies.finish(edit);
      }
      // The copies are closed first, because a replaced file keeps its space while it is open.
      defragment(dbs, size);
      RestoreReport report = report(judged, edit, publication);
      publication.publish();
      return new RestoreOutcome.Restored(report);
    }
  }

  private void defragment(List<Path> dbs, long leastBytes) throws IOException {
    for (Path db : dbs) {
      if (Defragmentation.applyTo(disk, db, leastBytes)) {
        Path _ = MemberDbs.sync(disk, db);
      }
    }
  }

  private void writeLogs(RestorePlan plan, Publication publication) throws IOException {
    List<MemberDir> builds = publication.builds();
    for (int i = 0; i < builds.size(); i++) {
      MemberLog.write(disk, builds.get(i), plan, plan.placements().get(i).member());
    }
  }

  private RestoreReport report(Judged judged, DbEdit.Edited edit, Publication publication)
      throws IOException {
    try (DiskFile db = disk.openRead(publication.builds().getLast().db())) {
      return new RestoreReport(
          judged.plan(),
          judged.contents().status().revision(),
          edit.revision(),
          db.size(),
          judged.remarks(),
          judged.contents().keyspace());
    }
  }

  /// What was decided when the snapshot had been read.
  ///
  /// @param plan with the token and the ids that the members get
  private record Judged(
      RestorePlan plan, Examination.Contents contents, Fitting fitting, List<Remark> remarks) {
    DbEdit.Edited draft(SnapshotImage image, DbOptions options) throws IOException {
      return DbEdit.draft(image.db(), options, plan, fitting, contents.status().revision());
    }

    RestorePreview preview() {
      long last = contents.status().revision();
      return new RestorePreview(
          plan,
          last,
          last + plan.bump().above(last),
          contents.status().sizeBytes(),
          remarks,
          contents.keyspace());
    }
  }

  /// A digest only says that the bytes are those that were saved; the member that saved them may
  /// have been damaged itself, or somebody made up the file. A db whose pages contradict each other
  /// is never restored. One whose rows do is restored only for an operator who has nothing better.
  private static Judged judge(RestorePlan plan, SnapshotImage image, Examination content)
      throws IOException {
    List<Remark> remarks = new ArrayList<>();
    boolean isWaived =
        plan.proof() == Proof.PAGES && content.pages().isClean() && content.contents().isPresent();
    if (!content.isSound() && isWaived) {
      remarks.add(new Remark(Remark.Kind.DAMAGED, content.told()));
    } else if (!content.isSound()) {
      content.requireKnownEncoding(plan.source().toString());
      throw new CorruptException(
          content.told(),
          content.pages().isClean()
              ? hint(plan)
              : Advice.of("use another snapshot, or what is left of the members: ")
                  .run("fireweed salvage DIR... --output FILE"));
    }
    Examination.Contents contents = content.contents().orElseThrow();
    try (ReadTx tx = image.db().read()) {
      RestorePlan named = plan.named(contents.hashKv(), tx);
      Fitting fitting = Fitting.of(tx, named);
      remarks.addAll(0, fitting.remarks());
      MetaRows.findNewerRelease(tx).map(newer -> Remark.ofNewer(newer, tx)).ifPresent(remarks::add);
      return new Judged(named, contents, fitting, remarks);
    }
  }

  private static Advice hint(RestorePlan plan) {
    return Advice.of("use another snapshot, or what is left of the members: ")
        .run("fireweed salvage DIR... --output FILE")
        .and("; to restore this one without what it lacks: ")
        .run(
            "fireweed restore "
                + ShellWord.of(plan.source())
                + " --accept-damage --members MEMBERS --output-dir NEW");
  }

  private static RestoreOutcome.DigestMismatch mismatch(
      SnapshotImage.Digest.Invalid invalid, SnapshotImage image) {
    return new RestoreOutcome.DigestMismatch(
        invalid.stored(), invalid.computed(), image.db().image().byteSize());
  }
}
