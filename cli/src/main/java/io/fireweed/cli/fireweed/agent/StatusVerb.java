package io.fireweed.cli.fireweed.agent;

import io.fireweed.agent.request.StatusReader;
import io.fireweed.agent.status.ClusterStatus;
import io.fireweed.agent.status.CopyFacts;
import io.fireweed.agent.status.Coverage;
import io.fireweed.agent.status.RepositoryFacts;
import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.object.Repository;
import io.fireweed.backup.job.BackupHints;
import io.fireweed.cli.command.ArgumentCount;
import io.fireweed.cli.command.Command;
import io.fireweed.cli.command.Dialect;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Failures;
import io.fireweed.cli.command.Flag;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.fireweed.flags.Configuration;
import io.fireweed.cli.fireweed.flags.MachineFlag;
import io.fireweed.cli.fireweed.flags.RepositoryFlags;
import io.fireweed.cli.fireweed.hint.Hints;
import io.fireweed.cli.fireweed.output.WriteOut;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.Fault;
import io.fireweed.host.Errand;
import io.fireweed.restore.plan.PendingRewind;
import io.fireweed.restore.plan.Plans;
import io.fireweed.restore.repository.OpenRepository;
import io.fireweed.settings.Settings;
import io.fireweed.store.Persistence;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// `fireweed status [REPO]`.
public final class StatusVerb {
  private static final String DETAILS =
      """
      Says in a few lines for each cluster whether it is covered: the newest stored and the newest
      confirmed revision, the reach, the last full snapshot ("base"), the last drill, and each alarm.
      It asks this machine's agent. Without one, or with REPO, it reads the repository, which needs
      no key.

      It also warns of etcd's NOSPACE and CORRUPT alarms, of a db that has reached 80 % of its quota
      or will be full within 30 days, of blocked maintenance, and of an open recovery plan that goes
      back in time. These warnings do not change the exit code.

      --summary prints one line for each cluster, the worst first. It does not look for open plans, and
      shows a store that does not answer as an alarm.

      Exit codes: 0 no alarm; 3 an alarm; 5 no backups in REPO; 6 the store did not answer.
      """;
  private static final String SUMMARY = "summary";
  private static final Duration PLANS_LIMIT = Duration.ofSeconds(5);

  private StatusVerb() {}

  public static Command command() {
    return new Command(
        "status",
        "[REPO]",
        "Shows whether the backups are up to date, and any alarms",
        DETAILS,
        RepositoryFlags.flags(
            Flag.onOff(SUMMARY, "one line for each cluster, the worst first"), MachineFlag.flag()),
        new Command.Body.Leaf(new ArgumentCount.Between(0, 1), StatusVerb::run));
  }

  private static ExitCode run(Invocation call) throws IOException {
    WriteOut _ = WriteOut.of(call);
    return call.arguments().isEmpty() ? ofConfiguration(call) : ofRepository(call);
  }

  private static ExitCode ofRepository(Invocation call) throws IOException {
    List<ClusterStatus> read = new ArrayList<>();
    List<Advice> hints;
    Function<Advice, String> advice = hint -> Hints.filled(call, hint);
    try (OpenRepository access = RepositoryFlags.open(call)) {
      Catalog all = access.recentCatalog();
      Instant now = call.now();
      CopyFacts copy = CopyFacts.read(access.repository().store());
      for (String cluster : all.clusters()) {
        Coverage coverage =
            copy.over(RepositoryFacts.of(all.ofCluster(Optional.of(cluster)), cluster, now), now);
        read.add(new ClusterStatus(coverage, ClusterStatus.Source.REPOSITORY, now));
        if (!call.isOn(SUMMARY)) {
          print(call, read.getLast(), rewinds(call, access.repository(), coverage), advice);
        }
      }
      hints = BackupHints.ifRemoved(all, behind(read));
    }
    if (call.isOn(SUMMARY)) {
      summarize(call, read, _ -> advice);
    }
    call.terminal().out().flush();
    hints.forEach(hint -> call.terminal().err().println(Advice.of("hint: ").and(hint)));
    return exitCode(read);
  }

  private static List<String> behind(List<ClusterStatus> read) {
    return read.stream()
        .map(ClusterStatus::coverage)
        .filter(one -> one.alarms().stream().anyMatch(alarm -> alarm.code() == Code.BACKUP_BEHIND))
        .map(Coverage::cluster)
        .toList();
  }

  private static ExitCode ofConfiguration(Invocation call) throws IOException {
    Settings settings = Configuration.read(call);
    List<String> clusters = RepositoryFlags.clusterNames(call, settings);
    try (StatusReader reader =
        new StatusReader(
            settings,
            MachineFlag.id(call, settings),
            clusters,
            location ->
                RepositoryFlags.open(
                    call, Optional.of(location), Optional.of(settings), Persistence.NONE),
            call.clock())) {
      if (call.isOn(SUMMARY)) {
        List<ClusterStatus> read = reader.readAll();
        summarize(
            call,
            read,
            cluster -> hint -> Hints.about(settings, cluster, settings.repository(), call, hint));
        return exitCode(read);
      }
      ExitCode worst = ExitCode.DONE;
      for (String cluster : clusters) {
        for (String location : settings.repositories()) {
          ExitCode code;
          try {
            ClusterStatus status = reader.read(cluster, location);
            print(
                call,
                status,
                rewinds(call, reader.repository(location), status.coverage()),
                hint -> Hints.about(settings, cluster, location, call, hint));
            code = exitCode(List.of(status));
          } catch (Fault | IOException failure) {
            // The others are told all the same.
            code = Failures.tell(failure, Dialect.FIREWEED, Hints.about(cluster, call));
          }
          worst = worst == ExitCode.DONE ? code : worst;
        }
      }
      return worst;
    }
  }

  private static void print(
      Invocation call,
      ClusterStatus status,
      List<PendingRewind> rewinds,
      Function<Advice, String> advice) {
    new StatusPrinter(call.terminal().out(), WriteOut.of(call), InstantSource.fixed(status.time()))
        .print(status.coverage(), rewinds, status.source(), advice);
  }

  /// @param advice by the name of a cluster
  private static void summarize(
      Invocation call,
      List<ClusterStatus> read,
      Function<String, Function<Advice, String>> advice) {
    List<ClusterStatus> summary = ClusterStatus.summarize(read);
    switch (WriteOut.of(call)) {
      case TABLE -> new SummaryPrinter(call.terminal().out()).print(summary);
      case JSON ->
          summary.forEach(
              status -> print(call, status, List.of(), advice.apply(status.coverage().cluster())));
    }
  }

  private static ExitCode exitCode(List<ClusterStatus> read) {
    return read.stream().anyMatch(status -> status.state() == ClusterStatus.State.ALARM)
        ? ExitCode.DAMAGED
        : ExitCode.DONE;
  }

  /// The agent can answer without the store, so unreadable plans must not hide or hold up its
  /// answer. A store that the agent cannot reach is not asked.
  private static List<PendingRewind> rewinds(
      Invocation call, Repository repository, Coverage coverage) {
    if (coverage.alarms().stream().anyMatch(one -> one.code() == Code.STORAGE_UNREACHABLE)) {
      return List.of();
    }
    try {
      return new Errand<>(
              "plans-read",
              PLANS_LIMIT,
              () -> PendingRewind.all(new Plans(repository, coverage.cluster()), call.now()))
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
