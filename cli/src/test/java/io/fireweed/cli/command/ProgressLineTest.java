package io.fireweed.cli.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.host.Progress;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("tools")
class ProgressLineTest {
  private final ByteArrayOutputStream shown = new ByteArrayOutputStream();
  private final PrintStream stream = new PrintStream(shown, true, UTF_8);
  private long seconds;
  private final ProgressLine line =
      new ProgressLine(
          new Terminal(InputStream.nullInputStream(), stream, stream, false, Map.of()),
          () -> Duration.ofSeconds(seconds).toNanos());

  private String after(long wait, long done) {
    shown.reset();
    seconds += wait;
    line.update("reading", done, 10_000_000, Progress.Unit.ITEMS);
    return shown.toString(UTF_8).strip();
  }

  @Test
  void theTimeLeftIsToldOnlyWhenEnoughIsDoneToKnowIt() {
    assertThat(after(0, 0)).isEmpty();
    assertThat(after(10, 30)).isEqualTo("reading: 30 of 10000000, 0 %, 3/s");
    assertThat(after(10, 1_000_000)).endsWith("10 %, 50000/s, 3 min left");
    assertThat(after(10, 9_000_000)).endsWith("300000/s, 4 s left");
  }

  @Test
  void whatWasDoneBeforeTheStepDoesNotCountForItsRate() {
    assertThat(after(0, 9_000_000)).isEmpty();
    assertThat(after(10, 9_100_000)).endsWith("91 %, 10000/s, 90 s left");
  }
}
