package io.fireweed.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.Slow;
import io.fireweed.host.Waiting;
import io.fireweed.it.cluster.Kind;
import io.fireweed.it.cluster.Member;
import io.fireweed.it.served.Ask;
import io.fireweed.it.served.Client;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Two clusters of three get the same load side by side: a tenth of their quota of 256 MB a minute.
/// The one with maintenance keeps two minutes of revisions, and takes four times its quota. The
/// other fills up, with a warning before.
///
/// That takes 40 minutes. `-Dmaintenance.scale=N` divides the quota and all times by N.
@Slow
class MaintenanceLoadIT {
  private static final int SCALE = Integer.getInteger("maintenance.scale", 1);
  private static final long QUOTA_BYTES = 256_000_000L / SCALE;
  private static final Duration MINUTE = Duration.ofMinutes(1).dividedBy(SCALE);
  private static final int VALUE_BYTES = 32_000;
  private static final long PUTS_A_QUOTA = QUOTA_BYTES / VALUE_BYTES;
  private static final Duration PACE = MINUTE.multipliedBy(10).dividedBy(PUTS_A_QUOTA);
  private static final String GUILTY = "/jobs/";

  @TempDir Path folder;

  @Test
  void maintenanceKeepsTheDbSmallAndWithoutItTheEndIsAnnounced() throws IOException {
    try (ExecutorService beside = Executors.newSingleThreadExecutor()) {
      Future<Long> full = beside.submit(this::runWithout);
      runWith();
      assertThat(Waiting.on(full)).isBetween(PUTS_A_QUOTA / 2, 2 * PUTS_A_QUOTA);
    }
  }

  private void runWith() throws IOException {
    try (WatchedSite prod = site("on")) {
      prod.backUp(
          "maintenance: {compact-after: %dms, defragment: {rule: dbSizeFree > dbQuota/20, every: %dms}}"
              .formatted(2 * MINUTE.toMillis(), 10 * MINUTE.toMillis()));
      prod.startAgents();
      Map<String, Long> acknowledged = new TreeMap<>();
      long largestBytes = 0;
      long start = System.nanoTime();
      for (long i = 0; i < 4 * PUTS_A_QUOTA; i++) {
        assertThat(write(prod, i, acknowledged)).as(prod::logs).isTrue();
        if (i % (PUTS_A_QUOTA / 100) == 0) {
          largestBytes = Math.max(largestBytes, prod.site.client().status().getDbSize());
        }
      }
      long pacePercent = 100 * 40 * MINUTE.toNanos() / (System.nanoTime() - start);
      prod.requireWholeBackups();
      assertThat(prod.posts("warning")).as(prod.logs()).isEmpty();
      assertThat(prod.logs())
          .contains("defragmented m1", "defragmented m2", "defragmented m3")
          .doesNotContain("NOSPACE");
      for (Member member : prod.site.members()) {
        try (Client client = member.connect()) {
          Map<String, Long> held = new TreeMap<>();
          client
              .patientFor(Member.PATIENCE)
              .range(Ask.prefix("/").setKeysOnly(true))
              .getKvsList()
              .forEach(one -> held.put(one.getKey().toStringUtf8(), one.getModRevision()));
          assertThat(held).isEqualTo(acknowledged);
        }
      }
      assertThat(prod.machines.getFirst().contents("@latest").keys()).hasSize(acknowledged.size());
      IO.println(
          "with maintenance: %d %% of the pace, at most %d %% of the quota, %d compactions, %d defragmentations, %d handovers"
              .formatted(
                  pacePercent,
                  100 * largestBytes / QUOTA_BYTES,
                  count(prod, ": compacted "),
                  count(prod, ": defragmented "),
                  count(prod, ": moved the leadership")));
    }
  }

  /// {@return the number of puts until the db was full}
  private long runWithout() throws IOException {
    try (WatchedSite prod = site("off")) {
      prod.backUp("maintenance: off");
      prod.startAgents();
      long puts = 0;
      long warnedPuts = 0;
      for (; puts < 4 * PUTS_A_QUOTA && write(prod, puts, new TreeMap<>()); puts++) {
        warnedPuts += prod.posts("warning", "quota").isEmpty() ? 0 : 1;
      }
      assertThat(warnedPuts).as(prod.logs()).isPositive();
      prod.awaitPost("warning", "nospace");
      prod.requireWholeBackups();
      String usage = prod.fireweed("usage", "--depth=1", "--limit=1").requireSuccess().out();
      assertThat(usage).containsPattern("\\s" + GUILTY + "\\s").doesNotContain("/orders/");
      IO.println(
          "without maintenance: full after %d puts, warned %d s before"
              .formatted(puts, PACE.multipliedBy(warnedPuts).toSeconds()));
      return puts;
    }
  }

  private WatchedSite site(String name) throws IOException {
    return new WatchedSite(
        folder.resolve(name),
        Kind.GO_3_5,
        3,
        QUOTA_BYTES,
        MINUTE.dividedBy(2),
        "--snapshot-count=1000");
  }

  /// Updates a large key, and now and then adds a small key for good or deletes a large one. In
  /// five of twenty minutes the large keys fill an eighth of the quota, and are then deleted.
  /// Time that a busy machine has lost is not made up for.
  ///
  /// @param acknowledged the revision of each key that must exist
  /// @return false if the db is full
  private static boolean write(WatchedSite prod, long i, Map<String, Long> acknowledged)
      throws IOException {
    long start = System.nanoTime();
    String key = GUILTY + (i % (i % (2 * PUTS_A_QUOTA) < PUTS_A_QUOTA / 2 ? PUTS_A_QUOTA / 8 : 7));
    boolean isWritten =
        prod.write(
            client -> {
              if (i % PUTS_A_QUOTA == PUTS_A_QUOTA / 2) {
                client.delete(Ask.deletePrefix(GUILTY));
                acknowledged.keySet().removeIf(old -> old.startsWith(GUILTY));
              }
              acknowledged.put(key, client.put(key, i + "x".repeat(VALUE_BYTES)));
              if (i % 11 == 0) {
                client.delete(Ask.delete(key));
                acknowledged.remove(key);
                acknowledged.put("/orders/" + i, client.put("/orders/" + i, "paid"));
              }
            });
    Waiting.pause(
        Collections.max(List.of(Duration.ZERO, PACE.minusNanos(System.nanoTime() - start))));
    return isWritten;
  }

  private static long count(WatchedSite prod, String words) {
    return prod.logs().lines().filter(line -> line.contains(words)).count();
  }
}
