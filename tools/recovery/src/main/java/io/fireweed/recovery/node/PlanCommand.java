package io.fireweed.recovery.node;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.catalog.ClusterGenerations;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.client.ClientOptions;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.recovery.check.DraftCheck;
import io.fireweed.recovery.check.TimeGap;
import io.fireweed.recovery.context.OperatorDecisions;
import io.fireweed.recovery.fence.LostMembers;
import io.fireweed.recovery.probe.SocketNetwork;
import io.fireweed.recovery.safety.PlanningChecks;
import io.fireweed.recovery.saved.Backups;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.PlanDefinition;
import io.fireweed.restore.plan.Plans;
import io.fireweed.restore.point.BackCheck;
import io.fireweed.restore.point.BackDecisions;
import io.fireweed.restore.point.BackOptions;
import io.fireweed.restore.point.PointListener;
import io.fireweed.restore.point.PointRemark;
import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// `fireweed recover`: drafts and writes a plan, or adds decisions to the open plan. The lists of
/// [PlanningChecks] guard each step.
///
/// @param client empty without a configuration
/// @param ownName the name of the member that is configured on this machine
public record PlanCommand(
    Plans plans,
    Optional<ClientOptions> client,
    Optional<String> ownName,
    Consumer<Finding> warnings,
    InstantSource clock) {

  /// The plan that the operator asks for.
  ///
  /// @param members empty to keep those of the lost cluster
  /// @param isDryRun whether the plan is only to be shown
  public record Request(
      Moment moment,
      Optional<String> history,
      Optional<List<Peer>> members,
      Optional<String> founder,
      BackOptions back,
      OperatorDecisions decisions,
      boolean isDryRun) {}

  /// A plan that has passed all checks, and is not written yet.
  ///
  /// @param back what going back to its point means
  /// @param decisions the operator's decisions, as they are to be recorded
  public record Drafted(OpenPhase.Draft draft, BackDecisions back, OperatorDecisions decisions) {}

  /// @param remarks receives what has changed since an earlier point
  public Drafted draft(Backups backups, Request request, PointListener remarks) throws IOException {
    PlanningChecks checks = checks();
    Catalog catalog = backups.catalog();
    Moment moment = request.moment();
    checks.beforeDrafting();
    OpenPhase.Draft draft =
        new OpenPhase(backups, plans)
            .draft(moment, request.history(), request.members(), request.founder(), checks.now());
    if (moment instanceof Moment.AtTime(Instant time)) {
      ClusterGeneration chosen = new ClusterGenerations(catalog).choose(moment, request.history());
      checks.ifThePointIsATime(new TimeGap(chosen, time, draft.revision()), catalog);
    }
    checks.afterDrafting(
        backups,
        draft.definition(),
        draft.losses().stream().filter(request.back().excused(moment).negate()).toList(),
        request.history(),
        doubt -> warnings.accept(request.isDryRun() ? doubt : despite(doubt)));
    if (request.isDryRun()) {
      checks.inADryRun(catalog);
    }
    BackDecisions back = BackDecisions.NONE;
    if (!(moment instanceof Moment.Latest)) {
      BackCheck check = new BackCheck(request.back(), Optional.empty(), remarks, clock.instant());
      back = checks.ifThePlanGoesBack(backups, draft.definition(), check);
      back.losses().forEach(text -> remarks.hear(new PointRemark.Missing(text)));
      draft = draft.with(back);
    }
    checks.beforeWritingThePlan(draft.definition(), request.decisions());
    return new Drafted(draft, back, confirm(draft.definition(), request.decisions()));
  }

  private static Finding despite(Finding doubt) {
    return doubt
        .withMessage(doubt.message() + "; this plan goes on all the same")
        .withHint(
            doubt
                .hint()
                .and("\nhint: if the plan is not wanted, end it first: ")
                .run("fireweed recover cancel REPO"));
  }

  /// Stores a plan, and refuses if a machine or another operator has opened one meanwhile.
  public Plan write(Drafted drafted) throws IOException {
    PlanDefinition definition = drafted.draft().definition();
    Plan plan = plans.open(definition, Optional.empty());
    if (!plan.id().equals(definition.id())) {
      throw DraftCheck.alreadyOpen(plan);
    }
    plans.requireOpen(plan, clock.instant());
    return record(plan, drafted.decisions());
  }

  /// {@return the open plan, with the decisions added}
  public Plan decide(OperatorDecisions decisions) throws IOException {
    Plan plan =
        plans
            .findOpen(clock.instant())
            .orElseThrow(() ->
                new NotFoundException(
                    Code.PLAN_NOT_OPEN,
                    "cannot record that decision: no recovery plan is open",
                    Advice.of("see the last one with: ")
                        .run("fireweed recover status REPO")
                        .and("; to open one, with the same flags on each machine: ")
                        .runAnywhere("fireweed node recover")));
    return record(plan, confirm(plan.definition(), decisions));
  }

  private OperatorDecisions confirm(PlanDefinition definition, OperatorDecisions decisions)
      throws IOException {
    LostMembers members = new LostMembers(new SocketNetwork(), plans, definition, client, ownName);
    Optional<Peer> own = checks().beforeRecordingTheDecisions(members, decisions);
    own.ifPresent(member ->
        warnings.accept(
            new Finding(
                Code.MEMBER_STILL_RUNNING,
                member.name() + " runs on this machine, so the plan does not declare it lost",
                "let this machine take part in the plan, which stops the member and reads its disk")));
    return own.map(decisions::sparing).orElse(decisions);
  }

  private Plan record(Plan plan, OperatorDecisions decisions) throws IOException {
    decisions.record(plan);
    decisions
        .warnings(plan)
        .forEach(text -> warnings.accept(new Finding(Code.WRONG_MEMBERS, text, "")));
    return plan;
  }

  private PlanningChecks checks() {
    return new PlanningChecks(plans, warnings, clock.instant());
  }
}
