package io.fireweed.recovery.safety;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.recovery.check.CheckRunner;
import io.fireweed.recovery.check.DirectoryLineageCheck;
import io.fireweed.recovery.check.LocalMember;
import io.fireweed.recovery.check.LoneStartCheck;
import io.fireweed.recovery.check.MembershipCheck;
import io.fireweed.recovery.check.OldCopyCheck;
import io.fireweed.recovery.check.OwnDirectoryCheck;
import io.fireweed.recovery.check.SecondClusterCheck;
import io.fireweed.recovery.check.StoppedMember;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.context.NodeOptions;
import io.fireweed.recovery.directory.Directories;
import io.fireweed.recovery.disks.JoinCheck;
import io.fireweed.recovery.fence.ForcedStart;
import io.fireweed.recovery.guard.EmptyStartCheck;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.recovery.machine.Waiter;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.probe.HashAgreement;
import io.fireweed.recovery.saved.OtherRepository;
import io.fireweed.recovery.settings.DirectoryCheck;
import io.fireweed.recovery.settings.MovedMember;
import io.fireweed.restore.plan.Peer;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// The checks of `fireweed node start` after the guard has allowed the start, in their order. They
/// refuse a data directory that would overwrite the cluster's writes, or lose its own. `doctor`
/// examines the directory with the same checks.
///
/// Some conflicts show only once the cluster has a quorum, and [WaitingChecks] finds those. If this
/// member has completed that quorum, `node start` stops it again.
///
/// The names of the checks that examine the directory appear in a warning if a check is skipped.
public record StartingChecks(CommandContext context) {
  private static final CheckRunner CHECKS = CheckRunner.STRICT;

  /// @param catalog empty if the storage does not answer
  public static void atTheStart(
      Machine machine,
      NodeOptions.ClusterChoice clusterChoice,
      Optional<Catalog> catalog,
      OtherRepository other,
      Waiter waiter)
      throws IOException {
    EmptyStartCheck empty = new EmptyStartCheck(machine);
    boolean hasBackups = catalog.filter(read -> !read.folders().isEmpty()).isPresent();
    CHECKS.run(
        "an empty directory of a member that has run", () -> empty.requireNone(hasBackups, other));
    if (clusterChoice == NodeOptions.ClusterChoice.OF_THE_BACKUPS) {
      CHECKS.run(
          "an empty directory that is not known to be new",
          () -> empty.requireKnownToBeNew(catalog, waiter));
    }
  }

  /// This list and the next are left out with `--accept-other-history`.
  public void ifTheMemberIsStopped(CheckRunner checks) throws IOException {
    checks.run(
        "another directory in member.start", new OwnDirectoryCheck(context)::requireStartedHere);
  }

  public void afterClaimingAnExtract(CheckRunner checks, StoppedMember member) throws IOException {
    DirectoryLineageCheck lineage = new DirectoryLineageCheck(context, member);
    checks.run("a cluster that has replaced this one", lineage::requireNotReplaced);
    checks.run("a conflict with the backups", lineage::requireOfTheBackups);
    checks.run(
        "voters lost since a recovery", new LoneStartCheck(context, member)::requireVotersOfPlan);
    checks.run("damage in the log", new OwnDirectoryCheck(context)::requireOwnLog);
  }

  public void askTheMembers(CheckRunner checks, StoppedMember member) throws IOException {
    checks.run(
        "an old copy or a conflict with other members", () -> probeAndChoose(checks, member));
  }

  private void probeAndChoose(CheckRunner checks, StoppedMember member) throws IOException {
    try (ClientProbe probe = member.probeAllKnownAddresses()) {
      Optional<ClientProbe.Responder> serving = probe.findServing(id -> id == member.cluster());
      if (serving.isPresent()) {
        ifTheClusterServes(checks, probe, serving.get());
      } else if (mustMatchBackups()) {
        ifTheClusterIsDown(checks, probe, member);
      }
    }
  }

  private void ifTheClusterServes(
      CheckRunner checks, ClientProbe probe, ClientProbe.Responder serving) throws IOException {
    JoinCheck join = new JoinCheck(context, serving);
    // beforeStartingTheMember has this check too, but asks only the configured endpoints.
    checks.run(
        "this member running on another directory",
        () -> {
          WalMetadata own = context.directories().findWholeIdentity().orElseThrow();
          if (mustMatchBackups()) {
            DirectoryCheck.requireStopped(own, probe, context.directories());
          }
        });
    checks.run("writes that the cluster lacks", join::requireOfDataDirectory);
    checks.run(
        "a different raft log", () -> new OwnDirectoryCheck(context).requireSameLog(serving));
    checks.run("writes in nearby directories", join::requireOfNeighbours);
  }

  /// A start needs more checks while the cluster is down, because this data directory may then
  /// become the state that all members follow.
  private void ifTheClusterIsDown(CheckRunner checks, ClientProbe probe, StoppedMember member)
      throws IOException {
    long cluster = member.cluster();
    LoneStartCheck lone = new LoneStartCheck(context, member);
    SecondClusterCheck second = new SecondClusterCheck(context);
    checks.run("voters lost since the last backup", lone::requireVotersOfBackups);
    checks.run(
        "a newer directory nearby", new OldCopyCheck(context, member)::requireNoNewerDirectory);
    checks.run(
        "later writes in the spool",
        new DirectoryLineageCheck(context, member)::requireNothingSpooled);
    lookForAnOldCopy(checks, member);
    checks.run("a second cluster", () -> second.requireNoSecondCluster(member));
    checks.run("the old cluster still running", () -> second.requireOldClusterDown(cluster));
    checks.run("members restored separately", lone::requireNotRestoredApart);
    checks.run(
        "a survivor of an earlier restore",
        () -> second.requireNotRestoredAgain(probe, member.voters()));
    checks.run("a later cluster", () -> second.requireNoneLater(probe, cluster));
    checks.run(
        "members with other certificates",
        () -> second.requireNoTlsMinority(probe, member.voters()));
  }

  /// [BuildingChecks] runs this shorter list before it restarts the cluster of an open plan, which
  /// is known to be the intended cluster.
  void ifThePlansClusterIsDown(long cluster) throws IOException {
    StoppedMember member = StoppedMember.of(context, cluster);
    LoneStartCheck lone = new LoneStartCheck(context, member);
    CHECKS.run("voters lost since a recovery", lone::requireVotersOfPlan);
    CHECKS.run("voters lost since the last backup", lone::requireVotersOfBackups);
    lookForAnOldCopy(CHECKS, member);
  }

  private void lookForAnOldCopy(CheckRunner checks, StoppedMember member) throws IOException {
    OldCopyCheck copy = new OldCopyCheck(context, member);
    checks.run("the removal of this member", copy::requireNotRemoved);
    checks.run(
        "a move of this member",
        () -> new MovedMember(context).requireStartable(member.cluster(), member.voters()));
    checks.run("an outdated db", copy::requireNoOldCopy);
    checks.run("an outdated log", copy::requireNoQuorumOfItsOwn);
  }

  /// Refuses a start that would make a second cluster. This runs only if the member is stopped.
  ///
  /// @return whether other members of the directory's cluster have a quorum
  public static boolean beforeStartingTheMember(
      LocalMember member, Directories directories, NodeOptions.ClusterChoice clusterChoice)
      throws IOException {
    Optional<WalMetadata> found = directories.findWholeIdentity();
    if (found.isEmpty()) {
      return false;
    }
    WalMetadata own = found.get();
    MembershipCheck membership = new MembershipCheck(member, own);
    List<Peer> voters = directories.findVoters(member.machine().place());
    CHECKS.run("the directory of another member", () -> membership.requireOwn(voters));
    try (ClientProbe probe = member.probeClients()) {
      Optional<ClientProbe.Responder> serving = probe.findServing(id -> id == own.clusterId());
      if (serving.isEmpty()) {
        CHECKS.run(
            "another cluster at the endpoints", () -> membership.requireNoOtherCluster(probe));
      }
      if (clusterChoice == NodeOptions.ClusterChoice.OF_THE_BACKUPS) {
        CHECKS.run(
            "this member running on another directory",
            () -> DirectoryCheck.requireStopped(own, probe, directories));
      }
      boolean hasQuorum = serving.filter(responder -> responder.id() != own.nodeId()).isPresent();
      if (hasQuorum || voters.size() > 1) {
        CHECKS.run(
            "a forgotten --force-new-cluster", () -> ForcedStart.requireNotSet(member.process()));
      }
      if (hasQuorum) {
        CHECKS.run(
            "a member that the cluster no longer lists",
            () -> membership.requireListed(serving.orElseThrow()));
      }
      return hasQuorum;
    }
  }

  /// Runs if this command has started the member on a directory that was not empty.
  ///
  /// @param own the ids that the directory had before the start
  public static void afterStartingTheMember(
      LocalMember member,
      Directories directories,
      NodeOptions.ClusterChoice clusterChoice,
      WalMetadata own,
      HashAgreement agreement)
      throws IOException {
    if (agreement.names().contains(member.machine().name())
        && clusterChoice == NodeOptions.ClusterChoice.OF_THE_BACKUPS) {
      CHECKS.run(
          "a start on another directory",
          () -> new MembershipCheck(member, own).requireRunningOn(directories));
    }
  }

  /// Runs after the start, if the other members had a quorum before it.
  public static void ifTheOthersHadAQuorum(LocalMember member, HashAgreement agreement)
      throws IOException {
    try (ClientProbe probe = member.probeClients()) {
      CHECKS.run("a start as a cluster of one", () -> ForcedStart.requireNone(probe, agreement));
    }
  }

  /// The data directory must continue the backups unless the operator has passed
  /// `--accept-other-history`.
  private boolean mustMatchBackups() {
    return context.options().clusterChoice() == NodeOptions.ClusterChoice.OF_THE_BACKUPS;
  }
}
