package io.fireweed.it.history;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.it.history.History.Op;
import io.fireweed.it.served.Client;
import io.fireweed.it.served.Server;
import io.fireweed.it.served.Subject;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A verdict finds lies: else no test that ends with one would say anything.
@Tag("server")
@Tag("gate")
class VerdictIT {
  @TempDir Path temporary;

  private final History history = new History();
  private Server server;
  private long first;
  private long second;
  private long afterSecond;

  @BeforeEach
  void tellTheTruth() {
    server = Subject.EMBEDDED.start(temporary.resolve("m1"));
    try (Client client = server.connect()) {
      first = put(client, "one");
      second = put(client, "two");
      afterSecond = System.nanoTime();
      Recorder recorder = new Recorder(history);
      Random random = new Random(1);
      for (int i = 0; i < 50; i++) {
        recorder.call(client, random, "other", "value " + i);
      }
    }
  }

  private long put(Client client, String value) {
    long called = System.nanoTime();
    long revision = client.put("key", value);
    history.add("key", new Op.Put(value, called, System.nanoTime(), revision));
    return revision;
  }

  @AfterEach
  void end() {
    server.close();
  }

  private void assertFound(String key, Op lie) {
    assertThatCode(() -> Verdict.pass(server, history)).doesNotThrowAnyException();
    history.add(key, lie);
    assertThatThrownBy(() -> Verdict.pass(server, history)).isInstanceOf(AssertionError.class);
  }

  @Test
  void acknowledgedWriteThatIsNotThere() {
    assertFound("key", new Op.Put("three", afterSecond, System.nanoTime(), second + 1));
  }

  @Test
  void readOfWhatWasReplacedBefore() {
    assertFound("key", new Op.Get("one", afterSecond, System.nanoTime(), second));
  }

  @Test
  void readAtARevisionOfThePast() {
    assertFound("third", new Op.Get("", afterSecond, System.nanoTime(), first));
  }

  @Test
  void swapThatSaysItFailedAlthoughItHadToSucceed() {
    assertFound("key", new Op.Swap("two", "x", false, afterSecond, System.nanoTime(), second));
  }

  @Test
  void writeThatWasAppliedTwice() {
    try (Client client = server.connect()) {
      long _ = client.put("key", "two");
    }
    assertThatThrownBy(() -> Verdict.pass(server, history)).hasMessageContaining("that wrote two");
  }

  @Test
  void callWithoutAnAnswerIsNoLie() {
    history.add("key", new Op.Put("never", afterSecond, Long.MAX_VALUE, 0));
    assertThatCode(() -> Verdict.pass(server, history)).doesNotThrowAnyException();
  }
}
