package io.fireweed.recovery.check;

import io.fireweed.api.rpc.Member;
import io.fireweed.format.datadir.RecoveryMark;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.schema.ClusterId;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.context.NodeOptions;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// Decides whether the member in the data directory may start in a cluster, or must be replaced.
public record OwnMemberCheck(CommandContext context) {
  /// {@return whether the data directory was certainly built for another member, on another
  /// machine}
  ///
  /// The caller must stop the member on it. A copy of the seed member leads a second cluster, which
  /// looks just like the real one.
  public boolean isForeignCopy() throws IOException {
    return findCopied()
        .filter(mark ->
            !mark.member().equals(context.machine().name())
                && !mark.machine().equals(context.machine().id()))
        .isPresent();
  }

  private Optional<RecoveryMark> findCopied() throws IOException {
    return context.guard().findCopied(context.plans().all(), context.now());
  }

  /// Returns the member id in the data directory, if that member may start in the given cluster.
  /// Refuses if another member runs there, unless [#isForeignCopy].
  ///
  /// @param others the ids of the members with other names
  public Optional<Long> findOwnId(long cluster, List<Long> others) throws IOException {
    Optional<Long> id =
        context
            .directories()
            .findWholeIdentity()
            .filter(identity -> identity.clusterId() == cluster)
            .map(WalMetadata::nodeId);
    if (findCopied().isEmpty() && id.filter(others::contains).isEmpty()) {
      boolean isGivenUp =
          context.options().verb() == NodeOptions.Verb.JOIN
              && context.options().directory() == NodeOptions.Directory.IGNORE
              && !context.directories().isInUse();
      return id.filter(_ -> !isGivenUp);
    }
    if (!isForeignCopy() && context.directories().isInUse()) {
      throw new RefusedException(
          Code.WRONG_MACHINE,
          "cannot replace %s: the member that runs on it is not this machine's %s"
              .formatted(context.machine().place().dataDir(), context.machine().name()),
          "correct member.name and machine-id; if the directory is a copy, stop its member, and run the command again");
    }
    return Optional.empty();
  }

  /// {@return whether the member has started on a blank disk under its old id}
  ///
  /// With `--initial-cluster-state existing`, etcd gets that id from the other members and begins
  /// an empty log. The leader remembers a longer log, so the member crashes at each start.
  public boolean hasLostItsLog(long id, List<Member> listed) throws IOException {
    return listed.stream().anyMatch(member -> member.getID() == id && !member.getName().isEmpty())
        && context.directories().logEnd() == 0;
  }

  /// Refuses to replace a running member of another cluster, which wrong endpoints would cause.
  public void requireNoForeignMember(long cluster) throws IOException {
    long here = context.directories().findIdentity().map(WalMetadata::clusterId).orElse(cluster);
    if (here != cluster
        && context.plans().all().stream()
            .noneMatch(plan -> plan.definition().oldClusters().contains(here))
        && context.directories().isInUse()) {
      throw new RefusedException(
          Code.DATA_DIR_OF_OTHER_CLUSTER,
          "cannot join cluster %s: a member of another cluster, %s, is running on %s"
              .formatted(
                  new ClusterId(cluster), new ClusterId(here), context.machine().place().dataDir()),
          "correct cluster.endpoints; if they are right, stop that member, and run the command again");
    }
  }
}
