package io.fireweed.recovery.node;

import io.fireweed.archive.object.RestoreRecord;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.schema.ClusterId;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.recovery.salvage.UncommittedTail;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// Holds the directories that the operator has moved out of the way against the data directory.
/// Without a cluster that runs, nothing else would show that this is an old copy.
record MovedAside(Node node) {
  /// Refuses to start a stopped member beside a directory of its own that has more.
  ///
  /// @param overruling how to start it all the same
  void requireNoneNewer(String overruling) throws IOException {
    Directories directories = node.directories();
    Optional<WalMetadata> own = directories.findWholeIdentity();
    if (own.isEmpty() || directories.isInUse()) {
      return;
    }
    for (MemberDir other : directories.neighbours()) {
      Optional<WalMetadata> identity = directories.findIdentity(other);
      boolean counts =
          identity.isPresent()
              && Neighbours.findTag(other).isEmpty()
              && node.isRecent(other)
              && !directories.isInUse(other)
              && (identity.equals(own) || hasThisName(other, identity.get()));
      Optional<String> more =
          counts
              ? findMore(other, identity.orElseThrow().clusterId(), own.get().clusterId())
              : Optional.empty();
      if (more.isPresent()) {
        throw new Flaw(
                "%s: expected the newest directory of this member of %s, found that %s %s"
                    .formatted(
                        directories.place().dataDir(),
                        new ClusterId(own.get().clusterId()),
                        other.dataDir(),
                        more.get()),
                "move that one back; or %s. Then move it to another disk. %s"
                    .formatted(new Leftover(node, other).howToSalvage(), overruling))
            .refusal();
      }
    }
  }

  private boolean hasThisName(MemberDir other, WalMetadata identity) throws IOException {
    return node.directories().findVoters(other).stream()
        .anyMatch(
            voter -> voter.id() == identity.nodeId() && voter.name().equals(node.machine().name()));
  }

  private Optional<String> findMore(MemberDir other, long cluster, long own) throws IOException {
    List<RestoreRecord> restores =
        node.restoresFrom(cluster).stream().filter(one -> one.clusterId() == own).toList();
    // A plan has compared what it has replaced.
    if (cluster != own && (restores.isEmpty() || node.plans().findMaker(own).isPresent())) {
      return Optional.empty();
    }
    MemberDir place = node.machine().place();
    long there = findRevision(other).orElse(0L);
    long here = findRevision(place).orElse(there);
    // Under the old token, only the bump tells the directories of the two clusters apart.
    Optional<RestoreRecord> restore =
        restores.reversed().stream()
            .filter(
                one ->
                    one.startRevision() <= here && (cluster != own || there < one.startRevision()))
            .findFirst();
    if (restore.filter(one -> one.revision() < one.reached()).isPresent()) {
      return Optional.empty();
    }
    if (there > restore.map(RestoreRecord::revision).orElse(here)) {
      return Optional.of(
          "is at revision %d, and this one %s"
              .formatted(
                  there,
                  restore.map(one -> "was restored from " + one.revision()).orElse("is not")));
    }
    return switch (node.workshop().compare(other, place)) {
      case AHEAD, DIFFERS -> Optional.of("has other writes than this one");
      case HAS_OTHER_USERS -> Optional.of("has changes of users or roles that this one lacks");
      case CONTAINED, USERS_UNSHOWN, UNSHOWN -> Optional.empty();
    };
  }

  private Optional<Long> findRevision(MemberDir place) throws IOException {
    return node.workshop().findRevision(place, UncommittedTail.KEEP);
  }
}
