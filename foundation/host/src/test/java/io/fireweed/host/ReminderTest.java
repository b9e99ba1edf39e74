package io.fireweed.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("formats")
class ReminderTest {
  @Test
  void aLongWaitIsNamedAgainAndAgainUntilItEnds() throws InterruptedException {
    BlockingQueue<String> lines = new LinkedBlockingQueue<>();
    try (Reminder _ = new Reminder(lines::add, "for it", Duration.ZERO, Duration.ofMillis(1))) {
      assertThat(List.of(lines.take(), lines.take(), lines.take()))
          .containsExactly("waiting for it", "still waiting for it", "still waiting for it");
    }
  }
}
