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
import io.fireweed.format.schema.SnapshotImage;
import io.fireweed.format.schema.hash.HashKv;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.context.DbOperations;
import io.fireweed.recovery.directory.Directories;
import io.fireweed.recovery.directory.NearbyDirectories;
import io.fireweed.recovery.disks.Disks;
import io.fireweed.recovery.disks.PreRestoreDirectory;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.saved.Backups;
import io.fireweed.recovery.saved.FormerAddresses;
import io.fireweed.restore.compare.RestoreGraph;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.RecoveryPoint;
import io.fireweed.restore.salvage.Inquest;
import io.fireweed.restore.salvage.UncommittedTail;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;

/// Checks whether a later state, which is a restore point or a running cluster, has all writes of a
/// data directory. If the later state has compacted too much for a comparison, the directory's last
/// revision is looked up in the backups.
///
/// A later state lacks writes of the directory in these cases:
///
/// - Its revision is lower, or its users and roles differ by more changes than its auth revision
///   accounts for.
/// - It has the directory's last revision, and the keys there differ.
/// - It has compacted that revision, and has a key version from up to then that the directory did
///   not have, or a key with another create revision or an impossible version.
/// - Its backups have other key changes at that revision, or in the incremental backups that lead
///   there since the last full snapshot and the directory's compaction.
///
/// etcd 3.4 salts a password anew on each member, so a different password hash proves nothing by
/// itself. A password counts as changed only if the directory's log still has the entry that set
/// it; with 3.4 that entry must be one of the last 16.
///
/// The directory's last revision may be in a gap of the backups, or beyond them. Then a key without
/// a lease counts as missing if it was created after the last key change that both sides have, and
/// the later state has no trace of the key.
abstract sealed class DiskComparison implements DbOperations.Later {
  final LocalDbOperations dbOperations;
  final Backups backups;
  final CommandContext context;

  private DiskComparison(LocalDbOperations dbOperations) {
    this.dbOperations = dbOperations;
    this.backups = dbOperations.backups();
    this.context = dbOperations.context();
  }

  /// Decides whether the later of two open dbs has all writes of the earlier db.
  interface Judgement {
    Ancestry of(ReadTx earlier, ReadTx later, Users.Passwords passwords) throws IOException;
  }

  /// Compares a directory with the restore point of a plan.
  static final class WithPoint extends DiskComparison {
    private final Plan plan;
    private final RecoveryPoint recoveryPoint;
    private final Optional<ClusterSnapshot> standIn;

    /// @param standIn a snapshot of the recovered cluster, which is read instead of the restore
    ///   point if the backups cannot be decrypted
    WithPoint(
        LocalDbOperations dbOperations,
        Plan plan,
        RecoveryPoint recoveryPoint,
        Optional<ClusterSnapshot> standIn) {
      super(dbOperations);
      this.plan = plan;
      this.recoveryPoint = recoveryPoint;
      this.standIn = standIn;
    }

    @Override
    public Optional<Ancestry> of(MemberDir place, UncommittedTail tail) throws IOException {
      if (standIn.isPresent()) {
        return compare(place, tail, standIn.get().fetch(), judgementOf(place));
      }
      return dbOperations
          .planDb()
          .read(plan, recoveryPoint, (_, rows) -> compare(place, tail, rows, judgementOf(place)));
    }

    private Judgement judgementOf(MemberDir place) throws IOException {
      long pointRevision = recoveryPoint.candidate().revision();
      ClusterGeneration saved = context.generationOf(plan);
      long start = new Disks(context).at(place).start().revision();
      return (tx, later, passwords) -> {
        long revision = HashKv.currentRevision(tx);
        // A restored directory without later writes is ahead only by its revision bump, so only its
        // users and roles can be missing from the restore point.
        if (revision == start && revision > pointRevision) {
          return hasOtherUsers(tx, later, passwords)
              ? Ancestry.HAS_OTHER_USERS
              : Ancestry.CONTAINED;
        }
        if (RestoreGraph.isBumpBetween(revision, pointRevision)) {
          boolean hasNoOwnWrites = revision == start || revision <= 1;
          if (hasNoOwnWrites || isSetAsideByJoin(place)) {
            return Ancestry.CONTAINED;
          }
          return new PreRestoreDirectory(backups.catalog(), context.plans().all()).of(tx, later);
        }
        return revision > pointRevision
            ? Ancestry.AHEAD
            : dbOperations.judge(tx, later, compareWithSaved(tx, saved), passwords);
      };
    }

    private static boolean hasOtherUsers(ReadTx earlier, ReadTx later, Users.Passwords passwords)
        throws IOException {
      return Ancestry.hasLaterUsers(earlier, later)
          || !Users.of(earlier).mayLeadTo(Users.of(later), passwords);
    }

    /// A directory that `node join` has set aside needs no new comparison, because the join has
    /// compared it with the cluster, or was told to ignore it.
    private static boolean isSetAsideByJoin(MemberDir place) {
      return NearbyDirectories.findTag(place).equals(Optional.of(Directories.JOIN_TAG));
    }

    @Override
    public void close() throws IOException {
      if (standIn.isPresent()) {
        standIn.get().close();
      }
    }
  }

  /// Compares a directory with a running cluster, by HashKV where possible. A snapshot of the
  /// cluster is needed if the directory has etcd users or roles, if the cluster may come from a
  /// restore or `--force-new-cluster`, or if the cluster has compacted the directory's revision.
  /// For a large db, the compacted revision is first looked up in the backups.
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
        Optional<Agreement> quick = dbOperations.findIn(place, tail, this::compareWithoutSnapshot);
        if (quick.isEmpty()) {
          return Optional.empty();
        }
        if (quick.get() == Agreement.SAME) {
          return Optional.of(Ancestry.CONTAINED);
        }
        // Only `node start` compares a directory without any backups, and a lack of room for the
        // snapshot must not keep the member from starting.
        if (backups.catalog().folders().isEmpty() && !snapshot.fits()) {
          context
              .waiter()
              .warnSkipped(
                  "TMPDIR has no room for a snapshot, so %s is not compared with the cluster"
                      .formatted(place.dataDir()));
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

    private Agreement compareWithoutSnapshot(ReadTx tx) throws IOException {
      if (Ancestry.authRevisionOf(tx) > 1 && !acceptsUsersByAuthRevision(tx)) {
        return Agreement.UNKNOWN;
      }
      Agreement byHash = serving.compareHash(tx);
      if (byHash != Agreement.UNKNOWN) {
        return byHash;
      }
      boolean isLarge = serving.status().getDbSize() > Budget.SMALL_DB_BYTES;
      if (isLarge && saved.isPresent()) {
        return compareWithSaved(tx, saved.get());
      }
      return Agreement.UNKNOWN;
    }

    /// Returns whether the directory's etcd users and roles are accepted by their auth revision
    /// alone. That weaker check is used, with a warning, if there is no room for a snapshot of the
    /// cluster.
    private boolean acceptsUsersByAuthRevision(ReadTx tx) throws IOException {
      boolean isEnough = !snapshot.fits() && mayAskForAuthStatus() && hasReachedAuthRevisionOf(tx);
      if (isEnough) {
        context
            .waiter()
            .warnSkipped(
                "TMPDIR has no room for a snapshot, so users are compared only by the count of their changes");
      }
      return isEnough;
    }

    private boolean hasReachedAuthRevisionOf(ReadTx tx) {
      Optional<Long> authRevision =
          ClientProbe.tryCall(() ->
              serving
                  .ask(Rpc.AUTH_STATUS, AuthStatusRequest.getDefaultInstance())
                  .getAuthRevision());
      return authRevision.isPresent() && authRevision.get() >= Ancestry.authRevisionOf(tx);
    }

    /// The AuthStatus call goes through the raft log, and crashes members of etcd 3.4. The call is
    /// safe if the last backup has recorded its result, which a backup does only if the cluster has
    /// no such member.
    private boolean mayAskForAuthStatus() {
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

  /// The db with which a directory is compared is opened first, so that damage in that db is not
  /// blamed on the directory.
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
