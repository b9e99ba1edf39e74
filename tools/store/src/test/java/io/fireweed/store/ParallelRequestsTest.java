package io.fireweed.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("stores")
class ParallelRequestsTest {
  private final List<Integer> items = IntStream.range(0, 1000).boxed().toList();

  @ParameterizedTest
  @ValueSource(ints = {1, 3, ParallelRequests.MANY})
  void eachItemRunsOnceAndNoMoreRunAtOnceThanAllowed(int most) throws IOException {
    AtomicInteger running = new AtomicInteger();
    Set<Integer> done = ConcurrentHashMap.newKeySet();

    ParallelRequests.forEach(
        most,
        items,
        item -> {
          assertThat(running.incrementAndGet()).isLessThanOrEqualTo(most);
          assertThat(done.add(item)).isTrue();
          running.decrementAndGet();
        });

    assertThat(done).hasSameSizeAs(items);
  }

  @Test
  void theEarliestFailureIsThrownAndNothingBeginsAfterIt() {
    CompletableFuture<Boolean> first = new CompletableFuture<>();
    CompletableFuture<Boolean> second = new CompletableFuture<>();
    Set<Integer> begun = ConcurrentHashMap.newKeySet();

    assertThatThrownBy(() ->
            ParallelRequests.forEach(
                2,
                items,
                item -> {
                  begun.add(item);
                  (item == 0 ? first : second).complete(true);
                  (item == 0 ? second : first).orTimeout(1, TimeUnit.MINUTES).join();
                  throw new IOException("item " + item);
                }))
        .hasMessage("item 0");

    assertThat(begun).containsExactlyInAnyOrder(0, 1);
  }
}
