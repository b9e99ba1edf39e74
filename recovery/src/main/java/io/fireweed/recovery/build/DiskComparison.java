package io.fireweed.recovery.build;

import io.fireweed.api.rpc.AuthStatusRequest;
import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.compare.Agreement;
import io.fireweed.archive.compare.Budget;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.point.SavedEnd;
import io.fireweed.archive.rows.Ancestry;
import io.fireweed.archive.rows.Users;
import io.fireweed.client.Rpc;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.fault.Code;
import io.fireweed.format.schema.SnapshotImage;
import io.fireweed.format.schema.hash.HashKv;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.recovery.context.DbOperations;
import io.fireweed.recovery.context.Node;
import io.fireweed.recovery.directory.Directories;
import io.fireweed.recovery.directory.NearbyDirectories;
import io.fireweed.recovery.evidence.PreRestoreDirectory;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.saved.Backups;
import io.fireweed.recovery.saved.FormerAddresses;
import io.fireweed.restore.compare.RestoreGraph;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.Verdict;
import io.fireweed.restore.salvage.Inquest;
import io.fireweed.restore.salvage.UncommittedTail;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;

/// Checks whether a later state has all writes of a data directory. If the later state has
/// compacted too much to show that, the directory's last revision is looked up in the backups.
///
/// A later state lacks writes of the directory in these cases:
///
/// - Its revision is lower, or it would take more changes to get its users and roles than its auth
///   revision is higher by.
/// - It has the directory's last revision, and the keys there differ.
/// - It has compacted that revision, and has a row or key from up to then that did not live in the
///   directory, or a key with another create revision or an impossible version.
/// - Its backups have other rows at that revision, or in the segments that lead there since the
///   last base and the directory's compaction.
///
/// etcd 3.4 salts a password anew on each member, so another hash shows nothing by itself. A
/// password counts as changed only if the directory's log still has the entry that set it; with 3.4
/// that must be one of the last 16.
///
/// If the directory's last revision is in a hole of the backups or beyond them, a key without a
/// lease counts as missing if it was created after the last row that both have, and the later state
/// has no trace of it.
abstract sealed class DiskComparison implements DbOperations.Later {
  final LocalDbOperations dbOperations;
  final Backups backups;

  private DiskComparison(LocalDbOperations dbOperations) {
    this.dbOperations = dbOperations;
    this.backups = dbOperations.backups();
  }

  /// Compares two open dbs.
  interface Judgement {
    Ancestry of(ReadTx earlier, ReadTx later, Users.Passwords passwords) throws IOException;
  }

  /// Compares a directory with the restore point of a plan.
  static final class WithPoint extends DiskComparison {
    private final Plan plan;
    private final Verdict verdict;
    private final Optional<ClusterSnapshot> standIn;

    /// @param standIn of the plan's cluster, to be read instead of the backups
    WithPoint(
        LocalDbOperations dbOperations,
        Plan plan,
        Verdict verdict,
        Optional<ClusterSnapshot> standIn) {
      super(dbOperations);
      this.plan = plan;
      this.verdict = verdict;
      this.standIn = standIn;
    }

    @Override
    public Optional<Ancestry> of(MemberDir place, UncommittedTail tail) throws IOException {
      if (standIn.isPresent()) {
        return compare(place, tail, standIn.get().fetch(), judgementOf(place));
      }
      return dbOperations
          .planDb()
          .read(plan, verdict, (_, rows) -> compare(place, tail, rows, judgementOf(place)));
    }

    private Judgement judgementOf(MemberDir place) throws IOException {
      long pointRevision = verdict.offer().revision();
      ClusterGeneration saved = dbOperations.node().generationOf(plan);
      Node node = dbOperations.node();
      long start =
          node.startOf(
              node.directories().findIdentity(place).map(WalMetadata::clusterId).orElse(0L));
      return (tx, later, passwords) -> {
        long revision = HashKv.currentRevision(tx);
        // A restored directory without later writes is ahead only by its revision bump.
        if (revision == start && revision > pointRevision) {
          return Ancestry.hasLaterUsers(tx, later)
                  || !Users.of(tx).mayLeadTo(Users.of(later), passwords)
              ? Ancestry.HAS_OTHER_USERS
              : Ancestry.CONTAINED;
        }
        if (RestoreGraph.isBumpBetween(revision, pointRevision)) {
          // A directory that a join has set aside was compared then, or given up on purpose.
          return revision == start
                  || revision <= 1
                  || NearbyDirectories.findTag(place).equals(Optional.of(Directories.JOIN_TAG))
              ? Ancestry.CONTAINED
              : new PreRestoreDirectory(backups.catalog(), node.plans().all()).of(tx, later);
        }
        return revision > pointRevision
            ? Ancestry.AHEAD
            : dbOperations.judge(tx, later, compareWithSaved(tx, saved), passwords);
      };
    }

    @Override
    public void close() throws IOException {
      if (standIn.isPresent()) {
        standIn.get().close();
      }
    }
  }

  /// Compares a directory with a serving cluster, by HashKV where possible. Users or a compacted
  /// revision require a snapshot. For a large cluster, the backups stand in for the compacted
  /// revision.
  static final class WithCluster extends DiskComparison {
    private final ClientProbe.Responder serving;
    private final Optional<ClusterGeneration> saved;
    private final boolean isSuspect;
    private final ClusterSnapshot snapshot;

    WithCluster(
        LocalDbOperations dbOperations,
        ClientProbe.Responder serving,
        Optional<ClusterGeneration> saved,
        boolean isSuspect) {
      super(dbOperations);
      this.serving = serving;
      this.saved = saved;
      this.isSuspect = isSuspect;
      this.snapshot = new ClusterSnapshot(backups, serving);
    }

    @Override
    public Optional<Ancestry> of(MemberDir place, UncommittedTail tail) throws IOException {
      if (!snapshot.isFetched() && !isSuspect) {
        Optional<Boolean> isShown = dbOperations.findIn(place, tail, this::isShownWithoutSnapshot);
        if (isShown.orElse(true)) {
          return isShown.map(_ -> Ancestry.CONTAINED);
        }
        // Only `node start` runs without backups, and a full disk must not keep its member down.
        if (backups.catalog().folders().isEmpty() && !snapshot.fits()) {
          dbOperations
              .node()
              .waiter()
              .warn(
                  Code.CHECK_SKIPPED,
                  "TMPDIR has no room for a snapshot, so "
                      + place.dataDir()
                      + " is not compared with the cluster");
          return Optional.of(Ancestry.UNSHOWN);
        }
      }
      return compare(
          place,
          tail,
          snapshot.fetch(),
          (tx, later, passwords) ->
              dbOperations.judge(
                  tx,
                  later,
                  saved.isPresent() ? compareWithSaved(tx, saved.get()) : Agreement.UNKNOWN,
                  passwords));
    }

    private boolean isShownWithoutSnapshot(ReadTx tx) throws IOException {
      if (Ancestry.authRevisionOf(tx) > 1 && !countsUsersOnly(tx)) {
        return false;
      }
      Optional<Boolean> byHash = serving.hashesAs(tx);
      return byHash.isPresent()
          ? byHash.get()
          : serving.status().getDbSize() > Budget.SMALL_DB_BYTES
              && saved.isPresent()
              && compareWithSaved(tx, saved.get()) == Agreement.SAME;
    }

    /// {@return whether equal counts of user changes must do, for lack of room for a snapshot}
    private boolean countsUsersOnly(ReadTx tx) throws IOException {
      boolean isEnough =
          !snapshot.fits()
              && mayAskForCount()
              && ClientProbe.tryCall(
                      () -> serving.ask(Rpc.AUTH_STATUS, AuthStatusRequest.getDefaultInstance()))
                  .filter(status -> status.getAuthRevision() >= Ancestry.authRevisionOf(tx))
                  .isPresent();
      if (isEnough) {
        dbOperations
            .node()
            .waiter()
            .warn(
                Code.CHECK_SKIPPED,
                "TMPDIR has no room for a snapshot, so users are compared only by the count of their changes");
      }
      return isEnough;
    }

    /// AuthStatus goes through the raft log, and crashes members of 3.4. A backup records its
    /// result only if the cluster has no such member.
    private boolean mayAskForCount() {
      return FormerAddresses.heads(backups.catalog())
          .filter(head -> head.clusterId() == serving.clusterId())
          .max(Comparator.comparingLong(Head::appliedIndex))
          .flatMap(Head::findAuthRevision)
          .isPresent();
    }

    @Override
    public void close() throws IOException {
      snapshot.close();
    }
  }

  /// The later db is opened first, so that its faults are not taken for those of the directory.
  final Optional<Ancestry> compare(
      MemberDir place, UncommittedTail tail, Path later, Judgement judgement) throws IOException {
    try (SnapshotImage image = SnapshotImage.open(backups.scratch().disk(), later);
        ReadTx tx = image.db().read()) {
      return compare(place, tail, tx, judgement);
    }
  }

  final Optional<Ancestry> compare(
      MemberDir place, UncommittedTail tail, ReadTx later, Judgement judgement) throws IOException {
    return dbOperations.findWithLog(
        place, tail, (earlier, log) -> judgement.of(earlier, later, passwordsOf(earlier, log)));
  }

  final Agreement compareWithSaved(ReadTx tx, ClusterGeneration generation) throws IOException {
    return new SavedEnd(tx, backups.catalog()).compareWith(generation);
  }

  static Users.Passwords passwordsOf(ReadTx db, Optional<Inquest> log) throws IOException {
    return log.isPresent() && Ancestry.authRevisionOf(db) > 1
        ? log.get().passwords()::differ
        : Users.Passwords.UNKNOWN;
  }
}
