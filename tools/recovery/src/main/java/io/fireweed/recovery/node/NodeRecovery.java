package io.fireweed.recovery.node;

import io.fireweed.archive.catalog.ClusterGenerations;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.compare.GracePeriods;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.point.Shortcut;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.text.RawWords;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.recovery.certificates.PeerHandshakes;
import io.fireweed.recovery.check.CloneBackups;
import io.fireweed.recovery.check.ForgottenPlan;
import io.fireweed.recovery.check.MachinePreflight;
import io.fireweed.recovery.check.ServingCluster;
import io.fireweed.recovery.check.StartCheck;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.context.NodeOptions;
import io.fireweed.recovery.directory.Directories;
import io.fireweed.recovery.directory.DiskDirectories;
import io.fireweed.recovery.evidence.SuccessorSearch;
import io.fireweed.recovery.fence.OldQuorum;
import io.fireweed.recovery.fence.PossibleMembers;
import io.fireweed.recovery.kubeadm.Certificates;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.recovery.machine.Waiter;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.saved.Backups;
import io.fireweed.recovery.settings.IdentityCheck;
import io.fireweed.recovery.settings.MovedMember;
import io.fireweed.recovery.settings.PlanRole;
import io.fireweed.restore.plan.Address;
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

/// `fireweed node recover`, `restore` and `join`: finds or opens the plan, and goes through it.
///
/// The point of the backups is built before anything is stopped. Its keys come from the stopped
/// member's db if that has the hash of the last witness or checksum, and all else from the label of
/// the base.
public final class NodeRecovery {
  public static final Finding NO_RECIPIENTS =
      new Finding(
          Code.KEYS_NEEDED,
          "a recovery cannot save this disk's last writes: the repository is encrypted, and the configuration has no recipients",
          Advice.of("add them from the recovery kit: ")
              .run("sed -n 's/^#> //p' KIT >>CONFIGURATION"));

  private final CommandContext context;
  private final Machine machine;
  private final NodeOptions options;
  private final Plans plans;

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
    return all;
  }

  NodeRecovery(CommandContext context) {
    this.context = context;
    this.machine = context.machine();
    this.options = context.options();
    this.plans = context.plans();
  }

  public RecoveryOutcome carryOut() throws IOException {
    try (Closeable _ = context.files().lock()) {
      context.updateGuard();
      return joinOrRecover();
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
    MachinePreflight preflight = MachinePreflight.of(context);
    preflight.requireStartable(context.waiter());
    new IdentityCheck(context).requireReleaseOfRunningMember();
    if (options.verb() == NodeOptions.Verb.JOIN) {
      preflight.requireFitForPeers();
    } else if (options.directory() != NodeOptions.Directory.IGNORE) {
      new StartCheck(context).claimExtract();
    }
    Optional<Plan> plan = findPlan();
    while (plan.isEmpty() && options.verb() == NodeOptions.Verb.JOIN) {
      Optional<RecoveryOutcome> joined = new JoinCommand(context).tryJoin();
      if (joined.isPresent()) {
        return joined.get();
      }
      context
          .waiter()
          .pause(
              Code.NO_QUORUM,
              Advice.of(
                      "for a cluster to join, or for its founder to be restored; if the quorum is lost and no machine is a founder, run instead: ")
                  .run("fireweed node recover"));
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
      String history = plans.require(id.get()).definition().history();
      if (!known.contains(id.get())
          && (options.access() == NodeOptions.Access.SHARED
              || context.backups().catalog().folders().stream()
                  .noneMatch(folder -> folder.id().equals(history)))) {
        throw new RefusedException(
            Code.PLAN_NOT_OPEN,
            options.plan().orElseThrow()
                + " is not a plan of the repository "
                + context.backups().repository().store().location()
                + Finding.UNTOUCHED,
            Advice.of("see its plans with: ").run("fireweed recover status REPO"));
      }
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
        .filter(
            plan ->
                noted.equals(Optional.of(plan.id()))
                    && plan.state(context.now()) == Plan.State.FINISHED
                    && Duration.between(plan.definition().time(), context.now())
                            .abs()
                            .compareTo(GracePeriods.SETTLED)
                        < 0)
        .findFirst();
  }

  private Plan open() throws IOException {
    if (options.access() == NodeOptions.Access.COPY) {
      throw new RefusedException(
          Code.PLAN_NOT_OPEN,
          context.backups().repository().store().location()
              + " has no open recovery plan, and none can be opened in a copy of the repository",
          Advice.of("name its file with --plan; if the cluster runs again: ")
              .run("fireweed node join --from DIR"));
    }
    Optional<String> founder =
        options.verb() == NodeOptions.Verb.RESTORE
            ? machine.member().founder().or(() -> Optional.of(machine.name()))
            : Optional.empty();
    requireRole(founder);
    PlanDefinition definition;
    try {
      try (ClientProbe probe = context.probeClients(List.of(), ClientProbe.Wait.FOR_ALL)) {
        new OldQuorum(context, probe, new ServingCluster(context)).requireNotAlive(List.of());
      }
      definition =
          new OpenPhase(context.backups(), plans)
              .draft(
                  new Moment.Latest(), options.history(), Optional.empty(), founder, context.now())
              .definition();
      requireWorthOpening(definition);
      new CloneBackups(context).requireNone();
      // Installing etcd's package may have started an empty member once.
      boolean isUnused =
          context.directories().findRoster().filter(roster -> roster.revision() <= 1).isPresent();
      new SuccessorSearch(context)
          .requireNone(
              context
                  .directories()
                  .findWholeIdentity()
                  .map(WalMetadata::clusterId)
                  .filter(_ -> !isUnused),
              definition,
              context);
    } catch (RefusedException refusal) {
      // Faster machines may have begun meanwhile.
      plans.refresh();
      return plans.findOpen(context.now()).orElseThrow(() -> refusal);
    }
    return new OpeningTurn(plans, definition, machine.name(), machine.id())
        .open(context.waiter()::sleep);
  }

  private void requireRole(Optional<String> founder) {
    if (options.verb() == NodeOptions.Verb.RESTORE
        && !founder.equals(Optional.of(machine.name()))) {
      throw new RefusedException(
          Code.WRONG_MEMBERS,
          "only the founder may run node restore, but "
              + founder
                  .map(name -> "this is " + machine.name() + " and the founder is " + name)
                  .orElse("the open plan starts all members together"),
          Advice.of("run here: ")
              .run("fireweed node join")
              .and(". For another founder, set member.founder, and end any open plan: ")
              .run("fireweed recover cancel REPO"));
    }
  }

  /// Makes the checks of later phases early, so that a refused command leaves no plan behind.
  private void requireWorthOpening(PlanDefinition first) throws IOException {
    PossibleMembers possibleMembers = new PossibleMembers(context, first);
    PossibleMembers.PlanView drafted = new PossibleMembers.PlanView(first, first);
    try (ClientProbe probe = possibleMembers.probe(drafted)) {
      PlanDefinition definition =
          possibleMembers
              .findRoster(drafted, probe)
              .map(roster -> first.withVoters(roster.voters()))
              .orElse(first);
      PossibleMembers.PlanView view = new PossibleMembers.PlanView(first, definition);
      if (!possibleMembers.mayBeNew(definition, possibleMembers.silent(view, probe))) {
        ReportPhase.requireNameInPlan(context, view);
      }
      options.decisions().requireFit(definition, first.names());
      requireFitForPeers(definition);
      new OldQuorum(context, probe, new ServingCluster(context))
          .requireNotAlive(definition.oldVoters());
      new MovedMember(context).requireHere(definition);
    }
  }

  private void requireFitForPeers(PlanDefinition definition) throws IOException {
    if (definition.members().size() > 1 && definition.findMember(machine.name()).isPresent()) {
      MachinePreflight.of(context).requireFitForPeers();
    }
  }

  private void requireHistory(PlanDefinition definition) throws IOException {
    if (options.history().isPresent()
        && definition.at().isEmpty()
        && new ClusterGenerations(context.backups().catalog())
            .choose(new Moment.Latest(), options.history()).folders().stream()
                .noneMatch(folder -> folder.id().equals(definition.history()))) {
      throw new RefusedException(
          Code.PLAN_ALREADY_DECIDED,
          "cannot use --history %s: the open plan %s restores history %s"
              .formatted(options.history().orElseThrow(), definition.id(), definition.history()),
          Advice.of("run the command without it; if the plan is wrong: ")
              .run("fireweed recover cancel REPO")
              .and(", then this command on each machine"));
    }
  }

  /// A member that moves to this machine needs certificates for its address.
  private void requireCertificates(PlanDefinition definition) throws IOException {
    Optional<String> old = definition.findVoter(machine.name()).flatMap(NodeRecovery::findHost);
    Optional<String> fresh =
        definition
            .findMember(machine.name())
            .filter(context.network()::isLocal)
            .flatMap(NodeRecovery::findHost);
    if (machine.findKubeadm().isPresent()
        && old.isPresent()
        && fresh.isPresent()
        && !old.equals(fresh)) {
      new Certificates(machine.findKubeadm().get()).requireFor(old.get(), fresh.get());
    }
  }

  private static Optional<String> findHost(Peer peer) {
    return Address.all(peer.peerUrls()).stream().map(Address::host).findFirst();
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
    requireRole(plan.definition().founder());

    requireHistory(plan.definition());
    new ForgottenPlan(context, plan).requireNone();
    requireCertificates(plan.definition());
    requireFitForPeers(plan.definition());
    Keys keys = context.backups().repository().keys();
    if (keys.hasLinkKey() && !keys.hasRecipient()) {
      throw new RefusedException(NO_RECIPIENTS);
    }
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
            (code, what) -> {
              context.waiter().pause(code, handshakes.explain(code, what));
              context.refresh(plan);
            })
        .followPlan(plan, role.name());
  }
}
