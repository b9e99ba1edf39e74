package io.fireweed.cli.fireweed.agent;

import io.fireweed.agent.request.AgentCalls;
import io.fireweed.agent.status.CopyFacts;
import io.fireweed.agent.status.Coverage;
import io.fireweed.agent.status.RepositoryFacts;
import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.settings.Settings;
import io.fireweed.archive.store.Persistence;
import io.fireweed.cli.command.ArgumentCount;
import io.fireweed.cli.command.Command;
import io.fireweed.cli.command.Dialect;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Failures;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.fireweed.flags.Configuration;
import io.fireweed.cli.fireweed.flags.MachineFlag;
import io.fireweed.cli.fireweed.flags.RepositoryFlags;
import io.fireweed.cli.fireweed.hint.Hints;
import io.fireweed.cli.fireweed.output.WriteOut;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.Fault;
import io.fireweed.host.Errand;
import io.fireweed.recovery.backup.MachineBackup;
import io.fireweed.restore.plan.PendingRewind;
import io.fireweed.restore.plan.Plans;
import io.fireweed.restore.repository.OpenRepository;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// `fireweed status [REPO]`.
public final class StatusVerb {
  private static final String DETAILS =
      """
      Says in a few lines for each cluster whether it is covered: the newest stored and the newest
      proven revision, the last base and the last drill, and then each alarm. Without REPO it asks
      the agent of this machine; if none runs, and with REPO, it reads the repository, and needs no
      key for that. It also warns of etcd's NOSPACE and CORRUPT alarms, of a db that has reached 80 %
      of its quota or will be full within 30 days, of blocked maintenance, and of an open recovery
      plan that goes back in time. These warnings do not change the exit code.

      Exit codes: 0 no alarm; 3 an alarm; 5 no backups in REPO; 6 the store did not answer.
      """;
  private static final Duration PLANS_LIMIT = Duration.ofSeconds(5);

  private StatusVerb() {}

  public static Command command() {
    return new Command(
        "status",
        "[REPO]",
        "Shows whether the backups are up to date, and any alarms",
        DETAILS,
        RepositoryFlags.flags(MachineFlag.flag()),
        new Command.Body.Leaf(new ArgumentCount.Between(0, 1), StatusVerb::run));
  }

  private static ExitCode run(Invocation call) throws IOException {
    StatusPrinter printer =
        new StatusPrinter(call.terminal().out(), WriteOut.of(call), call.clock());
    return call.arguments().isEmpty()
        ? ofConfiguration(call, printer)
        : ofRepository(call, printer);
  }

  private static ExitCode ofRepository(Invocation call, StatusPrinter printer) throws IOException {
    ExitCode worst = ExitCode.DONE;
    try (OpenRepository access = RepositoryFlags.open(call)) {
      Catalog all = access.recentCatalog();
      for (String cluster : all.clusters()) {
        Coverage coverage =
            CopyFacts.read(access.repository().store())
                .over(
                    RepositoryFacts.of(all.ofCluster(Optional.of(cluster)), cluster, call.now()),
                    call.now());
        printer.print(
            coverage,
            rewinds(call, access, coverage),
            StatusPrinter.Source.REPOSITORY,
            hint -> Hints.filled(call, hint));
        worst = coverage.alarms().isEmpty() ? worst : ExitCode.DAMAGED;
      }
    }
    return worst;
  }

  private static ExitCode ofConfiguration(Invocation call, StatusPrinter printer)
      throws IOException {
    Settings settings = Configuration.read(call);
    String machine = MachineFlag.id(call, settings);
    ExitCode worst = ExitCode.DONE;
    for (Settings.Cluster cluster : RepositoryFlags.clusters(call, settings)) {
      for (String location : settings.repositories()) {
        ExitCode code;
        try (OpenRepository access =
            RepositoryFlags.open(
                call, Optional.of(location), Optional.of(settings), Persistence.NONE)) {
          Optional<Coverage> told =
              new AgentCalls(
                      new MachineBackup(settings, cluster, machine, Map.of(), _ -> {}), location)
                  .findCoverage(access.repository());
          Coverage coverage =
              told.isPresent()
                  ? told.get()
                  : CopyFacts.read(access.repository().store(), settings)
                      .over(
                          RepositoryFacts.read(access.repository(), cluster.name(), call.now()),
                          call.now());
          printer.print(
              coverage,
              rewinds(call, access, coverage),
              told.isPresent() ? StatusPrinter.Source.AGENT : StatusPrinter.Source.REPOSITORY,
              hint -> Hints.about(settings, cluster.name(), location, call, hint));
          code = coverage.alarms().isEmpty() ? ExitCode.DONE : ExitCode.DAMAGED;
        } catch (Fault | IOException failure) {
          // The others are told all the same.
          code = Failures.tell(failure, Dialect.FIREWEED, Hints.about(cluster.name(), call));
        }
        worst = worst == ExitCode.DONE ? code : worst;
      }
    }
    return worst;
  }

  /// The agent can answer without the store, so unreadable plans must not hide or hold up its
  /// answer. A store that the agent cannot reach is not asked.
  private static List<PendingRewind> rewinds(
      Invocation call, OpenRepository access, Coverage coverage) {
    if (coverage.alarms().stream().anyMatch(one -> one.code() == Code.STORAGE_UNREACHABLE)) {
      return List.of();
    }
    try {
      return new Errand<>(
              "plans-read",
              PLANS_LIMIT,
              () ->
                  PendingRewind.all(new Plans(access.repository(), coverage.cluster()), call.now()))
          .await();
    } catch (Fault | IOException unread) {
      call.terminal()
          .err()
          .println(
              "warning: "
                  + Code.CHECK_SKIPPED.tag(
                      "cannot look for an open recovery plan: " + FailureText.of(unread)));
      return List.of();
    }
  }
}
