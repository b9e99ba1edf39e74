package io.fireweed.server.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.raftlog.Entry;
import io.fireweed.raft.Ready;
import io.fireweed.raft.log.MemoryStorage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// What the core reads is the same whether entries are in memory or in the files alone. One seed
/// alone: `./dev test server LogMemoryPropertyTest -Dseed=N`.
@Tag("server")
class LogMemoryPropertyTest {
  @ParameterizedTest(name = "-Dseed={0}")
  @MethodSource("io.fireweed.server.log.DurableLogCrashPropertyTest#seeds")
  void everyRangeReadsAsFromMemory(long seed) throws IOException {
    MemoryStorage model = new MemoryStorage();
    RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
    LogScenario scenario =
        new LogScenario(new CrashDisk(), seed, false) {
          @Override
          void stored(Ready ready, DurableLog log) {
            ready.snapshot().ifPresent(model::install);
            model.append(ready.entries());
            for (int i = 0; i < 5; i++) {
              compare(log, model, random);
            }
          }
        };
    scenario.run(100);
  }

  /// Reads are carried out later, while the log goes on, is cut and forgets; then what they brought
  /// counts only where it is still true.
  @ParameterizedTest(name = "-Dseed={0}")
  @MethodSource("io.fireweed.server.log.DurableLogCrashPropertyTest#seeds")
  void whatAnotherThreadFetchesIsTrueWhenItComes(long seed) throws IOException {
    MemoryStorage model = new MemoryStorage();
    RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
    List<LogRead> reads = new ArrayList<>();
    DurableLog[] open = new DurableLog[1];
    LogScenario scenario =
        new LogScenario(new CrashDisk(), seed, false) {
          @Override
          void stored(Ready ready, DurableLog log) throws IOException {
            ready.snapshot().ifPresent(model::install);
            model.append(ready.entries());
            if (open[0] != log) {
              reads.clear();
              open[0] = log;
              log.readAside();
            }
            for (int i = 0; i < 5 && log.lastIndex() >= log.firstIndex(); i++) {
              fetchSome(log, reads, random);
              readPrepared(log, model, random);
            }
          }
        };
    scenario.run(100);
  }

  private static void fetchSome(DurableLog log, List<LogRead> reads, RandomGenerator random)
      throws IOException {
    reads.addAll(log.takeReads());
    if (!reads.isEmpty() && random.nextBoolean()) {
      LogRead read = reads.remove(random.nextInt(reads.size()));
      read.carryOut();
      log.done(read);
    }
  }

  private static void readPrepared(DurableLog log, MemoryStorage model, RandomGenerator random) {
    long from = random.nextLong(log.firstIndex(), log.lastIndex() + 1);
    if (log.prepare(from)) {
      List<Entry> found = log.entries(from, log.lastIndex() + 1, Long.MAX_VALUE);
      assertThat(found)
          .isNotEmpty()
          .isEqualTo(model.entries(from, from + found.size(), Long.MAX_VALUE));
    }
  }

  private static void compare(DurableLog log, MemoryStorage model, RandomGenerator random) {
    assertThat(log.lastIndex()).isEqualTo(model.lastIndex());
    assertThat(log.firstIndex()).isGreaterThanOrEqualTo(model.firstIndex());
    long first = log.firstIndex();
    for (long index = first - 1; index <= log.lastIndex(); index++) {
      assertThat(log.term(index)).as("term at %d", index).isEqualTo(model.term(index));
    }
    if (log.lastIndex() < first) {
      return;
    }
    long from = random.nextLong(first, log.lastIndex() + 1);
    long to = random.nextLong(from, log.lastIndex() + 1) + 1;
    long most = random.nextBoolean() ? Long.MAX_VALUE : random.nextLong(4000);
    assertThat(log.entries(from, to, most))
        .as("[%d, %d) of %d bytes", from, to, most)
        .isEqualTo(model.entries(from, to, most))
        .extracting(Entry::index)
        .isNotEmpty();
  }
}
