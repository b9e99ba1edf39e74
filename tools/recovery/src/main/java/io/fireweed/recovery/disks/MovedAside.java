package io.fireweed.recovery.disks;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.object.RestoreRecord;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.schema.ClusterId;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.format.wire.Bytes;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.directory.Revisions;
import io.fireweed.recovery.directory.StrayDb;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.salvage.UncommittedTail;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// Compares the data directory with directories that the operator has moved out of the way. While
/// the cluster is down, nothing else would show that the data directory is an old copy.
///
/// A moved directory is compared until the backups have gone on for a week after its last write. In
/// a recovery, [NeighbourSearch] also finds older directories of the cluster that is replaced.
public record MovedAside(CommandContext context, Disks disks) {

  /// The suffix of the file in the work directory that holds the id of the member which `node join`
  /// has created.
  private static final String JOINED = ".joined";

  public MovedAside(CommandContext context) {
    this(context, new Disks(context));
  }

  /// Records that `node join` has compared this member's earlier directories with the cluster, or
  /// was told to ignore them, so that `node start` need not compare them again.
  public void noteJoined(long member) {
    try {
      context.files().write(JOINED, Bytes.ofUtf8(Long.toHexString(member)));
    } catch (Fault | IOException unwritten) {
      context
          .waiter()
          .warn(
              Code.WORK_DIR_UNUSABLE,
              "node start will compare this member's earlier directories again: "
                  + FailureText.of(unwritten));
    }
  }

  /// {@return whether a directory holds this member under an earlier id, and the member was
  /// replaced without `node join`}
  boolean isReplacedByHand(SeenDirectory other) throws IOException {
    Optional<WalMetadata> own = disks.own().findIdentity();
    if (own.isEmpty() || !other.isMovedByHand()) {
      return false;
    }
    boolean hasEarlierId = other.isOf(own.get().clusterId()) && !other.findIdentity().equals(own);
    return hasEarlierId
        && other.findOwnVoter().isPresent()
        && !wasCreatedByJoin(own.get().nodeId());
  }

  private boolean wasCreatedByJoin(long member) throws IOException {
    return context.files().find(JOINED).equals(Optional.of(Bytes.ofUtf8(Long.toHexString(member))));
  }

  /// Refuses to start a stopped member if a directory of the same member that the operator has
  /// moved aside, or a db file near the data directory, has writes that the data directory lacks.
  ///
  /// @param overruling the hint that tells the operator how to start the member anyway
  public void requireNoneNewer(Advice overruling) throws IOException {
    SeenDirectory own = disks.own();
    if (context.directories().findWholeIdentity().isEmpty() || own.isInUse()) {
      return;
    }
    long cluster = own.findCluster().orElseThrow();
    for (SeenDirectory other : disks.nearby()) {
      Optional<DiskLoss> loss = findLoss(other, own, cluster);
      if (loss.isPresent()) {
        throw new Finding(
                Code.NEWER_DATA_DIR_NEARBY,
                "%s is not the newest directory of this member of cluster %s: %s %s"
                    .formatted(
                        own.path(),
                        new ClusterId(cluster),
                        other.path(),
                        loss.get().describe("this one")),
                Advice.of("move that one back; or ")
                    .and(other.howToSalvage())
                    .and(". Then move it to another disk. ")
                    .and(overruling))
            .refusal();
      }
    }
    Optional<StrayDb> stray = context.directories().findStray(own.voters());
    if (stray.isPresent() && own.findRevision().orElse(Long.MAX_VALUE) < stray.get().revision()) {
      throw new Finding(
              Code.NEWER_DATA_DIR_NEARBY,
              "%s does not have the newest db of this member: %s is further, at revision %d"
                  .formatted(own.path(), stray.get().file(), stray.get().revision()),
              Advice.of(
                      "if other members have that revision, start them first. If not, on each machine: ")
                  .runAnywhere("fireweed node recover")
                  .and(". ")
                  .and(overruling))
          .refusal();
    }
  }

  private Optional<DiskLoss> findLoss(SeenDirectory other, SeenDirectory own, long cluster)
      throws IOException {
    if (!other.isMovedByHand() || other.findCluster().isEmpty()) {
      return Optional.empty();
    }
    List<RestoreRecord> restores = context.restores().between(other.findCluster().get(), cluster);
    boolean isAncestor =
        other.isOf(cluster)
            ? other.findIdentity().equals(own.findIdentity()) || isReplacedByHand(other)
            : !restores.isEmpty() && context.plans().findMaker(cluster).isEmpty();
    return isAncestor
        ? findInAncestor(other, own, restores)
        : findOfOtherCluster(other, cluster, own.voters());
  }

  /// Finds the writes of a moved directory that the data directory should have, but lacks.
  ///
  /// @param restores the restores that lead from the moved directory's cluster to the data
  ///   directory's cluster
  private Optional<DiskLoss> findInAncestor(
      SeenDirectory other, SeenDirectory own, List<RestoreRecord> restores) throws IOException {
    long there = other.findRevision().orElse(0L);
    long here = own.findRevision().orElse(there);
    // If a restore kept the cluster id, only its revision bump tells the directories of the old and
    // the new cluster apart.
    boolean hasSameId = other.findCluster().equals(own.findCluster());
    Optional<RestoreRecord> restore =
        restores.reversed().stream()
            .filter(
                one -> one.startRevision() <= here && (!hasSameId || there < one.startRevision()))
            .findFirst();
    if (restore.isPresent() && !restore.get().isOfNewestPoint()) {
      return Optional.empty();
    }
    Gap gap = restore.map(Gap::after).orElse(Gap.above(here, "this one is behind it"));
    Optional<DiskLoss> loss = WriteComparison.byRevision(there, List.of(gap));
    return loss.isPresent()
        ? loss
        : WriteComparison.withDirectory(context.dbOperations().compare(other.place(), own.place()));
  }

  /// Finds writes that no backup has, in a moved directory from the time when this member belonged
  /// to an unrelated cluster.
  ///
  /// @param voters the voters of the cluster that is to run; their peer URLs tell this member from
  ///   a member of a second cluster on the same machine
  Optional<DiskLoss> findOfOtherCluster(SeenDirectory other, long own, List<Peer> voters)
      throws IOException {
    long cluster = other.findCluster().orElse(own);
    if (cluster == own || !hasPeerUrlsOfAny(voters, other) || isRelated(cluster, own)) {
      return Optional.empty();
    }
    Optional<Revisions> saved = findSavedOf(cluster);
    if (saved.isEmpty()) {
      return Optional.empty();
    }
    return other
        .findExtent(UncommittedTail.KEEP)
        .filter(there -> there.isBeyond(saved.get()))
        .map(there -> new DiskLoss.OfOtherCluster(cluster, there.revision()));
  }

  private static boolean hasPeerUrlsOfAny(List<Peer> voters, SeenDirectory other)
      throws IOException {
    Optional<Peer> then = other.findOwnVoter();
    return then.isPresent()
        && voters.stream().anyMatch(now -> now.peerUrls().equals(then.get().peerUrls()));
  }

  /// A recovery plan has already compared the cluster that it replaced, and a restore may go back
  /// in time on purpose.
  private boolean isRelated(long cluster, long own) throws IOException {
    return context.plans().replaced().containsKey(cluster)
        || context.plans().findAbandoned(Optional.of(cluster)).isPresent()
        || !context.restores().between(cluster, own).isEmpty();
  }

  private Optional<Revisions> findSavedOf(long cluster) throws IOException {
    Catalog catalog = context.backups().catalog();
    if (!catalog.folders().isEmpty()) {
      return Optional.of(Revisions.savedOf(cluster, catalog));
    }
    return context
        .files()
        .findLastHead()
        .filter(kept -> kept.head().clusterId() == cluster)
        .map(Revisions::savedBy);
  }
}
