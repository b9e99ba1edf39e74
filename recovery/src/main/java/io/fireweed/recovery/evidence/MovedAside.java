package io.fireweed.recovery.evidence;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.object.RestoreRecord;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.schema.ClusterId;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.format.wire.Bytes;
import io.fireweed.recovery.context.Node;
import io.fireweed.recovery.directory.Directories;
import io.fireweed.recovery.directory.NearbyDirectories;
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
/// A moved directory counts until the backups have gone on for a week after its last write. For a
/// recovery, one with a higher revision counts at any age.
public record MovedAside(Node node) {
  /// The ending of the work file with the id of the member that a join has made.
  private static final String JOINED = ".joined";

  /// Records that a join has compared this member's earlier directories, or has given them up.
  public void noteJoined(long member) {
    try {
      node.files().write(JOINED, Bytes.ofUtf8(Long.toHexString(member)));
    } catch (Fault | IOException unwritten) {
      node.waiter()
          .warn(
              Code.WORK_DIR_UNUSABLE,
              "node start will compare this member's earlier directories again: "
                  + FailureText.of(unwritten));
    }
  }

  /// {@return whether a directory holds this member under an earlier id, and the member was
  /// replaced without `node join`}
  public boolean isReplacedByHand(MemberDir other) throws IOException {
    Optional<WalMetadata> own = node.directories().findIdentity();
    Optional<WalMetadata> then = findIdentity(other);
    return own.isPresent()
        && then.isPresent()
        && then.get().clusterId() == own.get().clusterId()
        && then.get().nodeId() != own.get().nodeId()
        && findOwnVoter(other, then.get()).isPresent()
        && !node.files()
            .find(JOINED)
            .equals(Optional.of(Bytes.ofUtf8(Long.toHexString(own.get().nodeId()))));
  }

  /// Refuses to start a stopped member beside a directory of its own that has more.
  ///
  /// @param overruling how to start it all the same
  public void requireNoneNewer(String overruling) throws IOException {
    Directories directories = node.directories();
    Optional<WalMetadata> own = directories.findWholeIdentity();
    if (own.isEmpty() || directories.isInUse()) {
      return;
    }
    for (MemberDir other : node.nearbyDirectories()) {
      Optional<String> more = findMore(other, own.get());
      if (more.isPresent()) {
        throw new Finding(
                Code.NEWER_DATA_DIR_NEARBY,
                "%s is not the newest directory of this member of cluster %s: %s %s"
                    .formatted(
                        directories.place().dataDir(),
                        new ClusterId(own.get().clusterId()),
                        other.dataDir(),
                        more.get()),
                "move that one back; or %s. Then move it to another disk. %s"
                    .formatted(new LeftoverDirectory(node, other).howToSalvage(), overruling))
            .refusal();
      }
    }
    requireNoLaterDb(overruling);
  }

  private void requireNoLaterDb(String overruling) throws IOException {
    MemberDir place = node.directories().place();
    Optional<StrayDb> stray = node.directories().findStray(node.directories().findVoters(place));
    if (stray.isPresent()
        && findRevision(place).filter(here -> here < stray.get().revision()).isPresent()) {
      throw new Finding(
              Code.NEWER_DATA_DIR_NEARBY,
              "%s does not have the newest db of this member: %s is further, at revision %d"
                  .formatted(place.dataDir(), stray.get().file(), stray.get().revision()),
              "if other members have that revision, start them first. If not, on each machine: fireweed node recover. "
                  + overruling)
          .refusal();
    }
  }

  /// {@return the unsaved writes in a directory that this member had in an unrelated cluster}
  ///
  /// Related clusters are left out: a plan has compared the cluster that it replaced, and a restore
  /// may go back on purpose.
  ///
  /// @param voters those of the cluster that is to run; another cluster on this machine has other
  ///     ports
  public Optional<String> findOfOtherCluster(MemberDir other, long own, List<Peer> voters)
      throws IOException {
    Optional<WalMetadata> identity = findIdentity(other).filter(one -> one.clusterId() != own);
    if (identity.isEmpty()
        || findOwnVoter(other, identity.get())
            .filter(then -> voters.stream().anyMatch(now -> now.peerUrls().equals(then.peerUrls())))
            .isEmpty()) {
      return Optional.empty();
    }
    long cluster = identity.get().clusterId();
    if (node.plans().replaced().containsKey(cluster)
        || node.plans().findAbandoned(Optional.of(cluster)).isPresent()
        || !node.restores().between(cluster, own).isEmpty()) {
      return Optional.empty();
    }
    Catalog catalog = node.backups().catalog();
    Optional<Revisions> saved =
        catalog.folders().isEmpty()
            ? node.files()
                .findLastHead()
                .filter(kept -> kept.head().clusterId() == cluster)
                .map(Revisions::savedBy)
            : Optional.of(Revisions.savedOf(cluster, catalog));
    return saved.isEmpty()
        ? Optional.empty()
        : node.dbOperations()
            .findExtent(other, UncommittedTail.KEEP)
            .filter(there -> there.isBeyond(saved.get()))
            .map(
                there ->
                    "belongs to cluster %s, at revision %d, with keys or users that no backup has"
                        .formatted(new ClusterId(cluster), there.revision()));
  }

  /// {@return the ids of a directory, if the operator has moved it recently and it is not in use}
  private Optional<WalMetadata> findIdentity(MemberDir other) throws IOException {
    return NearbyDirectories.findTag(other).isEmpty()
            && node.isRecent(other)
            && !node.directories().isInUse(other)
        ? node.directories().findIdentity(other)
        : Optional.empty();
  }

  private Optional<Peer> findOwnVoter(MemberDir other, WalMetadata identity) throws IOException {
    return node.directories().findVoters(other).stream()
        .filter(
            voter -> voter.id() == identity.nodeId() && voter.name().equals(node.machine().name()))
        .findFirst();
  }

  private Optional<String> findMore(MemberDir other, WalMetadata own) throws IOException {
    Optional<WalMetadata> identity = findIdentity(other);
    if (identity.isEmpty()
        || (!identity.get().equals(own)
            && (identity.get().clusterId() == own.clusterId()
                ? !isReplacedByHand(other)
                : findOwnVoter(other, identity.get()).isEmpty()
                    && node.restores()
                        .between(identity.get().clusterId(), own.clusterId())
                        .isEmpty()))) {
      return Optional.empty();
    }
    long cluster = identity.get().clusterId();
    List<RestoreRecord> restores = node.restores().between(cluster, own.clusterId());
    return cluster != own.clusterId()
            && (restores.isEmpty() || node.plans().findMaker(own.clusterId()).isPresent())
        ? findOfOtherCluster(
            other, own.clusterId(), node.directories().findVoters(node.machine().place()))
        : findInAncestor(other, cluster == own.clusterId(), restores);
  }

  /// @param restores those that lead from the other directory's cluster to the data directory's
  private Optional<String> findInAncestor(
      MemberDir other, boolean hasSameId, List<RestoreRecord> restores) throws IOException {
    MemberDir place = node.machine().place();
    long there = findRevision(other).orElse(0L);
    long here = findRevision(place).orElse(there);
    // Under the old token, only the bump tells the directories of the two clusters apart.
    Optional<RestoreRecord> restore =
        restores.reversed().stream()
            .filter(
                one -> one.startRevision() <= here && (!hasSameId || there < one.startRevision()))
            .findFirst();
    if (restore.filter(one -> !one.isOfNewestPoint()).isPresent()) {
      return Optional.empty();
    }
    if (there > restore.map(RestoreRecord::revision).orElse(here)) {
      return Optional.of(
          "is at revision %d, and this one %s"
              .formatted(
                  there,
                  restore
                      .map(one -> "was restored from " + one.revision())
                      .orElse("is behind it")));
    }
    return switch (node.dbOperations().compare(other, place)) {
      case AHEAD, DIFFERS -> Optional.of("has other writes than this one");
      case KEYS_GONE -> Optional.of("has keys that this one lacks, and shows no delete of");
      case HAS_OTHER_USERS -> Optional.of("has changes of users or roles that this one lacks");
      case CONTAINED, USERS_UNSHOWN, UNSHOWN -> Optional.empty();
    };
  }

  private Optional<Long> findRevision(MemberDir place) throws IOException {
    return node.dbOperations().findRevision(place, UncommittedTail.KEEP);
  }
}
