package io.fireweed.recovery.node;

import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.compare.GracePeriods;
import io.fireweed.archive.point.Shortcut;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.text.ListText;
import io.fireweed.format.text.RawWords;
import io.fireweed.recovery.certificates.PeerHandshakes;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.context.NodeOptions;
import io.fireweed.recovery.directory.Directories;
import io.fireweed.recovery.directory.DiskDirectories;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.recovery.machine.Waiter;
import io.fireweed.recovery.safety.OpeningChecks;
import io.fireweed.recovery.saved.Backups;
import io.fireweed.recovery.settings.MissingMembers;
import io.fireweed.recovery.settings.PlanRole;
import io.fireweed.restore.plan.OpeningTurn;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.PendingRewind;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.PlanDefinition;
import io.fireweed.restore.plan.Plans;
import io.fireweed.restore.plan.Step;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// `fireweed node recover`, `restore` and `join`: finds or opens the plan, and goes through it. The
/// lists of [OpeningChecks] guard each step until [ReportPhase] takes over.
///
/// The point of the backups is built before anything is stopped. Its keys come from the stopped
/// member's db if that has the hash of the last witness or checksum, and all else from the label of
/// the base.
public final class NodeRecovery {
  private final CommandContext context;
  private final Machine machine;
  private final NodeOptions options;
  private final Plans plans;
  private final OpeningChecks checks;

  public NodeRecovery(
      Disk disk,
      Machine machine,
      NodeOptions options,
      Backups backups,
      Waiter waiter,
      InstantSource clock)
      throws IOException {
    this(
        LocalContext.open(
            disk,
            machine,
            options,
            backups,
            new Plans(backups.repository(), machine.cluster().name()),
            waiter,
            clock));
    backups.use(this::shortcuts);
    backups
        .scratch()
        .buildDbsAt(
            new DiskDirectories(disk, machine.place())
                .destination()
                .withQuota(context.process()::findQuotaBytes));
  }

  /// {@return the local dbs from which the point can be built faster}
  ///
  /// A machine that uses a local db does not notice a damaged full snapshot, which another machine
  /// may need. So after a cancelled plan, all machines build from the repository.
  private List<Shortcut> shortcuts(Optional<Shortcut> standby) throws IOException {
    if (plans.all().reversed().stream().limit(2).anyMatch(plan -> plan.has(Step.CANCELLED, ""))) {
      standby.ifPresent(
          _ -> context.waiter().say("the standby is not used after a cancelled plan"));
      return List.of();
    }
    List<Shortcut> all = new ArrayList<>(standby.stream().toList());
    if (options.directory() != NodeOptions.Directory.IGNORE && !context.directories().isInUse()) {
      all.add(Shortcut.fromMember(machine.place().db(), context.waiter()::say));
    }
    return List.copyOf(all);
  }

  NodeRecovery(CommandContext context) {
    this.context = context;
    this.machine = context.machine();
    this.options = context.options();
    this.plans = context.plans();
    this.checks = new OpeningChecks(context);
  }

  public RecoveryOutcome carryOut() throws IOException {
    try (Closeable _ = context.files().lock()) {
      context.updateGuard();
      RecoveryOutcome outcome = joinOrRecover();
      if (outcome.plan().isPresent() && outcome.agreement().isPresent()) {
        tellOfMissingMembers(plans.require(outcome.plan().get()));
      }
      return outcome;
    }
  }

  private void tellOfMissingMembers(Plan plan) {
    List<String> all = Peer.names(plan.definition().members());
    List<String> leftOut =
        all.stream()
            .filter(name -> plan.has(Step.WITHOUT, name) && !plan.has(Step.IN, name))
            .toList();
    if (!leftOut.isEmpty() && !machine.isPod()) {
      context
          .waiter()
          .say(
              Advice.of(
                      "note: %s. Run this on %s, or on new machines in their place: "
                          .formatted(
                              new MissingMembers(leftOut, all.size() - leftOut.size(), all.size())
                                  .size(),
                              ListText.of(leftOut)))
                  .runAnywhere("fireweed node join"));
    }
  }

  /// Joins a cluster that serves, and never follows a plan.
  ///
  /// @return nothing if no cluster has a quorum, or if a plan is open
  public Optional<RecoveryOutcome> joinWithoutPlan() throws IOException {
    try (Closeable _ = context.files().lock()) {
      context.updateGuard();
      return new JoinCommand(context).tryJoin();
    }
  }

  private RecoveryOutcome joinOrRecover() throws IOException {
    checks.atTheStart();
    if (options.verb() != NodeOptions.Verb.JOIN
        && options.directory() != NodeOptions.Directory.IGNORE) {
      new ExtractedDirectory(context).claim();
    }
    Optional<Plan> plan = findPlan();
    JoinCommand join = new JoinCommand(context);
    while (plan.isEmpty() ? options.verb() == NodeOptions.Verb.JOIN : join.mayBypass(plan.get())) {
      Optional<RecoveryOutcome> joined = join.tryJoin();
      if (joined.isPresent()) {
        return joined.get();
      }
      context
          .waiter()
          .pause(
              Code.NO_QUORUM,
              Advice.of(
                      "for a cluster to join, or for its founder to be restored; if the quorum is lost, see what to run instead: ")
                  .run("fireweed doctor"));
      plans.refresh();
      plan = plans.findOpen(context.now());
    }
    return follow(plan.isPresent() ? plan.get() : open());
  }

  private Optional<Plan> findPlan() throws IOException {
    Optional<String> id = options.plan();
    if (id.isPresent() && Files.isRegularFile(RawWords.path(id.get()))) {
      List<String> known = plans.all().stream().map(Plan::id).toList();
      id = Optional.of(plans.adopt(RawWords.path(id.get())));
      checks.afterReadingAPlanFile(id.get(), known);
    }
    Optional<Plan> interrupted = findInterrupted();
    if (interrupted.isPresent() && (id.isEmpty() || id.equals(interrupted.map(Plan::id)))) {
      return interrupted;
    }
    return id.isPresent()
        ? Optional.of(plans.choose(id.get(), context.now()))
        : plans.findOpen(context.now());
  }

  /// {@return the last plan, if it was finished while this machine's command was killed}
  private Optional<Plan> findInterrupted() throws IOException {
    Optional<String> noted =
        context
            .directories()
            .findNote()
            .filter(note -> !note.isAboutStop())
            .map(Directories.Note::plan);
    return plans.all().reversed().stream()
        .limit(1)
        .filter(plan ->
            noted.equals(Optional.of(plan.id()))
                && plan.state(context.now()) == Plan.State.FINISHED
                && Duration.between(plan.definition().time(), context.now())
                        .abs()
                        .compareTo(GracePeriods.SETTLED)
                    < 0)
        .findFirst();
  }

  private Plan open() throws IOException {
    Optional<String> founder =
        options.verb() == NodeOptions.Verb.RESTORE
            ? machine.member().founder().or(() -> Optional.of(machine.name()))
            : Optional.empty();
    checks.ifNoPlanIsOpen(founder);
    PlanDefinition definition;
    try {
      checks.beforeDrafting();
      definition =
          new OpenPhase(context.backups(), plans)
              .draft(
                  new Moment.Latest(), options.history(), Optional.empty(), founder, context.now())
              .definition();
      checks.beforeWritingThePlan(definition);
    } catch (RefusedException refusal) {
      // Faster machines may have begun meanwhile.
      plans.refresh();
      return plans.findOpen(context.now()).orElseThrow(() -> refusal);
    }
    return new OpeningTurn(plans, definition, machine.name(), machine.id())
        .open(context.waiter()::sleep);
  }

  /// An operator who has not named the plan may not know of it.
  private void tellOfRewind(Plan plan) throws IOException {
    Optional<PendingRewind> pending = PendingRewind.find(plan);
    if (pending.isPresent() && options.plan().isEmpty()) {
      Finding finding = pending.get().finding();
      context
          .waiter()
          .warn(
              finding.code(),
              Advice.of(
                      finding.message()
                          + "; if that is not wanted, interrupt this command, and run: ")
                  .run("fireweed recover cancel"));
    } else if (plan.definition().at().isPresent()) {
      context
          .waiter()
          .say(
              "this plan goes back to revision "
                  + plan.definition().at().get()
                  + ", and leaves all later writes behind");
    }
  }

  private RecoveryOutcome follow(Plan plan) throws IOException {
    checks.beforeFollowingThePlan(plan);
    context
        .waiter()
        .say(
            "plan "
                + plan.id()
                + " for "
                + Peer.names(plan.definition().members())
                + plan.definition().founder().map(name -> ", founded by " + name).orElse(""));
    tellOfRewind(plan);
    plan.definition()
        .findUnguarded()
        .ifPresent(text -> context.waiter().warn(Code.OLD_CLUSTER_NOT_GUARDED, text));
    PlanRole role = new ReportPhase(context, plan).carryOut();
    PeerHandshakes handshakes =
        new PeerHandshakes(
            machine,
            context.process(),
            context.waiter(),
            plan.definition().members().stream().flatMap(one -> one.peerUrls().stream()).toList());
    return new BuildPhase(
            context,
            plan,
            role.name(),
            (code, what) -> {
              context.waiter().pause(code, handshakes.explain(code, what));
              context.refresh(plan);
            })
        .carryOut();
  }
}
