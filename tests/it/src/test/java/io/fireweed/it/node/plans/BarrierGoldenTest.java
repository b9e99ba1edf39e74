package io.fireweed.it.node.plans;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Repository;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.Plans;
import io.fireweed.restore.plan.RecoveryPoint;
import io.fireweed.restore.plan.Step;
import io.fireweed.restore.salvage.UncommittedTail;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.open.Stores;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A plan whose steps `down` and `report` have format 2, which every later release must read.
/// Releases up to 0.5.0 wrote them on machines with clients.
@Tag("recovery")
class BarrierGoldenTest {
  @Test
  void theReportsGiveThePointThatWasFixed() throws Exception {
    Path recorded = Path.of(getClass().getResource("/plan-2-barrier").toURI());
    try (ObjectStore store = Stores.open("file:" + recorded, Map.of())) {
      Plan plan = new Plans(new Repository(store, Keys.NONE), "prod").all().getFirst();

      assertThat(plan.state(plan.definition().time())).isEqualTo(Plan.State.FINISHED);
      assertThat(plan.findRecoveryPoint())
          .contains(RecoveryPoint.of(plan.reports(), 3, plan.starters(), UncommittedTail.KEEP));
      assertThat(plan.stoppedBy(Step.DOWN, plan.definition().oldVoters()))
          .containsExactly("m1", "m2", "m3");
      assertThat(plan.find(Step.DOWN, "m1").orElseThrow().format()).isEqualTo(2);
      assertThat(plan.find(Step.REPORT, "m1").orElseThrow().format()).isEqualTo(2);
      assertThat(plan.find(Step.POINT, "").orElseThrow().format()).isOne();
    }
  }
}
