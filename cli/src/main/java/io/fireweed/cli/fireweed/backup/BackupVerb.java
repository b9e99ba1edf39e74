package io.fireweed.cli.fireweed.backup;

import io.fireweed.agent.request.AgentCalls;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.StoredObject;
import io.fireweed.backup.job.BackupJob;
import io.fireweed.backup.job.BackupReport;
import io.fireweed.cli.command.ArgumentCount;
import io.fireweed.cli.command.Command;
import io.fireweed.cli.command.CommandFailure;
import io.fireweed.cli.command.Dialect;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Failures;
import io.fireweed.cli.command.Flag;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.command.ProgressLine;
import io.fireweed.cli.fireweed.flags.Configuration;
import io.fireweed.cli.fireweed.flags.MachineFlag;
import io.fireweed.cli.fireweed.flags.RepositoryFlags;
import io.fireweed.cli.fireweed.hint.Hints;
import io.fireweed.cli.fireweed.output.StoredText;
import io.fireweed.cli.fireweed.output.WriteOut;
import io.fireweed.cli.print.FindingJson;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.StoredAdvice;
import io.fireweed.format.text.Humanize;
import io.fireweed.format.text.Json;
import io.fireweed.recovery.backup.MachineBackup;
import io.fireweed.recovery.kubeadm.KubeadmSettings;
import io.fireweed.recovery.settings.LeftOutMembers;
import io.fireweed.recovery.settings.OwnClusterCheck;
import io.fireweed.settings.Settings;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import java.util.Locale;

/// `fireweed backup -c FILE`.
public final class BackupVerb {
  private static final String DETAILS =
      """
      Saves every revision since the last run, for a timer on each machine. A full snapshot
      is taken the first time, as often as backup.full says, when users, roles, recipients or etcd's
      release changed, and when a compaction overtook the last run. As often as backup.witness says,
      what is saved is compared with the HashKV of another member. After a full snapshot, keep is
      applied to this machine's folder.

      Exit codes: 0 saved up to the cluster's present revision; 2 a mistake in the configuration;
      3 saved, but members disagree, the cluster is not the one saved before, or something is damaged;
      4 rights or room are lacking, or the endpoint is a gRPC proxy; 5 there is no repository;
      6 cluster or store did not answer.
      """;

  private BackupVerb() {}

  public static Command command() {
    return new Command(
        "backup",
        "[-c FILE]",
        "Backs up the revisions since the last backup, once",
        DETAILS,
        List.of(
            Configuration.flag(),
            MachineFlag.flag(),
            Flag.string(RepositoryFlags.CLUSTER, "", "only the cluster of this `name`")),
        new Command.Body.Leaf(ArgumentCount.exactly(0), BackupVerb::run));
  }

  private static ExitCode run(Invocation call) throws IOException {
    WriteOut format = WriteOut.of(call);
    Settings settings = Configuration.read(call);
    OwnClusterCheck.flaws(settings)
        .forEach(flaw -> call.terminal().err().println(flaw.asWarning()));
    ExitCode worst = ExitCode.DONE;
    for (String clusterName : RepositoryFlags.clusterNames(call, settings)) {
      Settings.Cluster cluster;
      try {
        cluster = RepositoryFlags.cluster(settings, clusterName);
      } catch (CommandFailure brokenFile) {
        ExitCode code = Failures.tell(brokenFile, Dialect.FIREWEED, call.terminal());
        worst = worst == ExitCode.DONE ? code : worst;
        continue;
      }
      boolean isFirstContent = false;
      for (String location : settings.repositories()) {
        boolean isSecond = !location.equals(settings.repository());
        String name = cluster.name() + (isSecond ? " (second repository)" : "");
        long began = System.nanoTime();
        ExitCode code;
        try {
          BackupReport report = run(call, settings, location, cluster, BackupJob.Scope.WHAT_IS_DUE);
          print(
              format == WriteOut.TABLE ? name : cluster.name(),
              isSecond,
              report,
              (System.nanoTime() - began) / 1e9,
              format,
              call.terminal().out());
          code = exitCode(report.problems());
          if (isFirstContent && code != ExitCode.DONE && report.base().isPresent()) {
            repeatFirst(call, settings, cluster);
          }
          isFirstContent = code == ExitCode.DONE;
        } catch (Fault | IOException failure) {
          // The other clusters are saved all the same.
          call.terminal().err().println(name + ": the backup failed");
          code =
              Failures.tell(
                  failure,
                  Dialect.FIREWEED,
                  Hints.advising(Hints.about(settings, cluster.name(), location, call)));
        }
        worst = worst == ExitCode.DONE ? code : worst;
      }
    }
    return worst;
  }

  /// The second repository may have begun a history, of which readers of the first must hear.
  private static void repeatFirst(Invocation call, Settings settings, Settings.Cluster cluster) {
    try {
      BackupReport _ =
          run(call, settings, settings.repository(), cluster, BackupJob.Scope.WHAT_IS_DUE);
    } catch (Fault | IOException failure) {
      call.terminal()
          .err()
          .println(
              "warning: the first repository will be updated only in the next run: "
                  + FailureText.of(failure));
    }
  }

  /// Runs one backup, and tells its notes and problems on standard error.
  public static BackupReport run(
      Invocation call,
      Settings settings,
      String location,
      Settings.Cluster cluster,
      BackupJob.Scope scope)
      throws IOException {
    PrintStream err = call.terminal().err();
    MachineBackup backup =
        new MachineBackup(
            KubeadmSettings.requireManifest(settings),
            cluster,
            MachineFlag.id(call, settings),
            call.terminal().environment(),
            alarm ->
                err.println(
                    Advice.of("warning: ")
                        .and(alarm.code().tag(StoredAdvice.read(StoredText.shown(alarm.text()))))
                        .and("; ")
                        .and(remedy(alarm.code()))));
    BackupReport report;
    try (ProgressLine progress = new ProgressLine(call.terminal(), System::nanoTime)) {
      report = new AgentCalls(backup, location).backUp(scope, progress, err::println, call.clock());
    }
    report.notes().forEach(text -> err.println(Advice.of("note: ").and(text)));
    tell(
        report.problems(),
        Hints.advising(Hints.about(settings, cluster.name(), location, call)).err());
    return report;
  }

  private static Advice remedy(Code alarm) {
    return alarm == Code.MEMBER_LEFT_OUT
        ? LeftOutMembers.HINT
        : MachineBackup.findRemedyOfRisk(alarm)
            .orElse(
                Advice.of("this could make a recovery fail, see: ").run("fireweed doctor -c FILE"));
  }

  /// Prints each hint once, after the problems that it is for.
  static void tell(List<Finding> problems, PrintStream err) {
    for (Advice hint : problems.stream().map(Finding::hint).distinct().toList()) {
      problems.stream()
          .filter(problem -> problem.hint().equals(hint))
          .forEach(problem -> err.println("Error: " + problem.code().tag(problem.message())));
      err.println(Advice.of("hint: ").and(hint));
    }
  }

  public static ExitCode exitCode(List<Finding> problems) {
    return problems.isEmpty() ? ExitCode.DONE : ExitCode.DAMAGED;
  }

  private static void print(
      String cluster,
      boolean isSecond,
      BackupReport report,
      double seconds,
      WriteOut format,
      PrintStream out) {
    long bytes = report.stored().stream().mapToLong(StoredObject::sizeBytes).sum();
    List<ObjectName> names = report.stored().stream().map(StoredObject::name).toList();
    long revisions =
        names.stream()
            .filter(name -> name.kind() == ObjectKind.SEGMENT)
            .mapToLong(name -> name.to() - name.from())
            .sum();
    switch (format) {
      case TABLE ->
          out.println(
              String.format(
                  Locale.ROOT,
                  "%s: saved up to revision %d%s; %s%s, %s, %.1f s",
                  cluster,
                  report.revision(),
                  report.isProven() ? ", confirmed" : "",
                  report.base().isPresent() ? "a full snapshot and " : "",
                  Humanize.count(revisions, "new revision"),
                  Humanize.bytes(bytes),
                  seconds));
      case JSON -> {
        Json json =
            new Json()
                .beginObject()
                .name("cluster")
                .value(cluster)
                .name("history")
                .value(report.history())
                .name("revision")
                .value(report.revision())
                .name("proven")
                .value(report.isProven());
        json.name("second_repository").value(isSecond);
        json.name("objects")
            .values(names.stream().map(ObjectName::text).toList())
            .name("size")
            .value(bytes)
            .name("seconds")
            .value(seconds);
        json.name("notes").values(report.notes().stream().map(Advice::text).toList());
        json.name("findings").beginArray();
        report.problems().forEach(problem -> FindingJson.add(json, problem.withHint("")));
        out.println(json.end().end());
      }
    }
  }
}
