package io.fireweed.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.backup.workdir.KeptHead;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.FaultyProxy;
import io.fireweed.fixtures.LoggedProcess;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.fixtures.StoreServer;
import io.fireweed.it.cluster.Kind;
import io.fireweed.it.cluster.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// An agent whose store accepts requests and does not answer them. No request times out here.
@Tag("backup")
@Tag("release")
@Execution(ExecutionMode.CONCURRENT)
class HangingStoreIT {
  @TempDir Path folder;
  private Site site;
  private StoreServer server;
  private FaultyProxy proxy;
  private Saver saver;
  private volatile CompletableFuture<FaultyProxy.Treatment> answer =
      CompletableFuture.completedFuture(new FaultyProxy.Pass());

  @BeforeEach
  void behindAProxy() throws IOException {
    server = StoreServer.s3Proxy(folder.resolve("store"));
    proxy = new FaultyProxy(server.port());
    proxy.treat(_ -> answer.join());
    site = new Site(folder, Kind.GO, 1);
    saver = new Saver(folder, site.urls());
    saver.location = server.location("repo", proxy.port()) + "&timeout=10m";
    saver.environment = server.environment();
    saver.backupSettings = ", every: 1h";
  }

  @AfterEach
  void end() throws IOException {
    if (site != null) {
      dropRequests();
      site.close();
      proxy.close();
      server.close();
    }
  }

  @Test
  void anAgentThatIsStoppedLeavesASegmentAndNeedsNoNewBase() throws IOException {
    try (RunningAgent agent = saver.agent().awaitWatching(1)) {
      saver.command().requireSuccess();
      writeAndCompactWhileItHangs(agent::log);
    }
    requireNoHole();
    assertThat(saver.current().all(ObjectKind.BASE)).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anAgentThatIsKilledLeavesTicks(boolean isEncrypted) throws IOException {
    if (isEncrypted) {
      Keys.Pair pair = Keys.newPair();
      saver.settings =
          "encryption: {recipients: [%s], link-key: %s}"
              .formatted(pair.recipient(), Keys.newLinkKey());
      saver.environment = new HashMap<>(saver.environment);
      saver.environment.put(
          "FIREWEED_IDENTITY",
          Files.writeString(folder.resolve("kit"), pair.identity()).toString());
    }
    try (LoggedProcess agent = saver.agentProcess()) {
      Eventually.within(Member.PATIENCE, agent::log, () -> agent.log().contains("watching"));
      writeAndCompactWhileItHangs(agent::log);
      agent.signal("KILL");
      int _ = agent.awaitEnd();
    }
    requireNoHole();
  }

  @Test
  void aStoreThatWasOnlySlowGetsNoCopiesAndHasNotFailed() throws IOException {
    try (RunningAgent agent = saver.agent().awaitWatching(1)) {
      saver.command().requireSuccess();
      writeAndCompactWhileItHangs(agent::log);
      answer.complete(new FaultyProxy.Pass());
      agent.await(RunningAgent.stored(4).and(RunningAgent.raising()));
      Eventually.within(Member.PATIENCE, agent::log, () -> spooledRevision() == 0);
      saver.command().requireSuccess();
      assertThat(agent.log()).doesNotContain("spool", "fail");
    }
  }

  @Test
  void theAgentsStatusDoesNotWaitForThePlans() throws IOException {
    try (RunningAgent agent = saver.agent().awaitWatching(1)) {
      saver.command().requireSuccess();
      agent.await(RunningAgent.raising());
      proxy.treat(request ->
          request.target().contains("plans")
              ? new FaultyProxy.Delay(Duration.ofMinutes(3))
              : new FaultyProxy.Pass());

      ProgramRun status = saver.fireweed("status", "-c", saver.configuration());
      proxy.treat(_ -> new FaultyProxy.Pass());

      assertThat(status.requireSuccess().out()).contains("covered");
      assertThat(status.err()).contains("cannot look for an open recovery plan: no answer within");
    }
  }

  private void writeAndCompactWhileItHangs(Supplier<String> log) {
    answer = new CompletableFuture<>();
    site.client().put("a", "1");
    site.client().put("a", "2");
    site.client().put("a", "3");
    Eventually.within(Member.PATIENCE, log, () -> spooledRevision() == 4);
    site.etcdctl("compact 4");
  }

  private long spooledRevision() {
    return KeptHead.all(saver.workDir, _ -> {}).stream()
        .flatMap(kept -> kept.spooled().stream())
        .mapToLong(ObjectName::to)
        .max()
        .orElse(0);
  }

  private void dropRequests() {
    answer.complete(new FaultyProxy.Fail(503, "SlowDown"));
    answer = CompletableFuture.completedFuture(new FaultyProxy.Pass());
  }

  private void requireNoHole() throws IOException {
    dropRequests();
    site.client().put("b", "4");
    saver.command().requireSuccess();
    assertThat(saver.contents("@rev:3").pairs()).containsExactly("a=2");
    assertThat(saver.read("status", "").requireSuccess().out()).contains("0 holes");
    assertThat(saver.read("verify", "").requireSuccess().out()).doesNotContain("hole");
  }
}
