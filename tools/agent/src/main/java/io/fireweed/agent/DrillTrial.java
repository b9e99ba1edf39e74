package io.fireweed.agent;

import io.fireweed.agent.status.DrillRecord;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.Room;
import io.fireweed.restore.drill.Difference;
import io.fireweed.restore.drill.Drill;
import io.fireweed.restore.drill.DrillPlan;
import io.fireweed.restore.drill.DrillReport;
import io.fireweed.restore.drill.DrillStep;
import io.fireweed.restore.drill.DrillWatch;
import io.fireweed.restore.drill.StepResult;
import io.fireweed.settings.AgentSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// The part of an agent's drill that does not depend on where its db comes from: it starts one
/// member, runs the operator's command, and puts the result into the log and a record.
record DrillTrial(LoopContext context, AgentSettings.Drill settings) {
  static final String ROOM_HINT = "free some, or name another disk as backup.work-dir";

  private static final DrillWatch NO_PROGRESS =
      new DrillWatch() {
        @Override
        public void begin(String what) {}

        @Override
        public void update(String step, long done, long total, Unit unit) {}
      };

  static Path folderOf(LoopContext context) {
    return context.workspace().resolve("drill");
  }

  /// Empties the drill's folder, in which an earlier drill may have left files.
  void clearFolder() throws IOException {
    Disk disk = new LocalDisk();
    if (disk.exists(folderOf(context))) {
      disk.deleteTree(folderOf(context));
    }
    disk.createDirectories(folderOf(context));
  }

  /// @param db the db file of `source`, whose size says how much disk space the drill needs
  DrillReport run(DrillPlan.Source source, Path db, long revision) throws IOException {
    Room.require(folderOf(context), Files.size(db), "the member of a drill", ROOM_HINT);
    DrillReport report = new Drill(new LocalDisk(), NO_PROGRESS).run(plan(source, revision));
    for (DrillStep step : report.steps()) {
      if (step.result() instanceof StepResult.NotChecked(String what)) {
        context.log().accept("drill: " + what);
      }
    }
    return report;
  }

  /// {@return how long it took to restore and start the member}
  static Duration timeToServe(DrillReport report) {
    return report.steps().stream()
        .filter(
            step -> step.kind() == DrillStep.Kind.RESTORE || step.kind() == DrillStep.Kind.START)
        .map(DrillStep::took)
        .reduce(Duration.ZERO, Duration::plus);
  }

  /// Logs the result, and returns its record.
  DrillRecord conclude(
      Instant time,
      long startNanos,
      long revision,
      Duration age,
      Duration restoring,
      Optional<String> failure) {
    Duration took = Duration.ofNanos(System.nanoTime() - startNanos);
    context
        .log()
        .accept(
            failure
                .map(text -> "drill failed: " + text)
                .orElse(
                    String.format(
                        Locale.ROOT,
                        "drill passed: revision %d, %.1f s old, served after %.1f s",
                        revision,
                        age.toMillis() / 1e3,
                        restoring.toMillis() / 1e3)));
    return new DrillRecord(
        context.host().machine(), time, settings.every(), revision, age, restoring, took, failure);
  }

  private DrillPlan plan(DrillPlan.Source source, long revision) {
    DrillPlan.EtcdChoice etcd =
        settings
            .etcd()
            .<DrillPlan.EtcdChoice>map(DrillPlan.EtcdChoice.Given::new)
            .orElse(
                new DrillPlan.EtcdChoice.OnPath(
                    context.host().environment().getOrDefault("PATH", ""),
                    context.host().ownEtcd()));
    return new DrillPlan(
        source,
        folderOf(context),
        DrillPlan.Remains.REMOVED,
        etcd,
        context.clusterSetup().cluster().client().login(),
        DrillPlan.RefusedLogin.FAILS,
        settings.timeout(),
        new DrillPlan.Trial.OneMember(
            settings.command(),
            Map.of(
                "FIREWEED_CLUSTER",
                context.cluster(),
                "FIREWEED_REVISION",
                Long.toString(revision))));
  }

  /// {@return why the drill failed, if it did} The details go to the log. A skipped step counts as
  /// a failure, because it has proved nothing.
  Optional<String> findFailure(DrillReport report) {
    for (DrillStep step : report.steps()) {
      List<String> problems =
          switch (step.result()) {
            case StepResult.Passed _,
                StepResult.Decrypted _,
                StepResult.NotChecked _,
                StepResult.Unreadable _ ->
                List.of();
            case StepResult.Skipped(String reason) ->
                List.of(
                    step.kind() == DrillStep.Kind.READ_API
                        ? "authentication is on; set cluster.user, so that the member can be read back"
                        : reason);
            case StepResult.Different(List<Difference> differences, long count) ->
                Stream.concat(
                        Stream.of(count + " differences"),
                        differences.stream().map(Difference::message))
                    .toList();
            case StepResult.Damaged(String reason, List<String> findings) ->
                Stream.concat(Stream.of(reason), findings.stream()).toList();
            case StepResult.Unhealthy(String reason, List<String> log) ->
                Stream.concat(Stream.of(reason), log.stream()).toList();
          };
      if (!problems.isEmpty()) {
        problems.forEach(line -> context.log().accept("drill: " + Bytes.ofUtf8(line)));
        return Optional.of(step.kind().words() + ": " + problems.getFirst());
      }
    }
    return Optional.empty();
  }
}
