package io.fireweed.recovery.node;

import io.fireweed.archive.capture.HeadCheck;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.catalog.Line;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.Position;
import io.fireweed.archive.point.BuiltPoint;
import io.fireweed.archive.rows.Ancestry;
import io.fireweed.archive.rows.Chain;
import io.fireweed.archive.rows.DbRows;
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

  /// How two dbs stand to each other.
  interface Judgement {
    Ancestry of(ReadTx earlier, ReadTx later) throws IOException;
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
      return compare(
          place,
          tail,
          point.file(),
          (tx, later) -> {
            long revision = HashKv.currentRevision(tx);
            // What was restored, and has taken no write, is only ahead by its bump.
            if (revision == start && revision > point.revision()) {
              return Ancestry.hasLaterUsers(tx, later)
                  ? Ancestry.HAS_OTHER_USERS
                  : Ancestry.CONTAINED;
            }
            return DiskSalvage.isOfOneLife(revision, point.revision())
                ? Ancestry.of(
                    tx,
                    later,
                    revision <= point.revision() ? findSaved(tx, saved) : Optional.empty())
                : Ancestry.CONTAINED;
          });
    }
  }

  /// With a cluster that serves. A large one is asked for a snapshot only if the backups do not
  /// tell: they show the last revision alone.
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
      if (snapshot.isEmpty() && saved.isPresent() && !isSuspect && isLarge()) {
        Optional<Boolean> isSaved =
            workshop.findIn(
                place,
                tail,
                tx ->
                    Ancestry.authRevisionOf(tx) <= authRevisionOf(saved.get())
                        && findSaved(tx, saved.get()).orElse(false)
                        && serving.hashesAs(tx).orElse(true));
        if (isSaved.orElse(true)) {
          return isSaved.map(_ -> Ancestry.CONTAINED);
        }
      }
      return compare(
          place,
          tail,
          fetch(),
          (tx, later) ->
              Ancestry.of(
                  tx, later, saved.isPresent() ? findSaved(tx, saved.get()) : Optional.empty()));
    }

    private boolean isLarge() {
      return serving.status().getDbSize() > HeadCheck.SMALL_DB_BYTES;
    }

    private static long authRevisionOf(Line line) {
      return line.folders().stream()
          .flatMap(folder -> folder.head().flatMap(Head::findKnownAuthRevision).stream())
          .reduce(1L, Math::max);
    }

    private Path fetch() throws IOException {
      if (snapshot.isEmpty()) {
        Path file = backups.scratch().fresh("cluster.db");
        Room.require(
            file,
            serving.status().getDbSize(),
            "a snapshot, with which this machine's directory is compared",
            "free some; TMPDIR names the disk for temporary files. To give up what only this directory has: fireweed node join --directory ignore");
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

  /// The later db is opened first, so that its faults are not taken for those of the directory.
  final Optional<Ancestry> compare(
      MemberDir place, UncommittedTail tail, Path later, Judgement judgement) throws IOException {
    try (SnapshotImage image = SnapshotImage.open(backups.scratch().disk(), later);
        ReadTx tx = image.db().read()) {
      return workshop.findIn(place, tail, earlier -> judgement.of(earlier, tx));
    }
  }

  /// {@return the last revision of a db}
  static Position endOf(ReadTx tx, Keys keys) throws IOException {
    return Chain.tip(
        keys,
        new DbRows(tx),
        HashKv.currentRevision(tx),
        () -> Math.max(0, MetaRows.of(tx).compactMain()));
  }

  /// {@return whether the folder that goes furthest has the same last revision; nothing if it has
  /// none}
  final Optional<Boolean> findSaved(ReadTx tx, Line line) throws IOException {
    long revision = HashKv.currentRevision(tx);

    Position own = endOf(tx, backups.repository().keys());
    Folder folder =
        Collections.max(line.folders(), Comparator.comparingLong(Folder::savedRevision));
    for (ObjectName name : folder.holders(revision)) {
      try {
        return own.hasRowsOf(backups.catalog().position(folder, name, revision));
      } catch (Fault unread) {
        // Another object may hold it, and a snapshot needs none.
      }
    }
    return Optional.empty();
  }
}
