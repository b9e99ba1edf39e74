package io.fireweed.backup.fetch.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.Eventually;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("backup")
class TickLeasesTest {
  @Test
  void aLateAnswerGoesIntoALaterTick() {
    CompletableFuture<Long> answer = new CompletableFuture<>();
    TickLeases leases = new TickLeases(_ -> answer.join(), () -> true);
    assertThat(leases.of(Set.of(7L))).isEmpty();

    answer.complete(15L);

    Eventually.within(
        Duration.ofMinutes(2), () -> "the TTL", () -> leases.of(Set.of()).equals(Map.of(7L, 15L)));
  }
}
