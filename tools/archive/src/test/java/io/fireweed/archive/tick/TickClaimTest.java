package io.fireweed.archive.tick;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Position;
import io.fireweed.archive.object.Repository;
import io.fireweed.format.wire.Bytes;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("backup")
class TickClaimTest {
  private static final Duration TICK = Duration.ofMillis(500);
  private static final long CLUSTER = 7;

  @TempDir Path folder;
  private Repository repository;
  private long nanos = Long.MAX_VALUE - Duration.ofSeconds(20).toNanos();
  private long revision = 1;
  private int requestCount;

  /// Asks and renews as an agent does at each tick.
  private final class Agent {
    final TickClaim claim;
    final long clusterId;
    long stored = 1;

    Agent(String owner) {
      this(owner, CLUSTER, List.of());
    }

    Agent(String owner, long clusterId, List<String> mayWait) {
      this.claim = new TickClaim(repository, "prod", owner, TICK, mayWait, () -> nanos);
      this.clusterId = clusterId;
    }

    boolean ask() throws IOException {
      boolean isOurs =
          revision > stored
              && claim.isOurs(clusterId, revision, claimed -> claimed.revision() > revision);
      stored = isOurs ? revision : stored;
      return isOurs;
    }

    boolean tick() throws IOException {
      if (claim.allowsWaiting()) {
        return false;
      }
      boolean isOurs = ask();
      claim.renew(
          clusterId,
          new Position(stored, Bytes.EMPTY, Bytes.EMPTY, Bytes.EMPTY),
          claimed -> claimed.revision() > revision);
      return isOurs;
    }
  }

  @BeforeEach
  void openStore() throws IOException {
    ObjectStore store = Stores.open(folder.toString(), Map.of());
    repository =
        new Repository(
            (ObjectStore)
                Proxy.newProxyInstance(
                    getClass().getClassLoader(),
                    new Class<?>[] {ObjectStore.class},
                    (_, method, arguments) -> {
                      requestCount += method.getName().equals("location") ? 0 : 1;
                      try {
                        return method.invoke(store, arguments);
                      } catch (InvocationTargetException failure) {
                        throw failure.getCause();
                      }
                    }),
            Keys.NONE);
  }

  /// Lets ticks pass with so many writes before each. {@return how many ticks were stored}
  private int pass(int tickCount, int writeCount, Agent... agents) throws IOException {
    int storedCount = 0;
    for (int i = 0; i < tickCount; i++) {
      nanos += TICK.toNanos();
      revision += writeCount;
      for (Agent agent : agents) {
        storedCount += agent.tick() ? 1 : 0;
      }
    }
    return storedCount;
  }

  @Test
  void oneOfThreeWritesEveryTick() throws IOException {
    Agent a = new Agent("a");
    assertThat(pass(120, 1, a, new Agent("b"), new Agent("c"))).isEqualTo(120);
    assertThat(a.stored).isEqualTo(revision);
    // A read and a write every 5 seconds, and a read every 2 by each of the others.
    assertThat(requestCount).isLessThanOrEqualTo(1 + 2 * 12 + 2 * 30);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void anotherTakesOverWithin15Seconds(int laterWriteCount) throws IOException {
    // The writer dies at each moment between two renewals and two looks.
    for (int lived = 1; lived <= 20; lived++) {
      repository.store().delete("prod/turns/ticks");
      Agent b = new Agent("b");
      pass(lived, 1, new Agent("a"), b);
      assertThat(b.claim.isHeld()).isFalse();
      pass(1, 1, b);
      pass(29, laterWriteCount, b);
      assertThat(b.stored).isEqualTo(revision);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 4, 15, 20})
  void waitingWritesMakeNoAgentWithoutTheSettingTakeOver(int ticksAWrite) throws IOException {
    Agent writer = new Agent("a", CLUSTER, List.of("/leases/"));
    Agent other = new Agent("b");
    pass(1, 1, writer, other);
    int storedCount = 0;
    List<Long> revisions = new ArrayList<>();
    for (int i = 0; i < 280; i++) {
      storedCount += pass(1, i % ticksAWrite == 0 ? 1 : 0, other, writer);
      revisions.add(revision);
      assertThat(other.claim.isHeld()).isFalse();
      if (i >= 15) {
        assertThat(writer.claim.claimed()).isGreaterThanOrEqualTo(revisions.get(i - 15));
      }
    }
    assertThat(storedCount).isLessThanOrEqualTo(20);
  }

  @Test
  void anIdleClusterCostsNoRequestAndNoTakeover() throws IOException {
    Agent a = new Agent("a");
    Agent b = new Agent("b");
    pass(7, 1, a, b);
    pass(20, 0, a, b);
    requestCount = 0;
    pass(7200, 0, a, b);
    assertThat(requestCount).isZero();
    assertThat(b.claim.claimed()).isEqualTo(revision);
    assertThat(pass(40, 1, b, a)).isEqualTo(40);
    assertThat(b.claim.isHeld()).isFalse();
  }

  @Test
  void aWriterThatWasPausedStepsBack() throws IOException {
    Agent a = new Agent("a");
    Agent b = new Agent("b");
    pass(4, 1, a, b);
    pass(30, 1, b);
    pass(1, 1, a, b);
    assertThat(a.claim.isHeld()).isFalse();
    assertThat(pass(60, 1, a, b)).isEqualTo(60);
    assertThat(b.stored).isEqualTo(revision);
  }

  @Test
  void ofTwoThatBeginAtOnceOneIsLeft() throws IOException {
    Agent a = new Agent("a");
    Agent b = new Agent("b");
    revision++;
    assertThat(List.of(a.ask(), b.ask())).containsOnly(true);
    assertThat(pass(20, 1, a, b)).isGreaterThanOrEqualTo(20);
    assertThat(pass(60, 1, a, b)).isEqualTo(60);
  }

  @Test
  void oneThatResignsIsFollowedAtTheNextLook() throws IOException {
    Agent a = new Agent("a");
    Agent b = new Agent("b");
    pass(4, 1, a, b);
    b.claim.resign(CLUSTER);
    assertThat(folder.resolve("prod/turns/ticks")).exists();
    a.claim.resign(CLUSTER);
    pass(4, 1, b);
    assertThat(b.stored).isEqualTo(revision);
  }

  @Test
  void aRestartedWriterGoesOnAtOnce() throws IOException {
    pass(4, 1, new Agent("a"));
    assertThat(pass(20, 1, new Agent("a"))).isEqualTo(20);
  }

  @Test
  void aClaimOfAnotherClusterOrADamagedOneIsTakenAtOnce() throws IOException {
    pass(1, 1000, new Agent("old", 8, List.of()));
    revision = 1;
    assertThat(pass(20, 1, new Agent("a"), new Agent("b"))).isEqualTo(20);
    Files.writeString(folder.resolve("prod/turns/ticks"), "fireweed 1 claim\n");
    assertThat(pass(20, 1, new Agent("c"), new Agent("d"))).isEqualTo(20);
  }

  @Test
  void aClaimBeyondTheClusterIsTakenAtOnce() throws IOException {
    pass(1, 1000, new Agent("clone"));
    revision = 2;
    assertThat(pass(20, 1, new Agent("a"))).isEqualTo(20);
  }

  @Test
  void aClaimBeyondAWatchThatIsBehindStands() throws IOException {
    pass(1, 9, new Agent("a"));
    assertThat(new Agent("b").claim.isOurs(CLUSTER, 5, claimed -> claimed.revision() > revision))
        .isFalse();
    assertThat(new Agent("c").claim.isOurs(CLUSTER, 5, _ -> false)).isFalse();
  }
}
