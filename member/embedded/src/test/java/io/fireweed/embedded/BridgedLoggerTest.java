package io.fireweed.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/// What reaches the user's log.
@Tag("packages")
class BridgedLoggerTest {
  private record Warnings(List<String> lines) implements LogSink {
    @Override
    public boolean takes(Level level) {
      return level == Level.WARN;
    }

    @Override
    public void write(Level level, String line, @Nullable Throwable cause) {
      lines.add(level + " " + line + ": " + cause);
    }
  }

  @Test
  void fieldsArgumentsAndCauseArriveAtTheLevelsThatTheSinkTakes() {
    List<String> lines = new ArrayList<>();
    Logger log = new BridgedLogger("any", new Warnings(lines));

    log.atInfo().log("unheard");
    log.atWarn().addKeyValue("term", 2).setCause(new Exception("cut")).log("lost {}", "m1");

    assertThat(lines).containsExactly("WARN term=2 lost m1: java.lang.Exception: cut");
  }

  @Test
  void theLogOfTheJdkTakesOnlyWarningsAndErrorsUnasked() {
    LogSink sink = new JdkSink(System.getLogger("any"));

    assertThat(Level.values()).filteredOn(sink::takes).containsOnly(Level.WARN, Level.ERROR);
  }
}
