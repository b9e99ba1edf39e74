package io.fireweed.it.fuzz;

import io.fireweed.fixtures.FuzzTarget;
import io.fireweed.it.fuzz.ChangedRepository.Recordings;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.Plans;
import io.fireweed.restore.plan.RecoveryPoint;
import io.fireweed.restore.plan.Report;
import io.fireweed.restore.plan.Step;
import io.fireweed.restore.salvage.UncommittedTail;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.SortedMap;

/// The files of a recovery plan: its opening, the reports, the chosen point and the other steps.
public final class PlansFuzzTarget implements FuzzTarget {
  private static final Instant NOW = Instant.parse("2026-12-25T10:01:00Z");

  private final Recordings recordings;

  public PlansFuzzTarget() throws IOException {
    recordings =
        Recordings.of(
            "tests/it/src/test/resources/plan-1",
            "tests/it/src/test/resources/plan-1-scope",
            "tests/it/src/test/resources/plan-2-barrier",
            "tools/recovery/src/test/resources/plan-1-amended",
            "tools/restore/src/test/resources/plan-3-locks");
  }

  @Override
  public List<byte[]> seeds() throws IOException {
    return recordings.seeds(path -> path.startsWith("plans/plan-"));
  }

  @Override
  public List<Reader> readers() {
    return List.of(input -> read(new Plans(recordings.changedBy(input).repository(), "prod")));
  }

  private static void read(Plans plans) throws IOException {
    plans.findOpen(NOW);
    plans.replaced();
    for (Plan plan : plans.all()) {
      plan.definition().findDroppedLocks();
      plan.definition().moved();
      plan.definition().learners();
      plan.definition().names().forEach(plan::standing);
      plan.findRoster();
      plan.addresses();
      plan.machines();
      plan.awaited();
      plan.unreported();
      plan.starters();
      plan.misreported();
      plan.findLaterVoters(0);
      plan.findDiskVoters(0);
      plan.stoppedBy(Step.DOWN, plan.definition().oldVoters());
      plan.findRecoveryPoint().ifPresent(RecoveryPoint::digest);
      plan.findClusterId();
      decide(plan);
    }
  }

  private static void decide(Plan plan) throws IOException {
    SortedMap<String, Report> reports = plan.reports();
    if (!reports.isEmpty()) {
      for (UncommittedTail wish : UncommittedTail.values()) {
        RecoveryPoint.of(
            reports, plan.definition().oldVoters().size(), List.copyOf(reports.keySet()), wish);
      }
    }
  }
}
