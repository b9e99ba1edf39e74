package io.fireweed.recovery.evidence;

import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.context.NodeOptions;
import io.fireweed.recovery.directory.Directories;
import io.fireweed.recovery.directory.NearbyDirectories;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.Report;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Finds the directories near the data directory that may hold writes of this machine's member.
/// These places are searched:
///
/// - a renamed folder `member`, and a parent or log with a suffix, such as `etcd.bak/default` or
///   `wal.lost`;
/// - a directory of any name in a folder beside or inside the data directory;
/// - a directory of the same name in a folder beside the parent;
/// - the directory in which a backup last saw the member, also as the target of a link.
public final class NeighbourSearch {
  private final OldDirectory old;
  private final CommandContext context;
  private final Plan plan;
  private final String memberName;
  private final DirectoryReader reader;

  public NeighbourSearch(OldDirectory old) {
    this.old = old;
    this.context = old.context();
    this.plan = old.plan();
    this.memberName = old.memberName();
    this.reader = old.reader();
  }

  /// Returns the directories near the data directory that may hold writes of this member which the
  /// recovery should keep.
  public List<MemberDir> neighbours() throws IOException {
    List<MemberDir> found = new ArrayList<>();
    if (plan.definition().at().isPresent()) {
      return found;
    }
    for (MemberDir other : context.nearbyDirectories()) {
      if (isSettled(other) || old.findGivenUp(Optional.of(other)).isPresent()) {
        continue;
      }
      if (isOwn(other) && !context.directories().isInUse(other)) {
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
  boolean isPutAside(MemberDir other) throws IOException {
    Optional<String> tag = NearbyDirectories.findTag(other);
    if (tag.isEmpty()) {
      return false;
    }
    if (tag.get().equals(Directories.JOIN_TAG) || isKnownPlan(tag.get())) {
      return true;
    }
    Optional<Long> cluster = reader.findCluster(Optional.of(other));
    if (cluster.isEmpty() || old.isOldCluster(cluster.get())) {
      return true;
    }
    return !isAheadOfBackupsAndDataDirectory(other);
  }

  private boolean isKnownPlan(String id) {
    return context.plans().all().stream().map(Plan::id).anyMatch(id::equals);
  }

  private boolean isAheadOfBackupsAndDataDirectory(MemberDir other) throws IOException {
    long there = reader.findRevision(other).orElse(0L);
    Optional<MemberDir> own = context.directories().findRemains();
    if (there <= context.generationOf(plan).lastRevision()) {
      return false;
    }
    return own.isEmpty() || there > reader.findRevision(own.get()).orElse(0L);
  }

  /// Returns whether a directory no longer matters, because an earlier recovery has set it aside
  /// and has started a new cluster in its place.
  private boolean isSettled(MemberDir other) throws IOException {
    for (Plan earlier : context.plans().all()) {
      if (NearbyDirectories.findTag(other).equals(Optional.of(earlier.id()))) {
        return earlier.hasReplaced() && !earlier.id().equals(plan.id());
      }
    }
    Optional<String> tag = NearbyDirectories.findTag(other);
    if (tag.isEmpty() || tag.get().equals(Directories.JOIN_TAG)) {
      return false;
    }
    // The repository does not know the plan that set this directory aside. The repository may be an
    // old copy, or the plan may be in the other repository. So the directory still matters until
    // the backups have gone on for a week after its last write.
    return !context.isRecent(other) || hasReportedUnknownCluster();
  }

  /// Returns whether `--directory use` has made this machine report the directory of a cluster that
  /// the recovery plan does not know.
  private boolean hasReportedUnknownCluster() throws IOException {
    if (context.options().directory() != NodeOptions.Directory.USE) {
      return false;
    }
    Report report = plan.reports().get(memberName);
    if (report == null) {
      return false;
    }
    long cluster = report.trace().cluster();
    return cluster != 0 && !old.isOldCluster(cluster);
  }

  /// Returns whether a nearby directory holds data of this machine's member that matters to the
  /// current recovery plan.
  private boolean isOwn(MemberDir other) throws IOException {
    Optional<WalMetadata> identity = context.directories().findIdentity(other);
    if (identity.isPresent() && old.isOldCluster(identity.get().clusterId())) {
      return !isReplacedByOtherPlan(identity.get().clusterId())
          && !isOtherVoter(identity.get().nodeId());
    }
    // The directory is a db without its WAL, or belongs to a cluster that the plan does not
    // replace. It matters only if this member has accepted writes in it.
    if (isPutAside(other) || !context.isRecent(other)) {
      return false;
    }
    if (isOfNewCluster(other)) {
      return false;
    }
    return listsThisMember(other) && reader.hasOwnWrites(other);
  }

  private boolean isReplacedByOtherPlan(long cluster) throws IOException {
    Plan replacing = context.plans().replaced().get(cluster);
    return replacing != null && !replacing.id().equals(plan.id());
  }

  private boolean isOtherVoter(long member) {
    return plan.definition().oldVoters().stream()
        .anyMatch(voter -> voter.id() == member && !isThisMember(voter));
  }

  private boolean isThisMember(Peer voter) {
    return voter.name().equals(context.machine().name());
  }

  private boolean isOfNewCluster(MemberDir other) throws IOException {
    Optional<Long> cluster = reader.findCluster(Optional.of(other));
    long newCluster = plan.findClusterId().orElse(0L);
    return cluster.equals(Optional.of(newCluster));
  }

  private boolean listsThisMember(MemberDir other) throws IOException {
    return context.directories().findVoters(other).stream().anyMatch(this::hasOwnPeerUrls);
  }

  private boolean hasOwnPeerUrls(Peer listed) {
    return plan.definition().oldVoters().stream()
        .anyMatch(voter -> isThisMember(voter) && voter.peerUrls().equals(listed.peerUrls()));
  }
}
