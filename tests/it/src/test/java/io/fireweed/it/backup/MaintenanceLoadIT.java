package io.fireweed.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.host.Waiting;
import io.fireweed.it.cluster.Kind;
import io.fireweed.it.cluster.Member;
import io.fireweed.it.served.Ask;
import io.fireweed.it.served.Client;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/// Two clusters of three get the same load side by side: a tenth of their quota of 256 MB a minute.
/// The one with maintenance keeps two minutes of revisions, has the default settings otherwise, and
/// takes four times its quota. The other fills up, with a warning before.
///
/// That takes 40 minutes. `-Dmaintenance.scale=N` divides the quota and all times by N.
@Tag("backup")
@Tag("soak")
@Isolated
class MaintenanceLoadIT {
  private static final int SCALE = Integer.getInteger("maintenance.scale", 1);
  private static final long QUOTA_BYTES = 256_000_000L / SCALE;
  private static final Duration MINUTE = Duration.ofMinutes(1).dividedBy(SCALE);
  private static final String GUILTY = "/jobs/";

  @TempDir Path folder;

  @Test
  void maintenanceKeepsTheDbSmallAndWithoutItTheEndIsAnnounced() throws IOException {
    try (ExecutorService beside = Executors.newSingleThreadExecutor()) {
      Future<Long> full = beside.submit(this::runWithout);
      runWith();
      assertThat(Waiting.on(full)).isBetween(QUOTA_BYTES / 2, 2 * QUOTA_BYTES);
    }
  }

  private void runWith() throws IOException {
    try (WatchedSite prod = site("on")) {
      prod.backUp(
          "maintenance: {compact-after: %dms, defragment: {rest: %dms}}"
              .formatted(2 * MINUTE.toMillis(), MINUTE.toMillis() / 2));
      prod.startAgents();
      Load load = new Load(prod);
      long largestBytes = 0;
      while (load.writtenBytes < 4 * QUOTA_BYTES) {
        assertThat(load.writeNext()).as(prod::logs).isTrue();
        if (load.puts % 50 == 0) {
          largestBytes = Math.max(largestBytes, prod.site.client().status().getDbSize());
        }
      }
      Duration took = load.elapsed();
      prod.requireWholeBackups();
      // The keys that pile up can cause a true warning at 80 %. The limit here is lower, because
      // only one member is sampled, and only now and then.
      assertThat(prod.posts("warning"))
          .as(prod.logs())
          .isEqualTo(
              largestBytes > 0.75 * QUOTA_BYTES ? prod.posts("warning", "quota") : List.of());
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
          assertThat(held).isEqualTo(load.acknowledged);
        }
      }
      assertThat(prod.machines.getFirst().contents("@latest").keys())
          .hasSize(load.acknowledged.size());
      IO.println(
          "with maintenance: %d puts in %d s, at most %d %% of the quota, %d compactions, %d defragmentations, %d handovers"
              .formatted(
                  load.puts,
                  took.toSeconds(),
                  100 * largestBytes / QUOTA_BYTES,
                  count(prod, ": compacted "),
                  count(prod, ": defragmented "),
                  count(prod, ": moved the leadership")));
    }
  }

  /// {@return the bytes that were written until the db was full}
  private long runWithout() throws IOException {
    try (WatchedSite prod = site("off")) {
      prod.backUp("maintenance: off");
      prod.startAgents();
      Load load = new Load(prod);
      long unwarnedBytes = 0;
      while (load.writtenBytes < 4 * QUOTA_BYTES && load.writeNext()) {
        if (prod.posts("warning", "quota").isEmpty()) {
          unwarnedBytes = load.writtenBytes;
        }
      }
      assertThat(unwarnedBytes).as(prod.logs()).isLessThan(load.writtenBytes);
      prod.awaitPost("warning", "nospace");
      prod.requireWholeBackups();
      String usage = prod.fireweed("usage", "--depth=1", "--limit=1").requireSuccess().out();
      assertThat(usage).containsPattern("\\s" + GUILTY + "\\s").doesNotContain("/orders/");
      IO.println(
          "without maintenance: full after %d puts, warned %d s before"
              .formatted(load.puts, timeFor(load.writtenBytes - unwarnedBytes).toSeconds()));
      return load.writtenBytes;
    }
  }

  private WatchedSite site(String name) throws IOException {
    return new WatchedSite(
        folder.resolve(name),
        Kind.GO_FROM_3_5,
        3,
        QUOTA_BYTES,
        MINUTE.dividedBy(2),
        "--snapshot-count=1000");
  }

  private static Duration timeFor(long bytes) {
    return MINUTE.multipliedBy(10 * bytes).dividedBy(QUOTA_BYTES);
  }

  private static long count(WatchedSite prod, String words) {
    return prod.logs().lines().filter(line -> line.contains(words)).count();
  }

  /// Writes random values of 200 bytes to 200 kB, and makes up for time that a pause has cost. In
  /// five of every twenty minutes the keys pile up, and are then deleted at once. Otherwise it
  /// updates seven keys. Now and then it deletes one of these keys, and adds a small one for good.
  private static final class Load {
    /// The revision of each key that must exist.
    final Map<String, Long> acknowledged = new TreeMap<>();

    long writtenBytes;
    long puts;
    private final WatchedSite prod;
    private final Random random = new Random(1);
    private final long startNanos = System.nanoTime();
    private boolean wasPilingUp;

    Load(WatchedSite prod) {
      this.prod = prod;
    }

    Duration elapsed() {
      return Duration.ofNanos(System.nanoTime() - startNanos);
    }

    /// {@return false if the db is full}
    boolean writeNext() throws IOException {
      Waiting.pause(
          Collections.max(List.of(Duration.ZERO, timeFor(writtenBytes).minus(elapsed()))));
      boolean isPilingUp = writtenBytes % (2 * QUOTA_BYTES) < QUOTA_BYTES / 2;
      if (wasPilingUp && !isPilingUp) {
        prod.write(client -> client.delete(Ask.deletePrefix(GUILTY)));
        acknowledged.keySet().removeIf(old -> old.startsWith(GUILTY));
      }
      wasPilingUp = isPilingUp;
      String key = GUILTY + (isPilingUp ? puts : puts % 7);
      byte[] noise = new byte[(int) (150 * Math.pow(1000, random.nextDouble()))];
      random.nextBytes(noise);
      String value = Base64.getEncoder().encodeToString(noise);
      if (!prod.write(client -> put(client, key, value))) {
        return false;
      }
      puts++;
      writtenBytes += value.length();
      return true;
    }

    private void put(Client client, String key, String value) {
      acknowledged.put(key, client.put(key, value));
      if (puts % 11 == 0) {
        client.delete(Ask.delete(key));
        acknowledged.remove(key);
        acknowledged.put("/orders/" + puts, client.put("/orders/" + puts, "paid"));
      }
    }
  }
}
