package io.fireweed.cli.fireweed.node;

import io.fireweed.agent.request.AgentCalls;
import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.archive.standby.FromStandby;
import io.fireweed.archive.standby.StandbyFolder;
import io.fireweed.cli.command.ArgumentCount;
import io.fireweed.cli.command.Command;
import io.fireweed.cli.command.CommandFailure;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Failures;
import io.fireweed.cli.command.Flag;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.command.ProgressLine;
import io.fireweed.cli.fireweed.flags.Configuration;
import io.fireweed.cli.fireweed.flags.KeysFlag;
import io.fireweed.cli.fireweed.flags.MachineFlag;
import io.fireweed.cli.fireweed.flags.PointFlags;
import io.fireweed.cli.fireweed.flags.RepositoryFlags;
import io.fireweed.cli.fireweed.output.RemarkPrinter;
import io.fireweed.cli.fireweed.output.StoredText;
import io.fireweed.cli.fireweed.output.WriteOut;
import io.fireweed.cli.fireweed.restore.AlternateRepository;
import io.fireweed.cli.print.FindingJson;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.peers.PeerUrl;
import io.fireweed.format.text.Json;
import io.fireweed.recovery.backup.ThisMachine;
import io.fireweed.recovery.check.GapComparison;
import io.fireweed.recovery.check.WaitGoal;
import io.fireweed.recovery.context.ClientNotes;
import io.fireweed.recovery.context.NodeOptions;
import io.fireweed.recovery.kubeadm.KubeadmSettings;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.recovery.machine.Waiter;
import io.fireweed.recovery.node.MemberWait;
import io.fireweed.recovery.node.NodeRecovery;
import io.fireweed.recovery.node.RecoveryOutcome;
import io.fireweed.recovery.pod.CommandTurn;
import io.fireweed.recovery.probe.HashAgreement;
import io.fireweed.recovery.probe.SocketNetwork;
import io.fireweed.recovery.safety.OpeningChecks;
import io.fireweed.recovery.saved.Backups;
import io.fireweed.recovery.saved.OtherRepository;
import io.fireweed.restore.plan.Plans;
import io.fireweed.restore.repository.OpenRepository;
import io.fireweed.settings.Settings;
import io.fireweed.store.Persistence;
import java.io.Closeable;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// `fireweed node recover|restore|join|wait`: this machine's part in a recovery.
public final class NodeVerbs {
  private static final String TIMEOUT = "timeout";
  private static final String OTHER_HISTORY = "accept-other-history";
  private static final String SHARED =
      """

      The part member: of the configuration says which member this is, where its directories are, and
      how it is stopped and started. The old directory is kept under another name. After an
      interruption, run the same command again.
      With clients: or kubeadm:, the clients are stopped first, and started when all members are in
      and equal. A kubeadm machine that has lost everything needs only --identity with the recovery
      kit: it gets its certificates, manifests and configuration from the repository.

      Exit codes: 0 the member is in and has caught up; 3 it is, but writes are known to be missing,
      members differ, or a problem such as a full db keeps clients from working; 4 a quorum may
      live, room is lacking, or the plan is finished, expired or foreign; 6 --timeout is over, or
      the member did not start.
      """;
  private static final String RECOVER =
      """
      Brings back a cluster whose quorum is lost for good. Run it on each machine, in any order, at
      once or hours apart. The first writes a plan into the repository. Nothing is stopped while a
      quorum may live: a silent member counts as alive until its machine reports, or --lost names it.
      Each disk adds what it has beyond the backups; when all have reported, or are left out with
      --without, each machine builds its member and starts it.
      """;
  private static final String RESTORE =
      """
      As fireweed node recover, but this member starts alone, and the others come by fireweed node
      join. If member.founder is set, only that member may run it. Members that --lost names are not
      waited for.
      """;
  private static final String JOIN =
      """
      Makes this machine a member of the cluster that runs, or that a founder is restoring: a learner,
      promoted when it has caught up. A former member of this name is removed first. During a plan the
      data comes from the repository, else from the leader. The flags of etcd need no change.
      A new machine may have another address than the one that it replaces. Name that address with
      --peer-urls, unless it is in etcd's unit or in member.start, or kubeadm is used.
      With --directory ignore, a stopped member whose directory is damaged is replaced too.
      A cluster that the backups do not continue is refused.
      """;
  private static final String WAIT =
      """
      Returns when this machine's member votes and has caught up; with --all, when every member of
      the cluster and of its plan does, and their HashKV is equal. Run it before whatever lets clients in.
      A cluster that the backups do not continue does not count.

      Exit codes: 0 they are in; 3 members differ; 6 --timeout is over.
      """;

  private NodeVerbs() {}

  public static Command command() {
    return Command.group(
        "node",
        "Recovers, joins, stops or starts this machine's member",
        List.of(
            verb(
                "recover",
                "Recovers the cluster together with the other machines",
                RECOVER,
                NodeOptions.Verb.RECOVER),
            verb(
                "restore",
                "Recovers the cluster with this member alone, for the others to join",
                RESTORE,
                NodeOptions.Verb.RESTORE),
            verb("join", "Joins the cluster as a new member", JOIN, NodeOptions.Verb.JOIN),
            new Command(
                "wait",
                "[--all]",
                "Waits until members have joined and their data is equal",
                WAIT,
                PointFlags.flags(
                    Flag.onOff("all", "wait for every member"),
                    otherHistoryFlag(),
                    timeoutFlag(),
                    MachineFlag.flag()),
                new Command.Body.Leaf(ArgumentCount.exactly(0), NodeVerbs::await)),
            new Command(
                "status",
                "",
                "Shows each machine's progress in the latest recovery",
                "As fireweed recover status, for the configured repository.\n",
                RepositoryFlags.flags(),
                new Command.Body.Leaf(
                    ArgumentCount.exactly(0), call -> RecoverVerb.status(call, ""))),
            StartStopVerbs.stopCommand(),
            StartStopVerbs.startCommand(),
            GuardVerb.command(),
            NodeRunVerb.command()));
  }

  private static Command verb(String name, String summary, String details, NodeOptions.Verb role) {
    Stream<Flag> own =
        Stream.of(
            Flag.string("plan", "", "the `id` of a plan, or its file"),
            Flag.string(
                "from",
                "",
                "a `directory` with a copy of the repository, where the store is out of reach"),
            Flag.string(
                "directory",
                "ask",
                "what to do with a data directory that cannot be compared with the backups: `ask|use|ignore`"),
            Flag.strings(
                "peer-urls",
                "",
                "this machine's peer `URLs`, if they are new, or unknown to the cluster and the plan"),
            KeysFlag.flag(),
            timeoutFlag(),
            MachineFlag.flag());
    return new Command(
        name,
        "[-c FILE]",
        summary,
        details + SHARED,
        PointFlags.flags(
            Stream.of(
                    RecoverVerb.decisionFlags(),
                    own,
                    Stream.of(otherHistoryFlag()).filter(_ -> role == NodeOptions.Verb.JOIN))
                .flatMap(flags -> flags)
                .toArray(Flag[]::new)),
        new Command.Body.Leaf(ArgumentCount.exactly(0), call -> run(call, role)));
  }

  static Flag otherHistoryFlag() {
    return Flag.onOff(
        OTHER_HISTORY,
        "accept a cluster that does not match the backups, such as one that started empty");
  }

  static NodeOptions.ClusterChoice clusterChoice(Invocation call) {
    return call.isOn(OTHER_HISTORY)
        ? NodeOptions.ClusterChoice.ANY
        : NodeOptions.ClusterChoice.OF_THE_BACKUPS;
  }

  static Flag timeoutFlag() {
    return Flag.span(TIMEOUT, "24h", "how long to wait for other machines");
  }

  public static Machine machine(Invocation call, Settings settings) throws IOException {
    Settings.Cluster cluster = RepositoryFlags.clusterOfMember(call, settings);
    return new Machine(
        MachineFlag.id(call, settings),
        KeysFlag.applyTo(call, cluster),
        KubeadmSettings.requireManifest(settings)
            .member()
            .orElseThrow(() -> incomplete(call, settings)),
        ThisMachine.workDir(settings),
        call.terminal().environment(),
        settings.agent().standby());
  }

  /// {@return this machine, if its member can be stopped and started}
  static Machine controlledMachine(Invocation call) throws IOException {
    Settings settings = Configuration.read(call);
    Machine machine = machine(call, settings);
    Settings.Member member = machine.member();
    if (member.kubeadm().isEmpty()
        && !machine.isPod()
        && (member.start().isEmpty() || member.stop().isEmpty())) {
      throw incomplete(call, settings);
    }
    return machine;
  }

  private static CommandFailure incomplete(Invocation call, Settings settings) {
    return new CommandFailure(
        ExitCode.USAGE,
        Advice.of(
                call.text(Configuration.FLAG)
                    + ": this command needs the section member: with name, data-dir, start and stop")
            .and(
                settings.member().isEmpty() && settings.memberDir().isPresent()
                    ? Advice.of(
                            ". A data directory alone serves only maintenance\nhint: if another program starts etcd, restore with its command, from a snapshot: ")
                        .run("fireweed extract REPO@latest --output snapshot.db")
                        .and("\n      To check the backups, run: ")
                        .run("fireweed status -c FILE")
                    : Advice.NONE));
  }

  static Waiter waiter(Invocation call) {
    return new Waiter(call.duration(TIMEOUT), call.terminal().err()::println);
  }

  /// {@return the waiter for a command that takes the [CommandTurn]}
  static Waiter waiter(Invocation call, Machine machine) {
    return new CommandTurn(machine).waiter(call.duration(TIMEOUT), call.terminal().err()::println);
  }

  private static ExitCode run(Invocation call, NodeOptions.Verb role) throws IOException {
    WriteOut format = WriteOut.of(call);
    KubeadmFileRestore.ifNeeded(call, role, call.findText("from"));
    NewerKit.follow(call);
    Machine machine = controlledMachine(call);
    return NextSteps.advising(call, machine, () -> run(call, machine, role, format));
  }

  private static ExitCode run(
      Invocation call, Machine machine, NodeOptions.Verb role, WriteOut format) throws IOException {
    Waiter waiter = waiter(call, machine);
    try (Closeable _ = new CommandTurn(machine).takeForOperator()) {
      if (machine.isPod() && role == NodeOptions.Verb.RECOVER) {
        waiter.say(
            Advice.of(
                    "note: once a plan is open, the pods follow it even if you interrupt this command. To end it: ")
                .run("fireweed recover cancel REPO"));
      }
      RecoveryOutcome outcome = withRecovery(call, machine, role, waiter, NodeRecovery::carryOut);
      print(machine, outcome, format, call.terminal().out());
      return outcome.findCode().isPresent() ? ExitCode.DAMAGED : ExitCode.DONE;
    }
  }

  /// What is done while the repositories are open.
  interface RecoveryWork<T> {
    T with(NodeRecovery recovery) throws IOException;
  }

  static <T> T withRecovery(
      Invocation call, Machine machine, NodeOptions.Verb role, Waiter waiter, RecoveryWork<T> work)
      throws IOException {
    Optional<String> copy = call.findText("from");
    Settings settings = Configuration.read(call);
    NodeOptions options =
        new NodeOptions(
            role,
            call.findText("plan"),
            call.findText("history"),
            RecoverVerb.decisions(call),
            call.choice("directory", List.of(NodeOptions.Directory.values())),
            peerUrls(call, machine),
            copy.isPresent() ? NodeOptions.Access.COPY : NodeOptions.Access.SHARED,
            role == NodeOptions.Verb.JOIN
                ? clusterChoice(call)
                : NodeOptions.ClusterChoice.OF_THE_BACKUPS);
    try (OpenRepository access =
            RepositoryFlags.open(
                call,
                copy,
                Optional.of(settings),
                RepositoryFlags.patient(call, Persistence.Scope.DOWNLOADS));
        OtherRepository other =
            copy.isPresent() && role == NodeOptions.Verb.JOIN
                ? AlternateRepository.behindCopy(call, settings, access, machine.cluster().name())
                : AlternateRepository.of(call, settings, access, machine.cluster().name());
        Scratch scratch = PointFlags.folders(call).newScratch();
        ProgressLine progress = new ProgressLine(call.terminal(), System::nanoTime)) {
      if (role != NodeOptions.Verb.JOIN) {
        OpeningChecks.afterOpeningTheRepositories(other, call.now());
      }
      Optional<Backups.Standby> standby = Optional.empty();
      if (settings.agent().standby().isPresent()) {
        Path dir = settings.agent().standby().get();
        standby =
            Optional.of(
                new Backups.Standby(
                    new FromStandby(dir, waiter::say),
                    new StandbyFolder(dir, machine.cluster().name())
                        .lookUpPoint(access.repository().keys())
                        .orReport(waiter::warnSkipped)));
      }
      return work.with(
          new NodeRecovery(
              new LocalDisk(),
              machine,
              options,
              new Backups(
                  access.recentCatalog(),
                  machine.cluster().name(),
                  scratch,
                  progress,
                  other,
                  standby),
              waiter,
              call.clock()));
    }
  }

  /// Given peer URLs replace the check of this machine's address, so a pod's own URLs are used only
  /// if they resolve to this pod.
  private static List<String> peerUrls(Invocation call, Machine machine) {
    if (!call.isGiven("peer-urls")
        && machine.isPod()
        && new SocketNetwork().isLocal(machine.ownPod())) {
      return machine.ownPod().peerUrls();
    }
    return givenPeerUrls(call);
  }

  static List<String> givenPeerUrls(Invocation call) {
    return call.list("peer-urls").stream()
        .map(url -> PeerUrl.parseTyped(url, "--peer-urls").text())
        .toList();
  }

  private static void print(
      Machine machine, RecoveryOutcome outcome, WriteOut format, PrintStream out) {
    switch (format) {
      case TABLE -> {
        outcome.recoveryPoint().ifPresent(point -> PlanPrinter.print(point, out));
        outcome.missing().forEach(text -> out.println(Advice.of("missing   ").and(text)));
        outcome.kept().forEach(path -> out.println("kept      " + path));
        out.println(
            outcome
                .agreement()
                .map(agreement -> "in        " + line(agreement))
                .orElse(
                    "stopped   "
                        + machine.member().name()
                        + " is not a member of the new cluster; keep its etcd from starting"));
        if (outcome.clients().isPresent()) {
          print(machine, outcome.clients().get(), out);
        } else if (outcome.agreement().isPresent()) {
          printNextSteps(machine, out);
        }
        outcome.next().forEach(text -> out.println("next      " + text));
        outcome
            .problems()
            .forEach(problem -> out.println(Advice.of("problem   ").and(problem.printed())));
      }
      case JSON -> {
        Json json =
            new Json()
                .beginObject()
                .name("member")
                .value(machine.member().name())
                .name("plan")
                .value(outcome.plan().orElse(""));
        outcome.recoveryPoint().ifPresent(point -> PlanPrinter.describe(json, point));
        outcome.agreement().ifPresent(agreement -> describe(json, agreement));
        outcome
            .clients()
            .ifPresent(after ->
                json.name("clients")
                    .beginObject()
                    .name("lost")
                    .values(after.lost())
                    .name("warnings")
                    .values(after.warnings().stream().map(Advice::text).toList())
                    .name("next")
                    .values(after.next(AgentCalls.isKnownToRun(machine)))
                    .end());
        outcome.findCode().ifPresent(code -> FindingJson.addCode(json, code));
        json.name("problems").beginArray();
        outcome.problems().forEach(problem -> FindingJson.add(json, problem));
        json.end().name("next").values(outcome.next());
        out.println(
            json.name("missing")
                .values(outcome.missing().stream().map(Advice::text).toList())
                .name("kept")
                .values(outcome.kept().stream().map(Path::toString).toList())
                .end());
      }
    }
  }

  private static void printNextSteps(Machine machine, PrintStream out) {
    if (machine.isPod()) {
      out.println(
          "next      the pods become ready by themselves, once they have compared their members");
    } else {
      if (!AgentCalls.isKnownToRun(machine)) {
        out.println(
            "next      if this machine was reinstalled, start its backups: systemctl enable --now fireweed-agent");
      }
      out.println(Advice.of("next      before clients come in: ").run("fireweed node wait --all"));
    }
  }

  private static void print(Machine machine, ClientNotes after, PrintStream out) {
    out.println("clients   started");
    after.lost().forEach(text -> out.println("lost      " + StoredText.shown(text)));
    after.next(AgentCalls.isKnownToRun(machine)).forEach(text -> out.println("next      " + text));
  }

  /// {@return nothing if the store does not answer}
  static Optional<Plans> findPlans(Invocation call, OpenRepository access, Machine machine) {
    try {
      return Optional.of(new Plans(access.repository(), machine.cluster().name()));
    } catch (Fault | IOException unreachable) {
      RemarkPrinter.note(
          call, "going by the members and this directory alone: " + Failures.message(unreachable));
      return Optional.empty();
    }
  }

  static void print(HashAgreement agreement, WriteOut format, PrintStream out) {
    out.println(
        format == WriteOut.JSON
            ? describe(new Json().beginObject(), agreement).end().toString()
            : "in        " + line(agreement));
  }

  private static ExitCode await(Invocation call) throws IOException {
    WriteOut format = WriteOut.of(call);
    print(await(call, waiter(call)), format, call.terminal().out());
    return ExitCode.DONE;
  }

  static HashAgreement await(Invocation call, Waiter waiter) throws IOException {
    Settings settings = Configuration.read(call);
    Machine machine = machine(call, settings);
    try (OpenRepository access = RepositoryFlags.open(call);
        OtherRepository other =
            AlternateRepository.of(call, settings, access, machine.cluster().name());
        ProgressLine progress = new ProgressLine(call.terminal(), System::nanoTime)) {
      Optional<Plans> plans = findPlans(call, access, machine);
      return new MemberWait(
              machine,
              access.repository().keys(),
              new WaitGoal(
                  call.isOn("all") ? WaitGoal.Scope.ALL : WaitGoal.Scope.THIS_MEMBER,
                  clusterChoice(call),
                  call.findText("history")),
              waiter.restarted())
          .comparing(new GapComparison(PointFlags.folders(call), progress, waiter::warnSkipped))
          .await(plans, other, call.clock());
    }
  }

  private static String line(HashAgreement agreement) {
    return StoredText.shown(String.join(", ", agreement.names()))
        + " of cluster "
        + agreement.cluster()
        + ", with HashKV "
        + agreement.hash()
        + " at revision "
        + agreement.revision();
  }

  private static Json describe(Json json, HashAgreement agreement) {
    return json.name("cluster_id")
        .value(agreement.cluster().toString())
        .name("in")
        .values(agreement.names())
        .name("hash_kv")
        .value(agreement.hash())
        .name("hash_revision")
        .value(agreement.revision());
  }
}
