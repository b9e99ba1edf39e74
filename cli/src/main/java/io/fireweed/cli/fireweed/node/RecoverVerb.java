package io.fireweed.cli.fireweed.node;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.cli.command.ArgumentCount;
import io.fireweed.cli.command.Command;
import io.fireweed.cli.command.CommandFailure;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Flag;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.command.ProgressLine;
import io.fireweed.cli.fireweed.flags.BackFlags;
import io.fireweed.cli.fireweed.flags.Configuration;
import io.fireweed.cli.fireweed.flags.DryRunFlag;
import io.fireweed.cli.fireweed.flags.PointFlags;
import io.fireweed.cli.fireweed.flags.RepositoryFlags;
import io.fireweed.cli.fireweed.output.RemarkPrinter;
import io.fireweed.cli.fireweed.output.StoredText;
import io.fireweed.cli.fireweed.output.WriteOut;
import io.fireweed.cli.fireweed.restore.AlternateRepository;
import io.fireweed.cli.fireweed.restore.RestoreVerb;
import io.fireweed.client.ClientOptions;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.peers.PeerUrl;
import io.fireweed.recovery.context.OperatorDecisions;
import io.fireweed.recovery.node.AbandonCommand;
import io.fireweed.recovery.node.PlanCommand;
import io.fireweed.recovery.saved.Backups;
import io.fireweed.recovery.saved.OtherRepository;
import io.fireweed.recovery.settings.MissingMembers;
import io.fireweed.restore.cluster.MembersFile;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.Plans;
import io.fireweed.restore.plan.Step;
import io.fireweed.restore.point.BackOptions;
import io.fireweed.restore.repository.OpenRepository;
import io.fireweed.restore.salvage.UncommittedTail;
import io.fireweed.settings.Settings;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// `fireweed recover [status|cancel|stay-smaller] REPO`: writes and shows plans, and touches no
/// machine.
public final class RecoverVerb {
  private static final String ID = "id";
  private static final String DETAILS =
      """
      Writes a recovery plan for other members or addresses (--members, as for restore), for another
      point (--at rev:N, proven or a time), or with a founder. Then run fireweed node recover on each
      machine. For the same members and the newest point, that command alone is enough.

      An earlier point loses its stale locks, and needs --users if users or roles have changed since.
      With only --lost, --without or --uncommitted, it adds that decision to the open plan.

        fireweed recover status REPO          shows every machine of the newest plan
        fireweed recover cancel REPO          ends the open plan; members that run are not stopped
        fireweed recover stay-smaller REPO    no longer expects the members that were left out

      A plan ends when all its members are in, or after 24 hours. Once its cluster may have run,
      the old members stay guarded, until cancel --lost names every member that the plan has made,
      and none of those is seen to run.

      Exit codes: 0 done; 3 the backups are damaged, or the plan was written although its point
      could not be compared with the newest backup; 4 a plan is open, histories contradict each other,
      or --users or --drop-stale-locks is needed; 5 no backups, or no plan.
      """;

  private RecoverVerb() {}

  public static Command command() {
    Stream<Flag> own =
        Stream.of(
            Flag.strings(
                "members",
                "",
                "members.yaml, or `name=url,...` (default those that the backup saw)"),
            Flag.string(
                "at",
                "latest",
                "the `point`; any other than latest leaves out what surviving disks hold"),
            Flag.string("founder", "", "the `name` of the member that starts alone"),
            BackFlags.locksFlag(),
            BackFlags.usersFlag(),
            DryRunFlag.flag(),
            Flag.string(ID, "", "the `plan` to show or to cancel"));
    return new Command(
        "recover",
        "[status|cancel|stay-smaller] REPO",
        "Plans a recovery to other machines or an earlier time; shows or cancels a plan",
        DETAILS,
        PointFlags.flags(Stream.concat(own, decisionFlags()).toArray(Flag[]::new)),
        new Command.Body.Leaf(new ArgumentCount.Between(0, 2), RecoverVerb::run));
  }

  static Stream<Flag> decisionFlags() {
    return Stream.of(
        Flag.strings(
            "lost", "", "`names` or addresses of old members that do not run, and never will"),
        Flag.strings(
            "without",
            "",
            "`names` of machines that the plan does not wait for; they can join later"),
        Flag.string(
            "uncommitted",
            "keep",
            "writes that may or may not have been acknowledged: `keep|drop`"),
        Flag.onOff(
            "allow-open-cluster",
            "start without authentication if it was enabled after the last full snapshot, and no disk has the users"));
  }

  static OperatorDecisions decisions(Invocation call) {
    return new OperatorDecisions(
        call.list("lost"),
        call.list("without"),
        call.choice("uncommitted", List.of(UncommittedTail.KEEP, UncommittedTail.DROP)),
        call.isOn("allow-open-cluster")
            ? OperatorDecisions.OpenCluster.ALLOWED
            : OperatorDecisions.OpenCluster.REFUSED);
  }

  private static ExitCode run(Invocation call) throws IOException {
    return switch (call.arguments().stream().findFirst().orElse("")) {
      case "status" -> status(call.without(1), call.text(ID));
      case "cancel" -> cancel(call.without(1));
      case "stay-smaller" -> staySmaller(call.without(1));
      default -> write(call);
    };
  }

  private static Plans plans(OpenRepository access, Catalog catalog) throws IOException {
    String cluster = catalog.ofCluster(access.cluster()).clusters().getFirst();
    if (cluster.isEmpty() || cluster.contains("/")) {
      throw new RefusedException(
          Code.BACKUPS_NOT_FOUND,
          access.repository().store().location()
              + " is not the top of a repository, but a folder in it or above it",
          "name it as the machines' configuration does");
    }
    return new Plans(catalog.repository(), cluster);
  }

  /// @param id a plan's id; empty for the newest plan, or for all plans that were opened at the
  ///   same time
  static ExitCode status(Invocation call, String id) throws IOException {
    PlanPrinter printer = new PlanPrinter(call.terminal().out(), WriteOut.of(call), call.clock());
    try (OpenRepository access = RepositoryFlags.open(call)) {
      for (Plan plan : newest(plans(access, access.recentCatalog()), id)) {
        printer.print(plan);
      }
    }
    return ExitCode.DONE;
  }

  private static List<Plan> newest(Plans plans, String id) {
    if (plans.all().isEmpty()) {
      throw new NotFoundException(
          Code.PLAN_NOT_OPEN,
          "the cluster " + plans.cluster() + " has no recovery plan",
          Advice.of("to begin a recovery, on each machine: ").runAnywhere("fireweed node recover"));
    }
    return id.isEmpty()
        ? plans.all().stream()
            .filter(plan -> plan.definition().number() == plans.nextNumber() - 1)
            .toList()
        : List.of(plans.require(id));
  }

  private static ExitCode cancel(Invocation call) throws IOException {
    PlanPrinter printer = new PlanPrinter(call.terminal().out(), WriteOut.of(call), call.clock());
    try (OpenRepository access = RepositoryFlags.open(call)) {
      Catalog catalog = sealable(access);
      Plans plans = plans(access, catalog);
      for (Plan plan : newest(plans, call.text(ID))) {
        if (call.isGiven("lost")) {
          new AbandonCommand(plan, catalog, findClient(call, plans.cluster()))
              .carryOut(call.list("lost"), call.now());
        } else if (call.isGiven(ID) || plan.state(call.now()) == Plan.State.OPEN) {
          plan.note(Step.CANCELLED, "");
        } else {
          call.terminal().err().println("note: no plan is open, so nothing was cancelled");
        }
        printer.print(plan);
      }
    }
    return ExitCode.DONE;
  }

  private static ExitCode staySmaller(Invocation call) throws IOException {
    PlanPrinter printer = new PlanPrinter(call.terminal().out(), WriteOut.of(call), call.clock());
    try (OpenRepository access = RepositoryFlags.open(call)) {
      printer.print(MissingMembers.settle(plans(access, sealable(access)), call.now()));
      RemarkPrinter.note(
          call,
          "the members that the recovery has left out are no longer expected; their alarm ends with the next backup, unless cluster.endpoints still lists them");
    }
    return ExitCode.DONE;
  }

  private static Optional<Settings> findSettings(Invocation call) throws IOException {
    return RepositoryFlags.findSettings(call, call.arguments().stream().findFirst());
  }

  private static Optional<ClientOptions> findClient(Invocation call, String cluster)
      throws IOException {
    return findSettings(call).stream()
        .flatMap(settings -> settings.clusters().stream())
        .filter(one -> one.name().equals(cluster))
        .map(Settings.Cluster::client)
        .findFirst();
  }

  /// Refuses if the steps could not be sealed, because in an encrypted repository the machines
  /// would reject an unsealed step.
  private static Catalog sealable(OpenRepository access) throws IOException {
    return access.recentCatalogOfOne().requireSealable();
  }

  private static ExitCode write(Invocation call) throws IOException {
    if (call.arguments().size() > 1) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "only status, cancel or stay-smaller may come before REPO, not "
              + call.arguments().getFirst());
    }
    PlanPrinter printer = new PlanPrinter(call.terminal().out(), WriteOut.of(call), call.clock());
    OperatorDecisions decisions = decisions(call);
    try (OpenRepository access = RepositoryFlags.open(call)) {
      Catalog catalog = sealable(access);
      Plans plans = plans(access, catalog);
      PlanCommand command =
          new PlanCommand(
              plans,
              findClient(call, plans.cluster()),
              findSettings(call).flatMap(Settings::member).map(Settings.Member::name),
              warning -> call.terminal().err().println(shown(warning).asWarning()),
              call.clock());
      boolean hasOnlyDecisions =
          !decisions.isEmpty()
              && Stream.of(
                      "members",
                      "at",
                      "founder",
                      "history",
                      BackFlags.LOCKS,
                      BackFlags.USERS,
                      DryRunFlag.NAME)
                  .noneMatch(call::isGiven);
      if (hasOnlyDecisions) {
        printer.print(command.decide(decisions));
        return ExitCode.DONE;
      }
      PlanCommand.Drafted drafted = draft(call, catalog, command, request(call, decisions));
      PlanPrinter withJobs = printer.naming(drafted.back().jobs());
      if (DryRunFlag.isOn(call)) {
        withJobs.print(drafted.draft());
      } else {
        withJobs.print(command.write(drafted));
      }
      return drafted.back().losses().isEmpty() ? ExitCode.DONE : ExitCode.DAMAGED;
    }
  }

  private static Finding shown(Finding warning) {
    return new Finding(warning.code(), StoredText.shown(warning.statement()), warning.hint());
  }

  private static PlanCommand.Drafted draft(
      Invocation call, Catalog recent, PlanCommand command, PlanCommand.Request request)
      throws IOException {
    String cluster = command.plans().cluster();
    Catalog catalog = recent.reaching(request.moment());
    try (OtherRepository other =
            AlternateRepository.beside(call, call.arguments().stream().findFirst(), cluster);
        Scratch scratch = PointFlags.folders(call).newScratch();
        ProgressLine progress = new ProgressLine(call.terminal(), System::nanoTime)) {
      Backups backups = new Backups(catalog, cluster, scratch, progress, other, Optional.empty());
      return command.draft(backups, request, new RemarkPrinter(call.terminal()));
    }
  }

  private static PlanCommand.Request request(Invocation call, OperatorDecisions decisions)
      throws IOException {
    BackOptions options = BackFlags.options(call);
    String at = call.text("at");
    String word = at.substring(at.lastIndexOf('@') + 1);
    Moment moment =
        Moment.parse(word, call.now())
            .orElseThrow(() ->
                new CommandFailure(
                    ExitCode.USAGE,
                    "--at must be latest, proven, rev:N, pin:NAME or a time, not "
                        + at
                        + Moment.findMistake(word).map("; "::concat).orElse("")));
    if (moment instanceof Moment.AtTime(Instant time)) {
      call.terminal().err().println("note: --at is read as " + time);
    }
    if (moment instanceof Moment.Latest) {
      BackFlags.refuseLocks(call, "an earlier point in --at");
    }
    return new PlanCommand.Request(
        moment,
        call.findText("history"),
        call.isGiven("members") ? Optional.of(members(call)) : Optional.empty(),
        call.findText("founder"),
        options,
        decisions,
        DryRunFlag.isOn(call));
  }

  private static List<Peer> members(Invocation call) throws IOException {
    try {
      MembersFile file = RestoreVerb.listedMembers(call);
      if (file.token().isPresent()
          || file.members().stream()
              .anyMatch(member -> member.dir().isPresent() || member.walDir().isPresent())) {
        RemarkPrinter.note(
            call,
            "the token is the plan's id, and directories are those of each machine's configuration");
      }
      return file.members().stream()
          .map(member ->
              new Peer(
                  member.name(),
                  0,
                  member.peerUrls().stream().map(PeerUrl::text).toList(),
                  List.of()))
          .toList();
    } catch (RefusedException mistake) {
      throw Configuration.usage(mistake);
    }
  }
}
