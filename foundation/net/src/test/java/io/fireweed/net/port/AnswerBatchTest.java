package io.fireweed.net.port;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.util.concurrent.DefaultEventExecutor;
import io.netty.util.concurrent.EventExecutor;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("formats")
class AnswerBatchTest {
  private final EventExecutor network = new DefaultEventExecutor();
  private final List<String> answered = new CopyOnWriteArrayList<>();

  @AfterEach
  void stop() {
    network.shutdownGracefully(0, 0, TimeUnit.SECONDS).syncUninterruptibly();
  }

  private Runnable answer(String name) {
    return () -> answered.add(name + (network.inEventLoop() ? " at home" : " here"));
  }

  @Test
  void answersWaitForTheEndOfTheBatchAndRunInOrderOnTheirThread() throws Exception {
    Executor caller = network.submit(AnswerBatch::caller).get();

    try (AnswerBatch _ = AnswerBatch.open()) {
      caller.execute(answer("first"));
      caller.execute(answer("second"));
      AnswerBatch.caller().execute(answer("of no network thread"));
      assertThat(network.submit(() -> List.copyOf(answered)).get())
          .containsExactly("of no network thread here");
    }
    network.submit(() -> {}).get();
    caller.execute(answer("outside"));

    assertThat(answered)
        .containsExactly(
            "of no network thread here", "first at home", "second at home", "outside here");
  }

  @Test
  void aCallWhoseThreadHasEndedIsAnsweredAllTheSame() throws Exception {
    Executor caller = network.submit(AnswerBatch::caller).get();
    stop();

    try (AnswerBatch _ = AnswerBatch.open()) {
      caller.execute(answer("late"));
    }

    assertThat(answered).containsExactly("late here");
  }
}
