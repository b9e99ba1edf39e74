package io.fireweed.recovery.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.fault.Code;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("recovery")
class WaiterTest {
  private static final class Clock implements Waiter.Time {
    private long nanos;

    @Override
    public long nanos() {
      return nanos;
    }

    @Override
    public void pause(Duration length) {
      nanos += length.toNanos();
    }
  }

  @Test
  void aLongWaitSaysWhatForAtLeastOnceAMinute() throws IOException {
    Clock clock = new Clock();
    List<Long> seconds = new ArrayList<>();
    List<String> lines = new ArrayList<>();
    Waiter waiter =
        new Waiter(
            Duration.ofHours(1),
            line -> {
              seconds.add(Duration.ofNanos(clock.nanos).toSeconds());
              lines.add(line.text());
            },
            clock);
    while (waiter.elapsed().toMinutes() < 9) {
      waiter.pause(Code.NO_QUORUM, "for a quorum");
    }
    seconds.add(waiter.elapsed().toSeconds());
    for (int at = 1; at < seconds.size(); at++) {
      assertThat(seconds.get(at) - seconds.get(at - 1)).isLessThan(60);
    }
    assertThat(lines).hasSizeLessThan(15);
    assertThat(lines.getLast()).contains("still waiting for a quorum", "fireweed doctor");
  }
}
