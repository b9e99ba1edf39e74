package io.fireweed.restore.plan;

import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// A plan with `--at` that has not replaced the cluster yet. It is worth a warning, because every
/// `fireweed node recover` follows the plan, even if the operator expects the newest point.
///
/// @param time when the plan was written
public record PendingRewind(String planId, long revision, Instant time) {
  public static Optional<PendingRewind> find(Plan plan) throws IOException {
    PlanDefinition definition = plan.definition();
    return definition.at().isEmpty() || plan.hasReplaced()
        ? Optional.empty()
        : Optional.of(new PendingRewind(plan.id(), definition.at().get(), definition.time()));
  }

  /// {@return the open plans that go back in time} There are several only if two plans were written
  /// at the same moment.
  public static List<PendingRewind> all(Plans plans, Instant now) throws IOException {
    List<PendingRewind> all = new ArrayList<>();
    for (Plan plan : plans.open(now)) {
      find(plan).ifPresent(all::add);
    }
    return all;
  }

  public Finding finding() {
    return new Finding(
        Code.PLAN_GOES_BACK,
        "the open plan %s of %s goes back to revision %d: a recovery follows it, and leaves all later writes behind"
            .formatted(planId, time.truncatedTo(ChronoUnit.SECONDS), revision),
        Advice.of("if that is not wanted: ").run("fireweed recover cancel REPO --id " + planId));
  }
}
