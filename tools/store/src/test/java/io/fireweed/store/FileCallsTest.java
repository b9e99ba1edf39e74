package io.fireweed.store;

import static io.fireweed.store.FileCalls.Patience.BRIEF;
import static io.fireweed.store.FileCalls.Patience.PERSISTENT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.fixtures.Eventually;
import io.fireweed.format.fault.UnavailableException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("stores")
class FileCallsTest {
  private static final Duration LIMIT = Duration.ofMillis(200);
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  @TempDir Path path;
  private final CompletableFuture<String> answer = new CompletableFuture<>();
  private final FileCalls calls = new FileCalls(LIMIT, PATIENCE, answer::complete);

  @Test
  void aCallThatHangsIsGivenUpAndTakesNoFurtherThreadUntilItHasEnded() {
    AtomicInteger begun = new AtomicInteger();
    FileCalls.Work<String> hanging =
        _ -> {
          begun.incrementAndGet();
          return answer.join();
        };
    for (int i = 0; i < 5; i++) {
      assertThatThrownBy(() -> calls.run("find", path, BRIEF, hanging))
          .isInstanceOf(UnavailableException.class)
          .hasMessageContainingAll(path.toString(), "no answer");
    }
    assertThat(begun.get()).isLessThan(2);

    answer.complete("late");

    Eventually.within(PATIENCE, () -> "an answer", this::answers);
  }

  @Test
  void aCallThatWasGivenUpEndsAtItsNextStep() {
    CompletableFuture<Boolean> hasGoneOn = new CompletableFuture<>();
    FileCalls.Work<Boolean> late =
        pulse -> {
          String _ = answer.join();
          try {
            pulse.beat(0);
            return hasGoneOn.complete(true);
          } catch (InterruptedIOException givenUp) {
            return hasGoneOn.complete(false);
          }
        };
    assertThatThrownBy(() -> calls.run("write", path, BRIEF, late))
        .isInstanceOf(UnavailableException.class);

    answer.complete("late");

    assertThat(hasGoneOn.join()).isFalse();
  }

  @Test
  void aPersistentCallerSaysSoAndWaitsOnlyForWhatHasAnsweredBefore() throws IOException {
    assertThatThrownBy(() -> calls.run("open", path, PERSISTENT, _ -> answer.join()))
        .isInstanceOf(UnavailableException.class);
    Eventually.within(PATIENCE, () -> "an answer", this::answers);

    assertThat(calls.<String>run("open", path, PERSISTENT, _ -> answer.join()))
        .contains("waiting for the store, for up to 1m0s", path.toString());
  }

  private boolean answers() throws IOException {
    try {
      return calls.run("find", path, BRIEF, _ -> true);
    } catch (UnavailableException silent) {
      return false;
    }
  }
}
