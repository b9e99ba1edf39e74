package io.fireweed.agent;

import io.fireweed.agent.status.AgentAlarm;
import io.fireweed.agent.status.DrillRecord;
import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.catalog.Overview;
import io.fireweed.archive.point.BuiltPoint;
import io.fireweed.archive.point.PointBuilder;
import io.fireweed.archive.point.PointRequest;
import io.fireweed.archive.point.QuotaCheck;
import io.fireweed.archive.point.Scratch;
import io.fireweed.archive.settings.AgentSettings;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.Progress;
import io.fireweed.host.Room;
import io.fireweed.restore.drill.Difference;
import io.fireweed.restore.drill.Drill;
import io.fireweed.restore.drill.DrillPlan;
import io.fireweed.restore.drill.DrillReport;
import io.fireweed.restore.drill.DrillStep;
import io.fireweed.restore.drill.DrillWatch;
import io.fireweed.restore.drill.StepResult;
import io.fireweed.restore.repository.OpenRepository;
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

/// One drill of the agent: the newest point, one member, the operator's command.
///
/// What it finds may name keys. So the log gets all of it, and the record only the step.
record ScheduledDrill(Place place, AgentSettings.Drill settings, OpenRepository repository) {
  private static final DrillWatch NOBODY =
      new DrillWatch() {
        @Override
        public void begin(String what) {}

        @Override
        public void update(String step, long done, long total, Unit unit) {}
      };

  DrillRecord run() {
    Instant time = place.now();
    long start = System.nanoTime();
    Path folder = place.workspace().resolve("drill");
    Disk disk = new LocalDisk();
    long revision = 0;
    Duration age = Duration.ZERO;
    Duration restoring = Duration.ZERO;
    Optional<String> failure;
    try {
      if (disk.exists(folder)) {
        disk.deleteTree(folder);
      }
      disk.createDirectories(folder);
      Catalog catalog = repository.recentCatalogOfOne();
      age =
          Overview.of(catalog, time, Optional.empty())
              .newest()
              .map(point -> Duration.between(point.time(), time))
              .orElse(Duration.ZERO);
      try (Scratch scratch = new Scratch(folder)) {
        BuiltPoint point = buildNewest(catalog, PointRequest.Shape.AS_IT_WAS, scratch);
        revision = point.revision();
        Duration building = Duration.ofNanos(System.nanoTime() - start);
        Room.require(
            folder,
            Files.size(point.file()),
            "the member of a drill",
            "free some, or name another disk as backup.work-dir");
        DrillReport report = new Drill(disk, NOBODY).run(plan(point, folder));
        restoring =
            report.steps().stream()
                .filter(
                    step ->
                        step.kind() == DrillStep.Kind.RESTORE
                            || step.kind() == DrillStep.Kind.START)
                .map(DrillStep::took)
                .reduce(building, Duration::plus);
        point.losses().forEach(text -> place.log().accept("drill: missing: " + text));
        failure =
            findFailure(report)
                .or(
                    () ->
                        Optional.of("the newest point is known to lack something")
                            .filter(_ -> !point.isComplete()));
        if (failure.isEmpty()) {
          failure = findExcess(catalog, point, scratch);
        }
      }
    } catch (IOException | RuntimeException broken) {
      place.log().accept("drill: " + AgentAlarm.describe(broken));
      failure =
          Optional.of(
              revision == 0
                  ? "the newest point could not be built"
                  : "the member could not be restored");
    }
    Duration took = Duration.ofNanos(System.nanoTime() - start);
    place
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
        place.host().machine(), time, settings.every(), revision, age, restoring, took, failure);
  }

  private static BuiltPoint buildNewest(Catalog catalog, PointRequest.Shape shape, Scratch scratch)
      throws IOException {
    PointRequest request =
        new PointRequest(
            new Moment.Latest(), Optional.empty(), shape, PointRequest.Dissent.REFUSED);
    return new PointBuilder(catalog, request, scratch, Progress.NONE).build();
  }

  /// {@return why a recovered cluster would accept no writes} The member of a drill has no quota.
  ///
  /// A recovery leaves out the old revisions that the drilled point has. So a point that seems too
  /// large is built again without them.
  private Optional<String> findExcess(Catalog catalog, BuiltPoint drilled, Scratch scratch)
      throws IOException {
    QuotaCheck quota = QuotaCheck.of(catalog);
    if (!quota.isExceededBy(drilled.contents().status().sizeBytes())) {
      return Optional.empty();
    }
    Files.delete(drilled.file());
    long dbBytes =
        buildNewest(catalog, PointRequest.Shape.COMPACTED, scratch).contents().status().sizeBytes();
    return quota
        .findWarning(dbBytes)
        .filter(_ -> quota.isExceededBy(dbBytes))
        .map(full -> full.message() + "; raise --quota-backend-bytes, or delete keys");
  }

  private DrillPlan plan(BuiltPoint point, Path folder) {
    DrillPlan.EtcdChoice etcd =
        settings
            .etcd()
            .<DrillPlan.EtcdChoice>map(DrillPlan.EtcdChoice.Given::new)
            .orElse(
                new DrillPlan.EtcdChoice.OnPath(
                    place.host().environment().getOrDefault("PATH", ""), place.host().ownEtcd()));
    return new DrillPlan(
        new DrillPlan.Source.Point(point.db()),
        folder,
        DrillPlan.Remains.REMOVED,
        etcd,
        place.clusterSetup().cluster().client().login(),
        settings.timeout(),
        new DrillPlan.Trial.OneMember(
            settings.command(),
            Map.of(
                "FIREWEED_CLUSTER",
                place.cluster(),
                "FIREWEED_REVISION",
                Long.toString(point.revision()))));
  }

  /// A step that was left out has shown nothing, so the drill has not passed.
  private Optional<String> findFailure(DrillReport report) {
    for (DrillStep step : report.steps()) {
      List<String> told =
          switch (step.result()) {
            case StepResult.Passed _ -> List.of();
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
      if (!told.isEmpty()) {
        told.forEach(line -> place.log().accept("drill: " + Bytes.ofUtf8(line)));
        return Optional.of(step.kind().words() + ": " + told.getFirst());
      }
    }
    return Optional.empty();
  }
}
