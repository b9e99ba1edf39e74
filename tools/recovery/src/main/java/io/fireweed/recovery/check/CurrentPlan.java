package io.fireweed.recovery.check;

import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.settings.PlanRole;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.PlanDefinition;
import io.fireweed.restore.plan.Step;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;

/// Follows a recovery plan that other machines keep changing while this machine works on it.
public final class CurrentPlan {
  private final CommandContext context;
  private final Plan plan;

  /// This machine's role, with the definition of the plan for which it was determined.
  private Optional<Map.Entry<PlanDefinition, PlanRole>> cachedRole = Optional.empty();

  public CurrentPlan(CommandContext context, Plan plan) {
    this.context = context;
    this.plan = plan;
  }

  public Plan plan() {
    return plan;
  }

  /// Returns this machine's role, and refuses if the machine is not the one that its configuration
  /// says. The role is determined again whenever the plan has learnt of other voters.
  public PlanRole role() throws IOException {
    if (cachedRole.filter(last -> last.getKey().equals(plan.definition())).isEmpty()) {
      cachedRole = Optional.of(Map.entry(plan.definition(), PlanRole.determine(context, plan)));
    }
    return cachedRole.orElseThrow().getValue();
  }

  /// Reads the plan again, and returns whether its restore point is fixed. Refuses a plan that was
  /// cancelled or has expired.
  public boolean isPointChosen() throws IOException {
    context.refresh(plan);
    return plan.has(Step.POINT, "");
  }
}
