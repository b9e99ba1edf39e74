package io.fireweed.recovery.disks;

import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.context.NodeOptions;
import io.fireweed.recovery.directory.Directories;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plan;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Chooses the directories near the data directory that may hold writes of this machine's member.
/// These places are searched:
///
/// - a renamed folder `member`, and a parent or log with a suffix, such as `etcd.bak/default` or
///   `wal.lost`;
/// - a directory of any name in a folder beside or inside the data directory;
/// - a directory of the same name in a folder beside the parent;
/// - the directory in which a backup last saw the member, also as the target of a link.
record NeighbourSearch(CommandContext context, Plan plan, OldDirectory old) {

  NeighbourSearch(OldDirectory old) {
    this(old.context(), old.plan(), old);
  }

  /// Returns the directories near the data directory that may hold writes of this member which the
  /// recovery should keep.
  List<SeenDirectory> neighbours() throws IOException {
    List<SeenDirectory> found = new ArrayList<>();
    if (plan.definition().at().isPresent()) {
      return found;
    }
    for (SeenDirectory other : old.disks().nearby()) {
      if (isSettled(other) || old.findGivenUp(other.findCluster()).isPresent()) {
        continue;
      }
      if (isOwn(other) && !other.isInUse()) {
        found.add(other);
      }
    }
    return found;
  }

  /// {@return whether `node join` or a recovery plan has set a directory aside}
  ///
  /// The result is false if the plan and the directory's cluster are both unknown, and the
  /// directory is ahead of the backups and the data directory. The operator must then decide about
  /// its writes.
  boolean isPutAside(SeenDirectory other) throws IOException {
    if (!isOfUnknownPlan(other)) {
      return other.findTag().isPresent();
    }
    return other.findCluster().isEmpty()
        || old.isOfOldCluster(other)
        || !isAheadOfBackupsAndDataDirectory(other);
  }

  private Optional<Plan> findMover(SeenDirectory other) {
    return context.plans().all().stream()
        .filter(earlier -> other.findTag().equals(Optional.of(earlier.id())))
        .findFirst();
  }

  private boolean isOfUnknownPlan(SeenDirectory other) {
    return other.findTag().filter(tag -> !tag.equals(Directories.JOIN_TAG)).isPresent()
        && findMover(other).isEmpty();
  }

  private boolean isAheadOfBackupsAndDataDirectory(SeenDirectory other) throws IOException {
    long there = other.findRevision().orElse(0L);
    Optional<SeenDirectory> own = old.disks().findRemains();
    return there > context.generationOf(plan).lastRevision()
        && (own.isEmpty() || there > own.get().findRevision().orElse(0L));
  }

  /// Returns whether a directory no longer matters, because an earlier recovery has set it aside
  /// and has started a new cluster in its place.
  private boolean isSettled(SeenDirectory other) throws IOException {
    Optional<Plan> mover = findMover(other);
    if (mover.isPresent()) {
      return mover.get().hasReplaced() && !mover.get().id().equals(plan.id());
    }
    // If the repository does not know the plan that set this directory aside, the repository may be
    // an old copy, or the plan may be in the other repository. So the directory still matters until
    // the backups have gone on for a week after its last write.
    return isOfUnknownPlan(other) && (!other.isRecent() || hasReportedUnknownCluster());
  }

  /// Returns whether `--directory use` has made this machine report the directory of a cluster that
  /// the recovery plan does not know.
  private boolean hasReportedUnknownCluster() throws IOException {
    if (context.options().directory() != NodeOptions.Directory.USE) {
      return false;
    }
    long cluster = old.findReport().map(report -> report.trace().cluster()).orElse(0L);
    return cluster != 0 && !old.isOldCluster(cluster);
  }

  /// Returns whether a nearby directory holds data of this machine's member that matters to the
  /// current recovery plan.
  private boolean isOwn(SeenDirectory other) throws IOException {
    if (old.isOfOldCluster(other)) {
      Plan replacing = context.plans().replaced().get(other.findCluster().orElseThrow());
      boolean isReplacedByOtherPlan = replacing != null && !replacing.id().equals(plan.id());
      return !isReplacedByOtherPlan
          && old.findOldVoterOf(other).stream().allMatch(this::isThisMember);
    }
    // The directory is a db without its WAL, or belongs to a cluster that the plan does not
    // replace. It matters only if this member has accepted writes in it.
    if (isPutAside(other) || !other.isRecent() || other.isOf(plan.findClusterId().orElse(0L))) {
      return false;
    }
    return other.voters().stream().anyMatch(this::hasOwnPeerUrls) && other.hasOwnWrites();
  }

  private boolean isThisMember(Peer voter) {
    return voter.name().equals(context.machine().name());
  }

  private boolean hasOwnPeerUrls(Peer listed) {
    return plan.definition().oldVoters().stream()
        .anyMatch(voter -> isThisMember(voter) && voter.peerUrls().equals(listed.peerUrls()));
  }
}
