package io.fireweed.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.api.rpc.Compare;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.FreePorts;
import io.fireweed.fixtures.LoggedProcess;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.fixtures.SeededRandom;
import io.fireweed.fixtures.TestTier;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.host.Waiting;
import io.fireweed.it.cluster.Member;
import io.fireweed.it.served.Ask;
import io.fireweed.it.served.Client;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Cluster and agents die together at a random moment, twice, and 50 times in the soak.
///
/// It prints how many milliseconds of acknowledged writes each death has lost.
@Tag("backup")
@Tag("release")
class KilledAgentsIT {
  @TempDir Path folder;

  @Test
  @Timeout(value = 2, unit = TimeUnit.HOURS)
  void whatAnAgentCalledStoredComesBack() throws IOException {
    List<Long> lostMillis = new ArrayList<>();
    try (Site site =
        new Site(
            folder,
            io.fireweed.it.cluster.Kind.GO,
            3,
            "--heartbeat-interval=50",
            "--election-timeout=500")) {
      site.close();
      SeededRandom.check(
          TestTier.rounds(2, 50), seeds -> lostMillis.add(die(site, new Random(seeds.nextLong()))));
    }
    Collections.sort(lostMillis);
    System.out.printf(
        "deaths %d; lost ms: least %d, median %d, nine in ten %d, most %d%n",
        lostMillis.size(),
        lostMillis.getFirst(),
        lostMillis.get(lostMillis.size() / 2),
        lostMillis.get(lostMillis.size() * 9 / 10),
        lostMillis.getLast());
  }

  private long die(Site site, Random random) throws IOException, InterruptedException {
    site.lose();
    site.start();
    Path own = Files.createTempDirectory(folder, "round");
    List<Saver> savers =
        List.of(new Saver(own, site.urls()), new Saver(own, site.urls().reversed()));
    List<Integer> ports = FreePorts.several(savers.size());
    List<LoggedProcess> agents = new ArrayList<>();
    NavigableMap<Long, Long> acknowledgedNanos = new ConcurrentSkipListMap<>();
    long reported;
    long deathNanos;
    try {
      for (int i = 0; i < savers.size(); i++) {
        savers.get(i).id = "machine-" + i;
        savers.get(i).backupSettings = ", every: " + (1000 + random.nextInt(3000)) + "ms";
        savers.get(i).settings = "listen: " + ports.get(i);
        agents.add(savers.get(i).agentProcess());
      }
      agents.forEach(agent -> agent.awaitLog("watching"));
      Thread writer = Thread.ofPlatform().daemon().start(() -> write(site, acknowledgedNanos));
      int enough = 100 + random.nextInt(500);
      Eventually.within(
          Member.PATIENCE,
          agents.getFirst()::lastWords,
          () -> acknowledgedNanos.size() > enough && stored(ports) > 1);
      reported = stored(ports);
      deathNanos = System.nanoTime();
      Stream.concat(
              agents.stream().map(LoggedProcess::pid),
              site.members().stream().map(member -> member.running().pid()))
          .toList()
          .forEach(pid -> ProcessHandle.of(pid).ifPresent(ProcessHandle::destroyForcibly));
      writer.interrupt();
      writer.join();
    } finally {
      agents.forEach(LoggedProcess::close);
    }

    ProgramRun restore = savers.getFirst().restore("@latest");
    // A machine may have seen revisions that it was killed before saving.
    assertThat(restore.exitCode() == 0 || restore.err().contains("the cluster reached"))
        .as("%s", restore)
        .isTrue();
    DbContents restored = savers.getFirst().restored();
    assertThat(restored.revision()).isGreaterThanOrEqualTo(reported);
    assertThat(restored.pairs())
        .containsExactlyInAnyOrderElementsOf(
            LongStream.rangeClosed(2, restored.revision())
                .mapToObj(revision -> revision + "=")
                .toList());
    new LocalDisk().deleteTree(own);
    Map.Entry<Long, Long> firstLost = acknowledgedNanos.higherEntry(restored.revision());
    return firstLost == null ? 0 : Math.max(0, (deathNanos - firstLost.getValue()) / 1_000_000);
  }

  /// Each key is the revision that made it.
  private static void write(Site site, Map<Long, Long> acknowledgedNanos) {
    try (Client client = site.member(0).connect().patientFor(Duration.ofSeconds(2))) {
      for (long revision = 2; Waiting.hasPaused(Duration.ofMillis(3)); ) {
        try {
          client.txn(
              Ask.txn()
                  .addCompare(
                      Ask.compare(
                              "" + revision, Compare.CompareTarget.MOD, Compare.CompareResult.EQUAL)
                          .setModRevision(0))
                  .addSuccess(Ask.op(Ask.put("" + revision, ""))));
          acknowledgedNanos.put(revision++, System.nanoTime());
        } catch (StatusRuntimeException unanswered) {
          // It cannot happen twice, so it is tried again.
        }
      }
    }
  }

  /// {@return the highest revision that an agent reports as stored}
  private static long stored(List<Integer> ports) throws IOException {
    long highest = 0;
    for (int port : ports) {
      try (InputStream in =
          URI.create("http://127.0.0.1:" + port + "/metrics").toURL().openStream()) {
        Matcher found =
            Pattern.compile("fireweed_point_revision\\{.*\"stored\".*} (\\d+)")
                .matcher(new String(in.readAllBytes(), StandardCharsets.UTF_8));
        highest = Math.max(highest, found.find() ? Long.parseLong(found.group(1)) : 0);
      }
    }
    return highest;
  }
}
