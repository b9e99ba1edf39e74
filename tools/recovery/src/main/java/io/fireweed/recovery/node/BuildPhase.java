package io.fireweed.recovery.node;

import io.fireweed.archive.object.HistoryRecord;
import io.fireweed.archive.object.Label;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.peers.NewCluster;
import io.fireweed.format.peers.NewMember;
import io.fireweed.format.peers.PeerUrl;
import io.fireweed.format.schema.MemberId;
import io.fireweed.format.text.ListText;
import io.fireweed.recovery.check.BuiltDbCheck;
import io.fireweed.recovery.check.LeftOutWrites;
import io.fireweed.recovery.check.OpenPlanCheck;
import io.fireweed.recovery.check.OwnMemberCheck;
import io.fireweed.recovery.check.PlannedMember;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.context.DbOperations;
import io.fireweed.recovery.context.NodeOptions;
import io.fireweed.recovery.directory.Directories;
import io.fireweed.recovery.disks.MissingWrites;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.recovery.probe.HashAgreement;
import io.fireweed.recovery.safety.BuildingChecks;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.RecoveryPoint;
import io.fireweed.restore.plan.Step;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// The second half of a recovery on one machine: builds the member from the plan's restore point,
/// and puts it into the data directory. [MemberStarter] and [PlanCompletion] then bring it into
/// service.
///
/// The lists of [BuildingChecks] guard each step.
final class BuildPhase {
  private final CommandContext context;
  private final Machine machine;
  private final Directories directories;
  private final Plan plan;
  private final RecoveryPoint recoveryPoint;
  private final String nameInPlan;
  private final LearnerJoin.Wait waiting;
  private final BuildingChecks checks;
  private final MemberInstaller installer;
  private Optional<DbOperations.Staged> staged = Optional.empty();

  /// @param plan must have its restore point
  /// @param nameInPlan the name under which the plan knows this machine
  /// @param waiting lets a moment pass, or refuses to wait any longer
  BuildPhase(CommandContext context, Plan plan, String nameInPlan, LearnerJoin.Wait waiting)
      throws IOException {
    this.context = context;
    this.machine = context.machine();
    this.directories = context.directories();
    this.plan = plan;
    this.recoveryPoint = plan.findRecoveryPoint().orElseThrow();
    this.nameInPlan = nameInPlan;
    this.waiting = waiting;
    this.checks = new BuildingChecks(context, plan, recoveryPoint, nameInPlan);
    this.installer = new MemberInstaller(context);
  }

  RecoveryOutcome carryOut() throws IOException {
    checks.atTheStart();
    MissingWrites lacking = new MissingWrites(context, plan, recoveryPoint, nameInPlan, arrival());
    Optional<Peer> member = plan.definition().findMember(nameInPlan);
    if (!plan.has(Step.IN, nameInPlan)) {
      context.stopClients();
    }
    if (member.isEmpty()) {
      return retire(lacking);
    }
    NewCluster cluster = plan.definition().clusterOf(recoveryPoint.voters());
    PlannedMember part =
        new PlannedMember(plan, recoveryPoint, nameInPlan, cluster, member.get().peerUrls());
    BuildingChecks.EarlierCall earlier = checks.beforePlacingTheMember(part);
    if (new OwnMemberCheck(context).isForeignCopy()) {
      context.process().stop();
    }
    long id = placeMember(part, earlier.ownId());
    directories.writeNote(new Directories.Note(plan.id(), "", part.peerUrls()));
    awaitBuilt();
    LeftOutWrites leftOut = new LeftOutWrites(context);
    LeftOutWrites.Comparison compared = checks.beforeStartingTheMember(part, lacking, leftOut);
    MemberStarter starter = new MemberStarter(context, waiting);
    HashAgreement agreement = starter.startAndAwait(part.clusterId(), id);
    checks.afterStartingTheMember(part, agreement, earlier);
    if (earlier.isRestartingCluster()) {
      stopAgainUnlessSound(part);
    }
    PlanCompletion completion = new PlanCompletion(context, part, checks, starter, waiting);
    completion.recordAsIn(id, agreement, leftOut.warned());
    return completion.finish(agreement, staged, installer.kept(), compared.missing());
  }

  /// Stopping the member keeps clients out of a cluster that is split or may lack writes.
  private void stopAgainUnlessSound(PlannedMember part) throws IOException {
    try {
      checks.afterRestartingTheCluster(part);
    } catch (RefusedException refusal) {
      context.process().stop();
      Finding cause = Finding.of(refusal, Code.CLUSTER_CONTRADICTS_BACKUPS, "");
      throw new RefusedException(
          cause.withMessage(cause.message() + "; " + machine.name() + " was stopped again"));
    }
  }

  /// A machine is late if the point was chosen without its disk. That includes a machine whose
  /// report has a name that the plan no longer has.
  private MissingWrites.Arrival arrival() throws IOException {
    boolean isLate =
        !plan.reports().containsKey(nameInPlan)
            || (!recoveryPoint.voters().contains(nameInPlan)
                && (plan.has(Step.WITHOUT, nameInPlan) || plan.isLost(machine.name())));
    return isLate ? MissingWrites.Arrival.LATE : MissingWrites.Arrival.IN_TIME;
  }

  /// Stops the old member of a machine that has no member in the new cluster.
  private RecoveryOutcome retire(MissingWrites lacking) throws IOException {
    directories.noteStopped(plan.id());
    context.process().stop();
    return new RecoveryOutcome(
        Optional.of(plan.id()),
        Optional.of(recoveryPoint),
        Optional.empty(),
        installer.kept(),
        lacking.all(directories.findRemains()),
        Optional.empty(),
        List.of(),
        List.of());
  }

  /// Puts a first member or a learner into the data directory, unless one is there.
  ///
  /// @return the member's id
  private long placeMember(PlannedMember part, Optional<Long> own) throws IOException {
    if (own.isEmpty()) {
      if (recoveryPoint.voters().contains(machine.name())
          && checks.beforeBuildingAFirstMember()
          && buildFirstMember(part.cluster())) {
        return part.cluster().requireMember(machine.name()).id().value();
      }
      checks.beforeBuildingALearner();
      installer.stopStaticPod();
    }
    OpenPlanCheck open = new OpenPlanCheck(context, part.clusterId());
    return new LearnerJoin(context, waiting, part.clusterId(), part.peerUrls(), Optional.of(open))
        .carryOut(own, added -> buildLearner(part, added));
  }

  /// Builds one of the members with which the cluster starts.
  ///
  /// @return false if the plan has recorded another build of this member
  private boolean buildFirstMember(NewCluster cluster) throws IOException {
    NewMember member = cluster.requireMember(machine.name());
    DbOperations.Staged stage = stage(cluster, member);
    context.dbOperations().recordRestore(plan, recoveryPoint, cluster.id());
    context.process().stop();
    context.refresh(plan);
    checks.beforeInstallingAFirstMember();
    String build =
        directories
            .findNote()
            .filter(note -> note.plan().equals(plan.id()))
            .map(Directories.Note::unstarted)
            .filter(token -> !token.isEmpty())
            .orElse(HistoryRecord.newId());
    directories.writeNote(new Directories.Note(plan.id(), build, member.peerUrlTexts()));
    Label recorded =
        plan.write(
            Step.BUILT,
            machine.name(),
            Plan.blank()
                .with("build", build)
                .with("machine", machine.id())
                .with("cluster-id", cluster.id().value())
                .with("content", stage.content())
                .with("hash", stage.hash())
                .with(BuiltDbCheck.USERS_AND_LEASES, stage.usersAndLeases()));
    if (!recorded.text("build").equals(build)) {
      return false;
    }
    installer.replace(stage.place(), plan.id());
    return true;
  }

  private void buildLearner(PlannedMember part, long id) throws IOException {
    NewMember learner =
        new NewMember(
            machine.name(),
            part.peerUrls().stream().map(PeerUrl::parse).toList(),
            new MemberId(id));
    MemberDir stage = stage(part.cluster(), learner).place();
    checks.beforeInstallingALearner();
    installer.install(stage, plan.id(), plan.id(), part.peerUrls());
  }

  private DbOperations.Staged stage(NewCluster cluster, NewMember member) throws IOException {
    DbOperations.Staged stage = context.dbOperations().stage(plan, recoveryPoint, cluster, member);
    checks.afterBuildingTheDb(stage);
    staged = Optional.of(stage);
    return stage;
  }

  /// Waits until a quorum of the first members is built. A member without a quorum never gets
  /// ready, and systemd would end it.
  private void awaitBuilt() throws IOException {
    Instant began = context.now();
    while (context.options().access() == NodeOptions.Access.SHARED) {
      context.refresh(plan);
      if (plan.having(Step.BUILT).size() > recoveryPoint.voters().size() / 2) {
        break;
      }
      context
          .waiter()
          .pause("for a quorum of " + ListText.of(recoveryPoint.voters()) + " to be built");
    }
    checks.afterWaitingForAQuorumOfBuilds(staged, began);
  }
}
