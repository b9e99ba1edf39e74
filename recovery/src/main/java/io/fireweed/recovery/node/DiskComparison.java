package io.fireweed.recovery.node;

import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.catalog.Line;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.OpenObject;
import io.fireweed.archive.object.Position;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.point.BuiltPoint;
import io.fireweed.archive.rows.Ancestry;
import io.fireweed.archive.rows.Chain;
import io.fireweed.archive.rows.DbRows;
import io.fireweed.archive.rows.SegmentReader;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.schema.MetaRows;
import io.fireweed.format.schema.SnapshotImage;
import io.fireweed.format.schema.hash.HashKv;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.host.Room;
import io.fireweed.recovery.plan.Plan;
import io.fireweed.recovery.plan.Verdict;
import io.fireweed.recovery.salvage.UncommittedTail;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.Optional;

/// Holds the state in a directory against a later one. Where a compaction has left too little of
/// that, the backups may still have the directory's last revision.
abstract sealed class DiskComparison implements Workshop.Later {
  final DiskWorkshop workshop;
  final Backups backups;

  private DiskComparison(DiskWorkshop workshop) {
    this.workshop = workshop;
    this.backups = workshop.backups();
  }

  /// With the fixed point of a plan.
  static final class WithPoint extends DiskComparison {
    private final Plan plan;
    private final Verdict verdict;

    WithPoint(DiskWorkshop workshop, Plan plan, Verdict verdict) {
      super(workshop);
      this.plan = plan;
      this.verdict = verdict;
    }

    @Override
    public Optional<Ancestry> of(MemberDir place, UncommittedTail tail) throws IOException {
      BuiltPoint point = backups.build(plan, verdict.offer());
      Line saved = workshop.node().lineOf(plan);
      Node node = workshop.node();
      long start =
          node.startOf(
              node.directories().findIdentity(place).map(WalMetadata::clusterId).orElse(0L));
      return workshop.findIn(
          place,
          tail,
          tx -> {
            long revision = HashKv.currentRevision(tx);
            // What was restored, and has taken no write, is only ahead by its bump.
            if (revision == start && revision > point.revision()) {
              return hasLaterUsers(tx, point.file())
                  ? Ancestry.HAS_OTHER_USERS
                  : Ancestry.CONTAINED;
            }
            return DiskSalvage.isOfOneLife(revision, point.revision())
                ? compare(
                    tx,
                    point.file(),
                    revision <= point.revision() ? findSaved(tx, saved) : Optional.empty())
                : Ancestry.CONTAINED;
          });
    }
  }

  /// With a cluster that serves. That is asked for a snapshot only if the backups do not tell.
  static final class WithCluster extends DiskComparison {
    private final RollCall.Voice serving;
    private final Optional<Line> saved;
    private final boolean isSuspect;
    private Optional<Path> snapshot = Optional.empty();

    WithCluster(
        DiskWorkshop workshop, RollCall.Voice serving, Optional<Line> saved, boolean isSuspect) {
      super(workshop);
      this.serving = serving;
      this.saved = saved;
      this.isSuspect = isSuspect;
    }

    @Override
    public Optional<Ancestry> of(MemberDir place, UncommittedTail tail) throws IOException {
      if (snapshot.isEmpty() && saved.isPresent() && !isSuspect) {
        Optional<Boolean> isSaved =
            workshop.findIn(
                place,
                tail,
                tx ->
                    Ancestry.authRevisionOf(tx) <= authRevisionOf(saved.get())
                        && findSaved(tx, saved.get()).orElse(false));
        if (isSaved.orElse(true)) {
          return isSaved.map(_ -> Ancestry.CONTAINED);
        }
      }
      Path file = fetch();
      return workshop.findIn(
          place,
          tail,
          tx ->
              compare(tx, file, saved.isPresent() ? findSaved(tx, saved.get()) : Optional.empty()));
    }

    private static long authRevisionOf(Line line) {
      return line.folders().stream()
          .flatMap(folder -> folder.head().flatMap(Head::findAuthRevision).stream())
          .reduce(1L, Math::max);
    }

    private Path fetch() throws IOException {
      if (snapshot.isEmpty()) {
        Path file = backups.scratch().fresh("cluster.db");
        Room.require(
            file,
            serving.status().getDbSize(),
            "a snapshot, with which this machine's directory is compared",
            "free some; TMPDIR names the disk for temporary files. To join without that comparison, add --directory ignore");
        snapshot = Optional.of(file);
        serving.line().save(backups.scratch().disk(), file, backups.progress());
      }
      return snapshot.get();
    }

    @Override
    public void close() throws IOException {
      if (snapshot.isPresent()) {
        Files.deleteIfExists(snapshot.get());
      }
    }
  }

  /// @param isSaved whether the backups that lead to the later state have its last revision
  final Ancestry compare(ReadTx earlier, Path later, Optional<Boolean> isSaved) throws IOException {
    try (SnapshotImage image = SnapshotImage.open(backups.scratch().disk(), later);
        ReadTx tx = image.db().read()) {
      return Ancestry.of(earlier, tx, isSaved);
    }
  }

  final boolean hasLaterUsers(ReadTx earlier, Path later) throws IOException {
    try (SnapshotImage image = SnapshotImage.open(backups.scratch().disk(), later);
        ReadTx tx = image.db().read()) {
      return Ancestry.hasLaterUsers(earlier, tx);
    }
  }

  /// {@return whether the folder that goes furthest has the same last revision; nothing if it has
  /// none}
  final Optional<Boolean> findSaved(ReadTx tx, Line line) throws IOException {
    long revision = HashKv.currentRevision(tx);
    Repository repository = backups.repository();
    Position own =
        Chain.tip(
            repository.keys(),
            new DbRows(tx),
            revision,
            () -> Math.max(0, MetaRows.of(tx).compactMain()));
    Folder folder =
        Collections.max(line.folders(), Comparator.comparingLong(Folder::savedRevision));
    for (ObjectName name : folder.data().reversed()) {
      try {
        if (name.to() == revision) {
          return own.hasRowsOf(Position.of(repository.label(folder.path(), name)));
        }
        if (name.kind() == ObjectKind.SEGMENT && name.from() < revision && revision < name.to()) {
          return own.hasRowsOf(read(folder, name, revision));
        }
      } catch (Fault unread) {
        // Another object may hold it, and a snapshot needs none.
      }
    }
    return Optional.empty();
  }

  private Position read(Folder folder, ObjectName segment, long revision) throws IOException {
    try (OpenObject object = backups.repository().open(folder.path(), segment)) {
      SegmentReader reader = new SegmentReader(object, backups.repository().keys());
      Position position = reader.readUpTo(revision, _ -> {});
      reader.finish(_ -> {});
      return position;
    }
  }
}
