package io.fireweed.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.agent.monitor.Event;
import io.fireweed.agent.request.Mailbox;
import io.fireweed.agent.status.RepositoryFacts;
import io.fireweed.format.fault.RefusedException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("backup")
class WorkDirectoryWaitTest {
  @TempDir Path volume;

  private final List<Event> events = new ArrayList<>();
  private final CountDownLatch stopping = new CountDownLatch(1);
  private final WorkDirectoryWait waiting =
      new WorkDirectoryWait(
          RepositoryFacts.nothing("prod", "file:repo"),
          InstantSource.system(),
          stopping,
          events::add);

  @Test
  void anUnusableDirectoryIsPostedOnceAndResolvedWhenItIsRepaired() throws IOException {
    Path obstacle = Files.createFile(volume.resolve("agent"));
    AtomicInteger attempts = new AtomicInteger();
    WorkDirectoryWait.Action repairedLater =
        () -> {
          if (attempts.incrementAndGet() == 3) {
            Files.delete(obstacle);
          }
          open();
        };

    assertThat(waiting.repeat(repairedLater, Duration.ZERO)).isTrue();

    assertThat(events)
        .map(Event::change)
        .containsExactly(Event.Change.ALARM, Event.Change.RESOLVED);
    assertThat(events.getFirst().told()).startsWith("alarm failing: [work-dir-unusable]");
  }

  @Test
  void stoppingTheAgentEndsTheWait() throws IOException {
    Files.createFile(volume.resolve("agent"));
    stopping.countDown();
    assertThat(waiting.repeat(this::open, WorkDirectoryWait.PAUSE)).isFalse();
  }

  @Test
  void aSecondAgentIsStillRefused() throws IOException {
    stopping.countDown();
    try (Closeable _ = new Mailbox(volume).open(Instant.EPOCH)) {
      assertThatThrownBy(() -> waiting.repeat(this::open, Duration.ZERO))
          .isInstanceOf(RefusedException.class);
    }
  }

  private void open() throws IOException {
    new Mailbox(volume).open(Instant.EPOCH).close();
  }
}
