package io.fireweed.it.snapshots;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.fireweed.agent.status.AgentAlarm;
import io.fireweed.agent.status.Coverage;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.Fixtures;
import io.fireweed.fixtures.FreePorts;
import io.fireweed.fixtures.RealEtcd;
import io.fireweed.it.backup.RunningAgent;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// An agent watches the bucket of a daily job, which stops, comes back, and then writes rubbish.
///
/// The story begins two days ago, so that no name is dated after its upload.
@Tag("restore")
@Tag("release")
class WatcherIT {
  private final Queue<String> events = new ConcurrentLinkedQueue<>();
  private volatile Duration ahead = Duration.ofHours(-48);
  private final InstantSource clock = () -> Instant.now().plus(ahead);

  @TempDir Path folder;

  @Test
  void aJobThatStopsAndOneThatWritesRubbishRaiseAlarms() throws Exception {
    HttpServer webhook = startWebhook();
    try (Bucket bucket = new Bucket(folder.resolve("bucket"))) {
      byte[] snapshot = snapshotWithLogin(bucket);
      bucket.put(name(Duration.ofHours(-24)), snapshot);
      bucket.put(name(Duration.ZERO), snapshot);
      Path file = folder.resolve("fireweed.yaml");
      Object[] init = {"init", "--watch", bucket.location("cron"), "-c", file, "--machine-id", "a"};
      assertThat(bucket.fireweedAt(clock, init).requireSuccess().out())
          .contains("2 snapshots", "30h");
      assertThat(bucket.fireweedAt(clock, init).requireSuccess().err()).contains("kept ");
      int port = FreePorts.one();
      Files.writeString(
          file,
          Files.readString(file).replace("watch:\n", "watch:\n  every: 1s\n")
              + "backup: {work-dir: work}\nlisten: 127.0.0.1:%d\nnotify: {webhook: 'http://127.0.0.1:%d/'}\n"
                  .formatted(port, webhook.getAddress().getPort()));
      Map<String, String> path =
          Map.of("PATH", bucket.environment().get("PATH"), "AWS_EC2_METADATA_DISABLED", "true");

      try (RunningAgent agent = new RunningAgent(file, path, clock)) {
        assertThat(agent.await(coverage -> coverage.drill().isPresent()).isCovered())
            .as(agent.log())
            .isTrue();
        assertThat(bucket.fireweedAt(clock, "status", "-c", file).requireSuccess().out())
            .contains("covered, says this machine's agent", "drill     passed");
        assertThat(metrics(port)).containsPattern("fireweed_drill_success\\{.*} 1");
        assertThat(events).isEmpty();

        ahead = ahead.plusHours(31);
        awaitEvent(agent, "alarm", "behind", "no new snapshot has come for more than 30h");
        assertThat(metrics(port)).containsPattern("fireweed_alarm\\{.*\"behind\".*} 1");
        bucket.put(name(Duration.ZERO), snapshot);
        agent.await(coverage -> coverage.isCovered() && isDrilledToday(coverage));

        // Its length gives this file away, so the agent does not wait for the next day.
        ahead = ahead.plusHours(1);
        bucket.put(name(Duration.ZERO), "Error: context deadline exceeded".getBytes(UTF_8));
        awaitEvent(agent, "alarm", "drill_failed", "file size too small");
        ahead = ahead.plusMinutes(1);
        bucket.put(name(Duration.ZERO), snapshot);
        awaitEvent(agent, "resolved", "drill_failed", "");

        byte[] rubbish = snapshot.clone();
        rubbish[rubbish.length / 2] ^= 1;
        String last = name(Duration.ofHours(20));
        bucket.put(last, rubbish);
        ahead = ahead.plusHours(25);
        awaitEvent(agent, "alarm", "drill_failed", last.substring("cron/".length()));
        assertThat(agent.log()).doesNotContain("warning:");
      }
      assertThat(bucket.fireweedAt(clock, "status", "-c", file).requireExit(3).out())
          .contains("says the repository", "drill_failed");
      assertThat(bucket.fireweedAt(clock, "ls", "@latest", "-c", file).requireExit(3).out())
          .contains("night");
    } finally {
      webhook.stop(0);
    }
  }

  @Test
  void aSecondClusterIsIgnoredAndAWipedOneRaisesAnAlarmUntilItIsAccepted() throws Exception {
    try (Bucket bucket = new Bucket(folder.resolve("bucket"))) {
      bucket.put(name(Duration.ZERO), snapshotWithLogin(bucket));
      Path file = folder.resolve("fireweed.yaml");
      bucket
          .fireweedAt(
              clock, "init", "--watch", bucket.location("cron"), "-c", file, "--machine-id", "a")
          .requireSuccess();
      Files.writeString(
          file,
          Files.readString(file).replace("watch:\n", "watch:\n  every: 1s\n")
              + "backup: {work-dir: work}\n");
      Map<String, String> path =
          Map.of("PATH", bucket.environment().get("PATH"), "AWS_EC2_METADATA_DISABLED", "true");
      try (RunningAgent agent = new RunningAgent(file, path, clock);
          RealEtcd wiped = RealEtcd.start(Bucket.newestEtcd(), folder.resolve("wiped"))) {
        Instant own = agent.await(Coverage::isCovered).base().orElseThrow();
        ahead = ahead.plusHours(1);
        bucket.put(
            name(Duration.ZERO).replace("etcd-", "staging-"), Fixtures.bytes("v34-snapshot.db"));
        agent.awaitLog("staging-*.db is ignored");
        assertThat(agent.await(Coverage::isCovered).base()).contains(own);

        ahead = ahead.plusHours(1);
        bucket.put(name(Duration.ZERO), bucket.save(wiped));
        ahead = ahead.plusHours(24);
        AgentAlarm alarm =
            agent.await(RunningAgent.raising(AgentAlarm.Kind.CLUSTER)).alarms().getFirst();
        assertThat(alarm.text()).contains("the revision has fallen from 2 to 1");
        assertThat(alarm.hint().text()).contains("fireweed accept");
        assertThat(bucket.fireweedAt(clock, "accept", "-c", file).requireSuccess().out())
            .contains("nothing was changed");
        bucket.fireweedAt(clock, "accept", "-c", file, "--confirm").requireSuccess();
        agent.await(
            coverage -> coverage.isCovered() && coverage.stored().orElseThrow().revision() == 1);
      }
    }
  }

  private boolean isDrilledToday(Coverage coverage) {
    return coverage
        .drill()
        .orElseThrow()
        .time()
        .isAfter(clock.instant().minus(Duration.ofHours(1)));
  }

  private byte[] snapshotWithLogin(Bucket bucket) throws IOException {
    try (RealEtcd etcd = RealEtcd.start(Bucket.newestEtcd(), folder.resolve("etcd"))) {
      etcd.etcdctl("put", "night", "1").requireSuccess();
      etcd.etcdctl("user", "add", "root:secret").requireSuccess();
      etcd.etcdctl("auth", "enable").requireSuccess();
      return bucket.save(etcd, "--user", "root:secret");
    }
  }

  private String name(Duration fromNow) {
    return "cron/etcd-" + clock.instant().plus(fromNow).getEpochSecond() + ".db";
  }

  private void awaitEvent(RunningAgent agent, String change, String kind, String words) {
    List<String> parts = List.of("\"event\":\"" + change, "\"kind\":\"" + kind, words);
    Eventually.within(
        Bucket.PATIENCE,
        () -> parts + " among " + events + "\n" + agent.log(),
        () -> events.stream().anyMatch(body -> parts.stream().allMatch(body::contains)));
  }

  private HttpServer startWebhook() throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            events.add(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
            exchange.sendResponseHeaders(204, -1);
          }
        });
    server.start();
    return server;
  }

  private static String metrics(int port) throws IOException {
    try (InputStream in =
        URI.create("http://127.0.0.1:" + port + "/metrics").toURL().openStream()) {
      return new String(in.readAllBytes(), UTF_8);
    }
  }
}
