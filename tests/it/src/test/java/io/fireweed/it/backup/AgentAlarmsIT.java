package io.fireweed.it.backup;

import static io.fireweed.it.backup.RunningAgent.raising;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.fireweed.agent.status.AgentAlarm.Kind;
import io.fireweed.agent.status.DrillRecord;
import io.fireweed.api.rpc.KVGrpc;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.pin.Pin;
import io.fireweed.archive.pin.Pins;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.FreePorts;
import io.fireweed.format.schema.Revision;
import io.fireweed.format.schema.RevisionKey;
import io.fireweed.format.wire.Bytes;
import io.fireweed.it.cluster.Member;
import io.fireweed.it.served.Ask;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.io.InputStream;
import java.lang.foreign.MemorySegment;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What an agent tells: metrics, webhook and heartbeat; bursts, members that differ, drills.
@Tag("backup")
@Tag("gate")
@Execution(ExecutionMode.CONCURRENT)
class AgentAlarmsIT {
  private static final io.fireweed.it.cluster.Kind GO = io.fireweed.it.cluster.Kind.GO;

  @TempDir Path folder;
  private final List<String> posted = new CopyOnWriteArrayList<>();
  private final AtomicInteger beats = new AtomicInteger();

  /// How many posts the webhook refuses first.
  private final AtomicInteger refusals = new AtomicInteger();

  private final int port = FreePorts.one();
  private HttpServer hooks;

  @BeforeEach
  void listen() throws IOException {
    hooks =
        HttpServer.create(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.one()), 0);
    hooks.createContext(
        "/",
        exchange -> {
          try (exchange) {
            String body =
                new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            boolean isRefused = !body.isEmpty() && refusals.getAndDecrement() > 0;
            if (body.isEmpty()) {
              beats.incrementAndGet();
            } else if (!isRefused) {
              posted.add(body);
            }
            exchange.sendResponseHeaders(isRefused ? 503 : 200, -1);
          }
        });
    hooks.start();
  }

  @AfterEach
  void end() {
    hooks.stop(0);
  }

  private Saver saver(Site site, String more) throws IOException {
    Saver saver = new Saver(folder, site.urls());
    saver.backupSettings = ", every: 300ms, witness: 600ms, tick: 100ms";
    saver.settings =
        "listen: %d\nnotify: {webhook: '%s', heartbeat: '%<s', every: 100ms}\n%s"
            .formatted(port, "http://127.0.0.1:" + hooks.getAddress().getPort() + "/secret", more);
    return saver;
  }

  private String page(String path) throws IOException {
    HttpURLConnection request =
        (HttpURLConnection) URI.create("http://127.0.0.1:" + port + path).toURL().openConnection();
    try (InputStream in =
        request.getResponseCode() == 200 ? request.getInputStream() : request.getErrorStream()) {
      return request.getResponseCode()
          + " "
          + new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private String awaitPost(RunningAgent agent, String event, String kind) {
    String fields = "\"event\":\"" + event + "\",\"kind\":\"" + kind + "\"";
    Eventually.within(
        Member.PATIENCE,
        () -> posted + agent.log(),
        () -> posted.stream().anyMatch(body -> body.contains(fields)));
    return posted.stream().filter(body -> body.contains(fields)).findFirst().orElseThrow();
  }

  @Test
  void aBurstOfDeletesIsPinnedUnlessItsKeysHungOnALease() throws IOException {
    try (Site site = new Site(folder, GO, 1)) {
      Saver saver = saver(site, "pins: {deletes: 8, prefixes: {/cache/: off}}");
      site.client().grant(7, 1000);
      for (int i = 0; i < 8; i++) {
        site.client().call(KVGrpc.getPutMethod(), Ask.put("/events/" + i, "").setLease(7).build());
        site.client().put("/cache/" + i, "");
        site.client().put("/shop/" + i, "");
      }
      refusals.set(1);
      // A slow first base would raise an alarm, and be posted too.
      saver.backup();
      try (RunningAgent agent = saver.agent().awaitWatching(25)) {
        site.client().revoke(7);
        site.etcdctl("del --prefix /cache/");
        site.etcdctl("del --prefix /shop/");
        assertThat(awaitPost(agent, "pinned", "burst"))
            .contains("8 keys were deleted", "pinned as burst-27");
        assertThat(saver.contents("@pin:burst-27").keys()).hasSize(8);
        Eventually.within(Member.PATIENCE, agent::log, () -> beats.get() > 0);
        assertThat(page("/healthz")).isEqualTo("200 ok\n");
        assertThat(page("/metrics"))
            .containsPattern("fireweed_delete_bursts_total\\{.*} 1\n")
            .containsPattern("fireweed_point_revision\\{.*\"stored\".*} 28\n")
            .doesNotContain("shop", "\"proven\"", "fireweed_drill");
        assertThat(posted).hasSize(1);
        assertThat(agent.log()).doesNotContain("secret");
      }
    }
  }

  @Test
  @Tag("release")
  void theOldestAutomaticPinMakesRoomAndNoOther() throws IOException {
    try (Site site = new Site(folder, GO, 1);
        ObjectStore store = Stores.open(saver(site, "").location, Map.of())) {
      Saver saver = saver(site, "pins: {deletes: 2, max: 2}");
      site.client().put("/shop/a", "");
      site.client().put("/shop/b", "");
      saver.command().requireSuccess();
      saver.read("pin", "@latest", "--name", "mine").requireSuccess();
      Pins pins = new Pins(new Repository(store, Keys.NONE));
      Pin mine = pins.require("prod", "mine");
      for (int hours : List.of(1, 2)) {
        pins.add(
            new Pin(
                "prod",
                "hours-" + hours,
                Pin.Maker.AGENT,
                mine.history(),
                mine.revision(),
                mine.time().minus(Duration.ofHours(hours)),
                Optional.empty(),
                mine.objects()));
      }
      try (RunningAgent agent = saver.agent().awaitWatching(3)) {
        site.etcdctl("del --prefix /shop/");
        awaitPost(agent, "pinned", "burst");
        assertThat(pins.of("prod"))
            .extracting(Pin::name)
            .containsExactlyInAnyOrder("mine", "hours-1", "burst-3");
      }
    }
  }

  @Test
  @Tag("release")
  void anOutageBeginsAndEndsAnAlarmAndStopsTheHeartbeat() throws IOException {
    try (Site site = new Site(folder, GO, 1);
        RunningAgent agent = saver(site, "").agent().awaitWatching(1)) {
      site.close();
      awaitPost(agent, "alarm", "behind");
      int before = beats.get();
      awaitPost(agent, "alarm", "failing");
      assertThat(page("/healthz")).startsWith("503 prod ").contains("behind");
      assertThat(page("/metrics")).containsPattern("fireweed_alarm\\{.*\"behind\".*} 1\n");
      assertThat(beats).hasValue(before);
      site.start();
      awaitPost(agent, "resolved", "failing");
      Eventually.within(Member.PATIENCE, agent::log, () -> beats.get() > before);
      agent.setClockAhead(Duration.ofMinutes(1));
      awaitPost(agent, "resolved", "behind");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("release")
  void aMemberThatDiffersIsNamedWithRevisionAndKey(boolean isCompacted) throws IOException {
    try (Site site = new Site(folder, GO, 3)) {
      for (int i = 2; i <= 300; i++) {
        site.client().put("private/" + i, "value");
      }
      if (isCompacted) {
        site.etcdctl("compact --physical 290");
      }
      site.change(
          2,
          rows -> {
            MemorySegment key = RevisionKey.put(Revision.of(217)).encode().segment();
            byte[] row = Bytes.of(rows.find(key).orElseThrow()).toArray();
            row[row.length - 1] ^= 1;
            rows.put(key, MemorySegment.ofArray(row));
          });
      Saver saver = saver(site, "");
      try (RunningAgent agent = saver.agent()) {
        assertThat(
                agent
                    .await(coverage -> coverage.capture().orElseThrow().differingCount() == 1)
                    .alarms()
                    .toString())
            .contains(
                site.member(2).name() + " (",
                isCompacted ? "at revision 291 or before" : "from revision 217 on",
                "keys: private/217,");
        awaitPost(agent, "alarm", "members_differ");
        Path head = folder.resolve("repo/prod/one/head");
        Eventually.within(Member.PATIENCE, agent::log, () -> Files.exists(head));
        assertThat(page("/metrics") + page("/healthz") + Files.readString(head))
            .doesNotContain("private");
      }
    }
  }

  @Test
  @Tag("release")
  void drillsPassFailAndBecomeOverdue() throws IOException {
    try (Site site = new Site(folder, GO, 1)) {
      site.client().put("canary", "alive");
      Saver backing = saver(site, "");
      Saver drilling = new Saver(folder, List.of("http://127.0.0.1:1"));
      drilling.id = "outside";
      drilling.settings =
          "capture: off\ndrill: {every: 2s, command: 'etcdctl get canary | grep alive && etcdctl put stray 1'}";
      try (RunningAgent agent = backing.agent().awaitWatching(2)) {
        try (RunningAgent outside = drilling.agent()) {
          DrillRecord passed =
              agent.await(coverage -> coverage.drill().isPresent()).drill().orElseThrow();
          assertThat(passed.failure()).as(outside.log()).isEmpty();
          assertThat(passed.revision()).isEqualTo(2);
          site.client().put("canary", "dead");
          assertThat(awaitPost(agent, "alarm", "drill_failed"))
              .contains("drill.command failed with exit code 1");
          site.client().put("canary", "alive");
          awaitPost(agent, "resolved", "drill_failed");
        }
        agent.await(raising(Kind.DRILL_OVERDUE));
        assertThat(backing.read("status", "").out())
            .contains("passed", "on outside", "drill_overdue");
        assertThat(backing.contents("@latest").pairs()).containsExactly("canary=alive");
      }
    }
  }
}
