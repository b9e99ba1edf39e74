package io.fireweed.recovery.node;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.object.Keys;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.recovery.check.BackupWait;
import io.fireweed.recovery.check.ClusterCheck;
import io.fireweed.recovery.check.GapComparison;
import io.fireweed.recovery.check.WaitContext;
import io.fireweed.recovery.check.WaitGoal;
import io.fireweed.recovery.check.WaitReason;
import io.fireweed.recovery.check.WaitRound;
import io.fireweed.recovery.context.NodeOptions;
import io.fireweed.recovery.directory.Directories;
import io.fireweed.recovery.directory.DiskDirectories;
import io.fireweed.recovery.evidence.BackupLineage;
import io.fireweed.recovery.evidence.CachedClusterState;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.recovery.machine.Waiter;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.probe.HashAgreement;
import io.fireweed.recovery.probe.HashAgreement.Result.Pending;
import io.fireweed.recovery.probe.Network;
import io.fireweed.recovery.probe.SocketNetwork;
import io.fireweed.recovery.safety.WaitingChecks;
import io.fireweed.recovery.saved.OtherClusterNames;
import io.fireweed.recovery.saved.OtherRepository;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.Plans;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongPredicate;

/// `fireweed node wait`: returns when clients may come in. Each round probes the members, runs the
/// [WaitingChecks], and then lets [CatchUp] compare the members.
public final class MemberWait {
  /// Listing all objects is too expensive to repeat at every poll.
  private static final Duration LIST_LIFE = Duration.ofSeconds(10);

  private final WaitContext context;
  private final Machine machine;
  private final Waiter waiter;

  private Optional<WrongClusterReaction> toWrongCluster = Optional.empty();
  private Optional<GapComparison> acrossGaps = Optional.empty();
  private Optional<Listed> listed = Optional.empty();

  /// What a command does about a cluster that is certainly the wrong one, so that waiting cannot
  /// help.
  interface WrongClusterReaction {
    void to(long cluster, Finding flaw) throws IOException;
  }

  /// The last listing of the backups, and when it was read.
  private record Listed(Duration at, Catalog own, OtherClusterNames others) {}

  public MemberWait(Machine machine, Keys keys, WaitGoal goal, Waiter waiter) {
    this(
        machine,
        new DiskDirectories(new LocalDisk(), machine.place(), waiter::warnSkipped),
        new SocketNetwork(),
        CachedClusterState.of(machine, keys, waiter::warnSkipped),
        goal,
        waiter);
  }

  MemberWait(
      Machine machine,
      Directories directories,
      Network network,
      CachedClusterState cached,
      WaitGoal goal,
      Waiter waiter) {
    this.context = new WaitContext(machine, directories, network, cached, goal, waiter);
    this.machine = machine;
    this.waiter = waiter;
  }

  /// {@return this wait, which also compares across gaps in the backups if it is for all members}
  public MemberWait comparing(GapComparison comparison) {
    acrossGaps = Optional.of(comparison).filter(_ -> context.goal().scope() == WaitGoal.Scope.ALL);
    return this;
  }

  void onWrongCluster(WrongClusterReaction reaction) {
    toWrongCluster = Optional.of(reaction);
  }

  /// @param plans empty if the storage does not answer. The mark in the data directory then says
  ///   which members to expect.
  public HashAgreement await(Optional<Plans> plans, OtherRepository other, InstantSource clock)
      throws IOException {
    while (true) {
      HashAgreement.Result result;
      try {
        result = poll(plans, other, clock);
      } catch (UnavailableException passing) {
        result =
            new Pending(
                Code.STORAGE_UNREACHABLE, Advice.of("for the store: " + FailureText.of(passing)));
      }
      switch (result) {
        case Pending(Code code, Advice what)
            when plans.filter(read -> read.all().isEmpty()).isPresent() ->
            waiter.pauseWithoutPlan(code, what);
        case Pending(Code code, Advice what) -> waiter.pause(code, what);
        case HashAgreement.Result.Agreed(HashAgreement agreement) -> {
          if (context.goal().scope() == WaitGoal.Scope.ALL
              && context
                  .findMark()
                  .filter(found ->
                      found.member().equals(machine.name()) && found.machine().equals(machine.id()))
                  .isPresent()) {
            context.directories().deleteMark();
          }
          return agreement;
        }
      }
    }
  }

  private HashAgreement.Result poll(
      Optional<Plans> plans, OtherRepository second, InstantSource clock) throws IOException {
    if (plans.isPresent()) {
      plans.get().refresh();
    }
    Optional<Plan> open = plans.flatMap(all -> all.findOpen(clock.instant()));
    Optional<Long> made = open.isPresent() ? open.get().findClusterId() : Optional.empty();
    WaitingChecks checks = new WaitingChecks(context, acrossGaps);
    Optional<WaitReason> unmade = checks.beforeProbing(open, made);
    if (unmade.isPresent()) {
      return unmade.get().pending();
    }
    Map<Long, Plan> replaced = plans.isPresent() ? plans.get().replaced() : Map.of();
    LongPredicate allowed =
        id -> open.isEmpty() ? !replaced.containsKey(id) : made.equals(Optional.of(id));
    CatchUp catchUp = new CatchUp(context, checks);
    HashAgreement.RequiredVoters required = catchUp.requiredVoters(plans, open);
    try (ClientProbe probe =
        new ClientProbe(
                context.network(), machine.cluster().client(), List.of(), ClientProbe.Wait.FOR_ALL)
            .warnOfTlsFailures(waiter::warnSkipped)) {
      boolean isChecked =
          context.goal().clusterChoice() == NodeOptions.ClusterChoice.OF_THE_BACKUPS
              && !probe.responders().isEmpty();
      Optional<ClusterCheck> check =
          isChecked && plans.isPresent()
              ? Optional.of(check(plans.get(), second, clock.instant()))
              : Optional.empty();
      Optional<ClientProbe.Responder> serving =
          check.isPresent()
              ? check.get().lineage().findServing(probe, allowed)
              : probe.findServing(allowed);
      Optional<BackupWait> backups = check.map(one -> new BackupWait(context, one));
      Optional<WaitReason> awaited =
          checks.afterProbing(
              new WaitRound(probe, plans, second, replaced, allowed, isChecked, backups, serving),
              clock);
      if (serving.isEmpty()) {
        return awaited.orElse(WaitReason.FOR_QUORUM).pending();
      }
      if (awaited.isPresent()) {
        react(serving.get().clusterId(), awaited.get());
        return awaited.get().pending();
      }
      return catchUp.compareMembers(
          probe, serving.get().clusterId(), required, plans, clock.instant());
    }
  }

  private void react(long cluster, WaitReason reason) throws IOException {
    Optional<Finding> flaw =
        toWrongCluster.isPresent() ? reason.certainFlaw().read() : Optional.empty();
    if (flaw.isPresent()) {
      toWrongCluster.orElseThrow().to(cluster, flaw.get());
    }
  }

  private ClusterCheck check(Plans plans, OtherRepository second, Instant now) throws IOException {
    Listed lists = lists(plans);
    return new ClusterCheck(
        machine,
        context.network(),
        plans,
        new BackupLineage(
            lists.own(), plans.all(), context.goal().history(), context.cached().saved(), second),
        lists.others(),
        now,
        waiter::warnSkipped);
  }

  private Listed lists(Plans plans) throws IOException {
    if (listed
        .filter(last -> waiter.elapsed().minus(last.at()).compareTo(LIST_LIFE) < 0)
        .isEmpty()) {
      listed =
          Optional.of(
              new Listed(
                  waiter.elapsed(),
                  Catalog.readRecent(plans.repository(), machine.cluster().name() + "/"),
                  new OtherClusterNames(() -> Catalog.readRecent(plans.repository(), ""))));
    }
    return listed.orElseThrow();
  }
}
