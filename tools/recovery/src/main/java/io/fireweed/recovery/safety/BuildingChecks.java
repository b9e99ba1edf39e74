package io.fireweed.recovery.safety;

import io.fireweed.format.fault.Finding;
import io.fireweed.recovery.check.BuiltDbCheck;
import io.fireweed.recovery.check.CheckRunner;
import io.fireweed.recovery.check.FirstMemberCheck;
import io.fireweed.recovery.check.LeftOutWrites;
import io.fireweed.recovery.check.OpenPlanCheck;
import io.fireweed.recovery.check.OwnMemberCheck;
import io.fireweed.recovery.check.PlanVoters;
import io.fireweed.recovery.check.PlannedMember;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.context.DbOperations;
import io.fireweed.recovery.disks.MissingWrites;
import io.fireweed.recovery.disks.OldDirectory;
import io.fireweed.recovery.disks.ReportedDirectoryCheck;
import io.fireweed.recovery.evidence.V2Keys;
import io.fireweed.recovery.probe.HashAgreement;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.RecoveryPoint;
import io.fireweed.restore.plan.Step;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// The checks from the moment at which a plan's restore point is fixed until this machine's new
/// member serves, in their order. A learner also goes through some lists of [JoiningChecks].
public final class BuildingChecks {
  private static final CheckRunner CHECKS = CheckRunner.STRICT;

  /// After a wait of this length, the new db is checked once more before the member starts.
  private static final Duration LONG_WAIT = Duration.ofMinutes(1);

  /// What an earlier call for the same plan has left on this machine.
  ///
  /// @param ownId of the member in the data directory, if that member may start
  /// @param isRestartingCluster whether the new cluster has already run, and is down now
  public record EarlierCall(Optional<Long> ownId, boolean isRestartingCluster) {}

  private final CommandContext context;
  private final Plan plan;
  private final RecoveryPoint point;
  private final OldDirectory old;
  private final BuiltDbCheck built;

  /// @param nameInPlan the name under which the plan knows this machine
  public BuildingChecks(CommandContext context, Plan plan, RecoveryPoint point, String nameInPlan) {
    this.context = context;
    this.plan = plan;
    this.point = point;
    this.old = new OldDirectory(context, plan, nameInPlan);
    this.built = new BuiltDbCheck(context, plan, point);
  }

  /// Runs on a machine that gets no member too.
  public void atTheStart() throws IOException {
    CHECKS.run("writes since the report", new ReportedDirectoryCheck(old)::requireAsReported);
  }

  public EarlierCall beforePlacingTheMember(PlannedMember member) throws IOException {
    long cluster = member.clusterId();
    OpenPlanCheck open = new OpenPlanCheck(context, cluster);
    CHECKS.run("a new cluster that contradicts its backups", open::requireAsSaved);
    boolean hasRun =
        plan.has(Step.IN, member.nameInPlan()) || old.hasRunIn(cluster, point.startRevision());
    if (hasRun) {
      CHECKS.run("writes that a restart of this member would lose", open::requireResumable);
    }
    List<Long> others =
        PlanVoters.of(plan).stream()
            .filter(voter -> !voter.name().equals(member.nameInPlan()))
            .map(Peer::id)
            .toList();
    Optional<Long> own =
        CHECKS.ask(
            "a copy of another member's directory",
            () -> new OwnMemberCheck(context).findOwnId(cluster, others));
    boolean isRestartingCluster =
        own.isPresent()
            && (hasRun || open.isSaved() || plan.having(Step.IN).size() > 1)
            && !context.directories().isInUse()
            && open.isDown();
    if (isRestartingCluster && open.isOfTheBackups()) {
      CHECKS.run(
          "an old copy of the new member's directory",
          () ->
              OpenPlanCheck.adviseEndingThePlan(
                  () -> new StartingChecks(context).ifThePlansClusterIsDown(cluster)));
    }
    return new EarlierCall(own, isRestartingCluster);
  }

  /// Runs if the plan makes this machine a first member, and its directory does not hold that
  /// member.
  ///
  /// @return false if the machine must join as a learner instead
  public boolean beforeBuildingAFirstMember() throws IOException {
    return CHECKS.ask(
        "an earlier build that may have started",
        () -> new FirstMemberCheck(context).isUnbuilt(plan));
  }

  public void beforeBuildingALearner() throws IOException {
    CHECKS.run(
        "too few other voters for a quorum",
        () -> new FirstMemberCheck(context).requireQuorumWithoutThisMember(plan, point));
    // This builds the db before the learner is added, because etcd accepts one learner at a time.
    long dbBytes = context.dbOperations().prepare(plan, point);
    CHECKS.run(
        "too little room for the new member", () -> context.dbOperations().requireRoom(dbBytes));
  }

  public void afterBuildingTheDb(DbOperations.Staged stage) throws IOException {
    CHECKS.run(
        "a db that differs from those of the other machines",
        () -> built.requireSameContent(stage));
  }

  /// Runs after etcd was stopped once more, while the old directory is still in place.
  public void beforeInstallingAFirstMember() throws IOException {
    OldDirectory own = new OldDirectory(context, plan, context.machine().name());
    CHECKS.run("writes since the report", new ReportedDirectoryCheck(own)::requireAsReported);
  }

  public void beforeInstallingALearner() throws IOException {
    CHECKS.run("writes since the report", new ReportedDirectoryCheck(old)::requireAsReported);
  }

  /// @param staged the db, if this call has built it
  /// @param began when the wait for the builds of the other machines began
  public void afterWaitingForAQuorumOfBuilds(Optional<DbOperations.Staged> staged, Instant began)
      throws IOException {
    if (staged.isPresent() && context.now().isAfter(began.plus(LONG_WAIT))) {
      CHECKS.run(
          "a db that has changed during a long wait", () -> built.requireUnchanged(staged.get()));
    } else if (staged.isEmpty() && !plan.has(Step.IN, context.machine().name())) {
      CHECKS.run("a db that has changed since an earlier call", built::requireAsRecorded);
    }
  }

  /// Warns, and refuses nothing.
  public LeftOutWrites.Comparison beforeStartingTheMember(
      PlannedMember member, MissingWrites lacking, LeftOutWrites leftOut) throws IOException {
    return CHECKS.ask(
        "writes that the restore point lacks", () -> leftOut.warnOfMissingWrites(member, lacking));
  }

  /// The member has caught up, but the plan does not record that yet.
  public void afterStartingTheMember(
      PlannedMember member, HashAgreement agreement, EarlierCall earlier) throws IOException {
    OpenPlanCheck open = new OpenPlanCheck(context, member.clusterId());
    if (point.voters().size() > 1 && plan.expected().size() > 1 && agreement.names().size() == 1) {
      CHECKS.run("a start as a cluster of one", open::requireNotAlone);
    }
    CHECKS.run(
        "a hash that differs from that of the built dbs", () -> built.requireAsBuilt(agreement));
    if (!earlier.isRestartingCluster()) {
      CHECKS.run("a new cluster that contradicts its backups", open::requireAsSaved);
    }
  }

  /// Missing writes may show only once the cluster has a quorum.
  public void afterRestartingTheCluster(PlannedMember member) throws IOException {
    CHECKS.run(
        "a restarted cluster that is split or lacks writes",
        new OpenPlanCheck(context, member.clusterId())::requireSound);
  }

  /// Runs if this call has built the db, or if the cluster holds Kubernetes.
  ///
  /// @return a problem that does not stop the recovery
  public Optional<Finding> beforeStartingTheClients() throws IOException {
    return CHECKS.ask(
        "Secrets that Kubernetes cannot decrypt",
        () -> context.dbOperations().checkSecrets(plan, point));
  }

  /// This reads the old log once more, so it comes after the start of the clients.
  ///
  /// @return a problem that does not stop the recovery
  public Optional<Finding> atTheEnd() throws IOException {
    return CHECKS.ask(
        "lost keys of the v2 store",
        () ->
            V2Keys.of(
                    context.backups().catalog(),
                    plan.definition().oldClusters()::contains,
                    context.directories().findMovedAside(plan.id()))
                .findLost());
  }
}
