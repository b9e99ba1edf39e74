package io.fireweed.backup.state.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.backup.state.agent.SnapshotSlots.Need;
import io.fireweed.backup.state.agent.SnapshotSlots.Size;
import io.fireweed.backup.state.agent.SnapshotSlots.User;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.host.Progress;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("backup")
class SnapshotSlotsTest {
  private static final long FREE_BYTES = 1000;

  private final SnapshotSlots slots = new SnapshotSlots((_, bytes) -> bytes <= FREE_BYTES);
  private final User user = new User(slots, () -> false);

  @Test
  void fourSmallAndTwoLargeDbsAreTakenAtOnce() throws IOException {
    Closeable large = take(Size.LARGE, 1);
    assertThat(user.wouldWait(need(Size.LARGE, 1))).isFalse();
    take(Size.LARGE, 1);
    assertThat(user.wouldWait(need(Size.LARGE, 1))).isTrue();
    for (int i = 0; i < 4; i++) {
      assertThat(user.wouldWait(need(Size.SMALL, 1))).isFalse();
      take(Size.SMALL, 1);
    }
    assertThat(user.wouldWait(need(Size.SMALL, 1))).isTrue();

    large.close();
    assertThat(user.wouldWait(need(Size.LARGE, 1))).isFalse();
  }

  @Test
  void aSnapshotWaitsUnlessItFitsBesideTheOthersOrIsAlone() throws IOException {
    assertThat(user.wouldWait(need(Size.LARGE, 2 * FREE_BYTES))).isFalse();
    take(Size.LARGE, 600);
    assertThat(user.wouldWait(need(Size.LARGE, 400))).isFalse();
    assertThat(user.wouldWait(need(Size.LARGE, 401))).isTrue();
  }

  @Test
  void moreRoomIsReservedOnlyIfAllCouldTakeTwiceTheirs() throws IOException {
    SnapshotSlots.Held first = user.take(need(Size.LARGE, 200), Progress.NONE);
    take(Size.SMALL, 100);
    assertThat(first.tryReserve(201)).isFalse();
    assertThat(user.wouldWait(need(Size.LARGE, 800))).isFalse();
    assertThat(first.tryReserve(200)).isTrue();
    assertThat(user.wouldWait(need(Size.LARGE, 601))).isTrue();
  }

  @Test
  void aWaitingSnapshotGivesSignsOfLifeAndIsNotOvertaken() throws Exception {
    Closeable first = take(Size.LARGE, 600);
    CountDownLatch waits = new CountDownLatch(1);
    FutureTask<Closeable> second =
        new FutureTask<>(() -> user.take(need(Size.LARGE, 600), (_, _, _, _) -> waits.countDown()));
    Thread.startVirtualThread(second);
    assertThat(waits.await(3, TimeUnit.MINUTES)).isTrue();
    assertThat(user.wouldWait(need(Size.LARGE, 1))).isTrue();

    first.close();
    second.get(3, TimeUnit.MINUTES);
    assertThat(user.wouldWait(need(Size.LARGE, 1))).isFalse();
  }

  @Test
  void aClusterThatStopsLeavesTheQueue() throws IOException {
    take(Size.LARGE, 600);
    assertThatThrownBy(() -> new User(slots, () -> true).take(need(Size.LARGE, 600), Progress.NONE))
        .isInstanceOf(UnavailableException.class);
    assertThat(user.wouldWait(need(Size.LARGE, 1))).isFalse();
  }

  private Closeable take(Size size, long bytes) throws IOException {
    return user.take(need(size, bytes), Progress.NONE);
  }

  private static Need need(Size size, long bytes) {
    return new Need(size, Path.of("work"), bytes);
  }
}
