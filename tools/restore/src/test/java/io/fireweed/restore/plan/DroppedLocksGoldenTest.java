package io.fireweed.restore.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Repository;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.schema.Revision;
import io.fireweed.format.wire.Bytes;
import io.fireweed.restore.locks.DroppedLocks;
import io.fireweed.restore.locks.StaleLocks;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.open.Stores;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A plan with `--drop-stale-locks`, which every later release must read. `StaleLocksIT` has
/// recorded it, and it is never written anew.
@Tag("restore")
class DroppedLocksGoldenTest {
  private static StaleLocks.Lock lock(int position) {
    return new StaleLocks.Lock(Bytes.EMPTY, position, Revision.ZERO, StaleLocks.Fate.MOVED);
  }

  private static DroppedLocks dropping(int... positions) {
    return DroppedLocks.of(
        new StaleLocks(
            IntStream.of(positions).mapToObj(DroppedLocksGoldenTest::lock).toList(),
            Optional.empty()));
  }

  @Test
  void theRecordedPlanNamesItsKeysAndHasFormat3WhereTheGuardDoesNotLook() throws Exception {
    Path recorded = Path.of(getClass().getResource("/plan-3-locks").toURI());
    try (ObjectStore store = Stores.open("file:" + recorded, Map.of())) {
      Plan plan = new Plans(new Repository(store, Keys.NONE), "prod").all().getFirst();
      DroppedLocks dropped = plan.definition().findDroppedLocks().orElseThrow();

      assertThat(plan.state(plan.definition().time())).isEqualTo(Plan.State.FINISHED);
      assertThat(IntStream.range(0, 20).filter(position -> dropped.has(lock(position))))
          .containsExactly(0, 2, 5);
      assertThat(plan.findRecoveryPoint().orElseThrow().candidate().revision())
          .isEqualTo(plan.definition().at().orElseThrow());
      assertThat(plan.addresses()).isEmpty();
      assertThat(plan.find(Step.OPEN, "").orElseThrow().format()).isOne();
      assertThat(plan.find(Step.ADDRESSES, "locks@plan").orElseThrow().format()).isEqualTo(3);
      assertThat(plan.find(Step.POINT, "").orElseThrow().format()).isOne();
    }
  }

  @Test
  void eachKeyWithALeaseHasOneBit() {
    assertThat(dropping().bits().toHex()).isEqualTo("00");
    assertThat(dropping(0, 2, 9).bits().toHex()).isEqualTo("0502");
    assertThat(dropping(7, 999_999).count()).isEqualTo(2);
    assertThatThrownBy(() -> dropping(1_000_000)).isInstanceOf(RefusedException.class);
  }
}
