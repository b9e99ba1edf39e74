package io.fireweed.undo.changes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.timeline.Period;
import io.fireweed.kubernetes.key.ObjectFilter;
import io.fireweed.testkit.played.PlayedCluster;
import io.fireweed.testkit.played.PlayedMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Which writes of plain keys make one [Act] while programs keep writing beside them.
@Tag("undo")
class SteadyWritersTest {
  @TempDir Path folder;
  private final PlayedCluster etcd = new PlayedCluster();
  private PlayedMachine machine;
  private int writeCount;

  private void begin(PlayedMachine.Kind kind, String... keys) throws IOException {
    etcd.put("/other/key", "v");
    List.of(keys).forEach(key -> etcd.put(key, "good"));
    machine = new PlayedMachine(folder.resolve("repo"), "a", kind, etcd.compact());
    etcd.pass(Duration.ofMinutes(10));
  }

  private void repeat(int count, long pauseMillis, IntConsumer write) {
    for (int i = 0; i < count; i++) {
      etcd.pass(Duration.ofMillis(pauseMillis));
      write.accept(writeCount++);
    }
  }

  private String[] keysUnder(String prefix) {
    return etcd.living().keySet().stream()
        .filter(key -> key.startsWith(prefix))
        .toArray(String[]::new);
  }

  private List<Act> acts(Period.Start since) throws IOException {
    machine.save();
    return Listing.of(folder.resolve("repo"), since, Listing.actsOf(ObjectFilter.ALL)).acts();
  }

  private List<String> lines() throws IOException {
    return acts(new Period.Start.Oldest()).stream()
        .map(act -> act.name() + " " + ActWords.what(act))
        .toList();
  }

  private List<Long> revisionsOf(long name) throws IOException {
    return Listing.writesOf(folder.resolve("repo"), name, Listing.ALL).stream()
        .map(Write::revision)
        .distinct()
        .toList();
  }

  @ParameterizedTest
  @CsvSource({"AGENT, 200", "AGENT, 2000", "AGENT, 10000", "TIMER, 2000"})
  void aDeletionStandsApartFromAProgramThatKeepsCreatingKeys(PlayedMachine.Kind kind, long millis)
      throws IOException {
    begin(kind);
    repeat(30, millis, n -> etcd.put("/jobs/" + new UUID(n * 7919L, n), "v"));
    long deletion = etcd.pass(Duration.ofMillis(100)).delete(keysUnder("/jobs/"));
    repeat(30, millis, n -> etcd.put("/jobs/" + new UUID(n * 7919L, n), "v"));

    assertThat(lines()).anyMatch(line -> line.startsWith(deletion + " delete 30 keys"));
    assertThat(revisionsOf(deletion)).containsExactly(deletion);
  }

  @ParameterizedTest
  @CsvSource({
    "AGENT, 200, /cfg/status, /cfg/db-url",
    "AGENT, 2000, /cfg/status, /cfg/db-url",
    "AGENT, 10000, /cfg/status, /cfg/db-url",
    "AGENT, 60000, /cfg/status, /cfg/db-url",
    "AGENT, 2000, /cfg/node1, /cfg/node7",
    "TIMER, 2000, /cfg/node1, /cfg/node7",
    "TIMER, 2000, /cfg/status, /cfg/db-url"
  })
  void aKeyThatIsAlwaysRewrittenHasOneLineOfItsOwn(
      PlayedMachine.Kind kind, long millis, String steady, String spoiled) throws IOException {
    begin(kind, steady, spoiled);
    long first = etcd.revision() + 1;
    repeat(30, millis, n -> etcd.put(steady, "n" + n));
    long bad = etcd.pass(Duration.ofMillis(100)).put(spoiled, "bad");
    machine.save();
    repeat(400, millis, n -> etcd.put(steady, "n" + n));

    assertThat(lines()).containsExactly(first + " " + steady, bad + " " + spoiled);
    assertThat(acts(new Period.Start.Oldest()).getFirst().fields())
        .map(ActWords::field)
        .containsExactly(steady + ": good -> n0 (430 times, not all alike)");
    assertThat(revisionsOf(bad)).containsExactly(bad);
    assertThat(revisionsOf(first)).startsWith(first).endsWith(etcd.revision());
  }

  @Test
  void theLineOfSuchAKeyBeginsWithThePeriod() throws IOException {
    begin(PlayedMachine.Kind.AGENT);
    repeat(100, 10_000, n -> etcd.put("/cfg/status", "n" + n));

    long name = etcd.revision() - 1;
    assertThat(acts(Listing.after(name - 1))).map(Act::name).containsExactly(name);
    assertThat(revisionsOf(name)).containsExactly(name, name + 1);
  }

  @Test
  void aKeyThatItsProgramWritesAgainIsNoPartOfTheDeletion() throws IOException {
    begin(PlayedMachine.Kind.AGENT, "/cfg/status", "/cfg/db-url");
    repeat(4, 2000, n -> etcd.put("/cfg/status", "n" + n));
    long deletion = etcd.delete(keysUnder("/cfg/"));
    repeat(4, 2000, n -> etcd.put("/cfg/status", "n" + n));
    machine.save();

    assertThat(revisionsOf(deletion)).containsExactly(deletion);
  }

  @Test
  void aWorkerThatEmptiesAQueueAbsorbsNoDeletionOfThePrefix() throws IOException {
    begin(PlayedMachine.Kind.AGENT);
    IntConsumer work =
        n -> {
          List.of("/spec", "/state").forEach(part -> etcd.put("/jobs/" + n + part, "v"));
          if (keysUnder("/jobs/" + (n - 3) + "/").length > 0) {
            etcd.delete(keysUnder("/jobs/" + (n - 3) + "/"));
          }
        };
    repeat(30, 1000, work);
    long deletion = etcd.delete(keysUnder("/jobs/"));
    repeat(30, 1000, work);
    machine.save();

    assertThat(revisionsOf(deletion)).containsExactly(deletion);
  }

  @ParameterizedTest
  @ValueSource(strings = {"/jobs/3", "/jobs/paused"})
  void aProgramThatKeepsCreatingKeysAbsorbsNoOtherPut(String key) throws IOException {
    begin(PlayedMachine.Kind.AGENT);
    repeat(10, 2000, n -> etcd.put("/jobs/" + n, "v"));
    long bad = etcd.put(key, "bad");
    repeat(10, 2000, n -> etcd.put("/jobs/" + n, "v"));

    assertThat(lines()).containsExactly("3 create 20 keys like /jobs/*", lines().getLast());
    assertThat(revisionsOf(bad)).containsExactly(bad);
  }

  @ParameterizedTest
  @CsvSource({"AGENT, 10, true", "AGENT, 2000, true", "AGENT, 2000, false", "TIMER, 10, true"})
  void aScriptStaysOneChangeBesideASteadyKey(
      PlayedMachine.Kind kind, long millis, boolean isNumbered) throws IOException {
    String[] keys = new String[100];
    for (int i = 0; i < keys.length; i++) {
      keys[i] = "/cfg/" + (isNumbered ? "k" + i : word(i));
    }
    begin(kind, keys);
    repeat(5, 2000, n -> etcd.put("/cfg/status", "n" + n));
    long name = etcd.revision() + 1;
    for (String key : keys) {
      etcd.put(key, "bad");
      repeat(1, millis, n -> etcd.put("/cfg/status", "n" + n));
    }

    assertThat(lines()).hasSize(2).last().asString().startsWith(name + " 100 keys like /cfg/");
  }

  private static String word(int number) {
    return "" + (char) ('a' + number / 10) + (char) ('a' + number % 10);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "/profile"})
  void aProgramWhoseKeysAreWordsAbsorbsNoWriteOutsideItsFolder(String end) throws IOException {
    begin(PlayedMachine.Kind.AGENT);
    repeat(20, 2000, n -> etcd.put("/app/users/" + word(n) + end, "v"));
    long bad = etcd.put("/app/db-url", "bad");
    repeat(20, 2000, n -> etcd.put("/app/users/" + word(n) + end, "v"));

    assertThat(lines())
        .containsExactly("3 create 40 keys like /app/users/*", bad + " create /app/db-url");
  }

  @Test
  void aWorkerWhoseKeysAreWordsAbsorbsNoDeletionOfThePrefix() throws IOException {
    begin(PlayedMachine.Kind.AGENT, "/jobs/" + word(0), "/jobs/waiting");
    repeat(
        20,
        2000,
        n -> {
          etcd.put("/jobs/" + word(n + 1), "v");
          etcd.delete("/jobs/" + word(n));
        });
    long deletion = etcd.delete(keysUnder("/jobs/"));
    repeat(20, 2000, n -> etcd.put("/jobs/" + word(n + 1), "v"));
    machine.save();

    assertThat(revisionsOf(deletion)).containsExactly(deletion);
  }

  @ParameterizedTest
  @EnumSource
  void theDeletionOfNewKeysIsAChangeOfItsOwn(PlayedMachine.Kind kind) throws IOException {
    begin(kind);
    repeat(3, 100, n -> etcd.put("/jobs/" + n, "v"));
    long deletion = etcd.delete(keysUnder("/jobs/"));
    repeat(3, 100, n -> etcd.put("/jobs/" + n, "v"));
    machine.save();

    assertThat(revisionsOf(deletion)).containsExactly(deletion);
  }

  @Test
  void heartbeatsInTurnAbsorbNoWriteBesideThem() throws IOException {
    begin(PlayedMachine.Kind.AGENT, "/hosts/h2/ip");
    repeat(24, 1000, n -> etcd.put("/hosts/h" + n % 6 + "/seen", "n" + n));
    long bad = etcd.put("/hosts/h2/ip", "bad");
    repeat(24, 1000, n -> etcd.put("/hosts/h" + n % 6 + "/seen", "n" + n));
    machine.save();

    assertThat(revisionsOf(bad)).containsExactly(bad);
  }

  @Test
  void aFewWritesWithinAMomentStayOneChangeBesideASteadyWriter() throws IOException {
    begin(PlayedMachine.Kind.AGENT, "/app/index", "/app/old");
    repeat(10, 2000, n -> etcd.put("/app/jobs/" + n, "v"));
    long name = etcd.put("/app/index", "busy");
    etcd.delete("/app/old");
    repeat(1, 500, n -> etcd.put("/app/jobs/" + n, "v"));
    etcd.put("/app/new", "v");
    etcd.put("/app/index", "done");
    machine.save();

    assertThat(revisionsOf(name)).containsExactly(name, name + 1, name + 3, name + 4);
  }

  @Test
  void aKeyThatSomebodyEditsNowAndThenStaysInItsChange() throws IOException {
    begin(PlayedMachine.Kind.AGENT, "/app/price", "/app/currency");
    List.of(5, 60, 10, 45, 8)
        .forEach(s -> repeat(1, s * 1000L, n -> etcd.put("/app/price", "n" + n)));
    etcd.put("/app/currency", "EUR");

    assertThat(lines()).hasSize(5).last().asString().endsWith(" /app/price and /app/currency");
  }

  @Test
  void aFewEditsOfOneKeyStayApart() throws IOException {
    begin(PlayedMachine.Kind.AGENT, "/app/price");
    repeat(6, 20_000, n -> etcd.put("/app/price", "n" + n));

    assertThat(lines()).hasSize(6);
  }

  @Test
  void theKeyOfKubernetesCompactionsIsHidden() throws IOException {
    begin(PlayedMachine.Kind.AGENT);
    repeat(3, 300_000, n -> etcd.put("compact_rev_key", "n" + n));

    assertThat(lines()).isEmpty();
    ChangeFilter noise =
        new ChangeFilter(
            List.of(), ObjectFilter.ALL, ChangeFilter.Events.ACTS, ChangeFilter.Noise.SHOWN);
    assertThat(Listing.of(folder.resolve("repo"), new Period.Start.Oldest(), noise).acts())
        .hasSize(3);
  }
}
