package io.fireweed.it.node.plans;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Repository;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.PlanDefinition;
import io.fireweed.restore.plan.Plans;
import io.fireweed.restore.plan.Step;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.open.Stores;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A plan with the fields `scope` and `users-and-leases`, which every later release must read.
/// `SimultaneousAgentsIT` has recorded it, and it is never written anew.
@Tag("recovery")
class PlanScopeGoldenTest {
  @Test
  void thePlanIsAboutTheWholeClusterAndItsPointIsConfirmed() throws Exception {
    Path recorded = Path.of(getClass().getResource("/plan-1-scope").toURI());
    try (ObjectStore store = Stores.open("file:" + recorded, Map.of())) {
      Plan plan = new Plans(new Repository(store, Keys.NONE), "prod").all().getFirst();

      assertThat(plan.definition().scope()).isEqualTo(PlanDefinition.Scope.WHOLE_CLUSTER);
      assertThat(plan.state(plan.definition().time())).isEqualTo(Plan.State.FINISHED);
      assertThat(plan.confirmRecoveryPoint().candidate().revision()).isEqualTo(17);
      assertThat(plan.find(Step.BUILT, "m1").orElseThrow().number("users-and-leases")).isPositive();
    }
  }
}
