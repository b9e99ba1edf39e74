package io.fireweed.it.node.plans;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.LoggedProcess;
import io.fireweed.it.backup.RunningAgent;
import io.fireweed.it.node.site.Call;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.it.node.site.Site;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Going back brings back the keys whose lease has ten minutes or more, unless they are locks.
@Tag("recovery")
@Tag("release")
class LeasedDataIT extends Scenarios {
  private static final long MONTH = Duration.ofDays(30).toSeconds();
  private static final String DROP = " --drop-stale-locks";
  private static final String KEEP = DROP + "=false";

  private final Map<String, String> earlier = new HashMap<>();
  private long revision;

  @BeforeEach
  void useOneMember() {
    site.size = 1;
  }

  /// Puts some keys with one new lease. {@return its id}
  private long hold(long seconds, String... keys) {
    long lease = m1.ask(client -> client.grantLease(0, Duration.ofSeconds(seconds)));
    for (String key : keys) {
      m1.etcdctl("put %s held --lease %x".formatted(key, lease)).requireSuccess();
    }
    return lease;
  }

  private void revoke(long lease) {
    m1.etcdctl("lease revoke %x".formatted(lease)).requireSuccess();
  }

  private void markGood() {
    earlier.putAll(m1.keys());
    revision = m1.header().getRevision();
  }

  private String extract(String source, String file) {
    return "extract %s@rev:%d --output %s".formatted(source, revision, site.folder.resolve(file));
  }

  private String restore(String members, String directory) {
    return "restore @rev:%d --members %s --output-dir %s"
        .formatted(revision, members, site.folder.resolve(directory));
  }

  private String recover() {
    return "recover --at rev:" + revision;
  }

  /// {@return the commands that write the point to the files of [#results]}
  private List<String> waysBack(String name) {
    Path now = site.folder.resolve(name + "-now.db");
    m1.etcdctl("snapshot save " + now).requireSuccess();
    return List.of(
        extract("", name + "-1.db"),
        extract(now.toString(), name + "-2.db"),
        restore(site.initialCluster(m1), name));
  }

  private List<Path> results(String name) {
    return List.of(name + "-1.db", name + "-2.db", name + "/m1/member/snap/db").stream()
        .map(site.folder::resolve)
        .toList();
  }

  private String keysIn(Path db) {
    return m1.fireweed("ls " + db).ends(0).text();
  }

  private void recoverWithout(String... keys) {
    m1.kill();
    assertThat(site.recover()).doesNotContain("[stale-locks]");
    List.of(keys).forEach(earlier::remove);
    site.forgetAllBut(earlier);
    site.requireRecovered();
  }

  @Test
  void overwrittenAndDeletedKeysComeBackWithTheirLeases() {
    site.begin();
    long lease = hold(MONTH, "/overwritten");
    hold(MONTH, "/deleted");
    hold(600, "/at-the-limit");
    hold(599, "/short");
    hold(MONTH, "/after-the-plan");
    markGood();
    m1.put("/overwritten");
    List.of("/deleted", "/at-the-limit", "/short").forEach(m1::delete);
    site.backup();

    waysBack("a").forEach(words -> m1.fireweed(words).ends(0, "leaving out 1 key", "/short"));
    for (Path db : results("a")) {
      assertThat(keysIn(db))
          .contains("/overwritten", "/deleted", "/at-the-limit")
          .doesNotContain("/short");
    }
    m1.fireweed(recover()).ends(0, "leaving out 1 key", "/short");
    m1.put("/after-the-plan");
    site.backup();
    recoverWithout("/short");

    assertThat(m1.etcdctl("lease timetolive --keys %x".formatted(lease)).requireSuccess().out())
        .contains("TTL(" + MONTH + "s)", "/overwritten");
  }

  @Test
  void aKeyThatAnotherLeaseHasHeldNeedsAChoice() {
    site.begin();
    String[] taken = {"/taken", "/taken-and-freed", "/taken-and-overwritten"};
    hold(900, taken);
    hold(900, "/deleted");
    long own = hold(900, "/returned");
    markGood();
    hold(900, taken);
    hold(900, "/returned");
    m1.etcdctl("put /returned held --lease %x".formatted(own)).requireSuccess();
    List.of("/taken-and-freed", "/deleted").forEach(m1::delete);
    m1.put("/taken-and-overwritten");
    site.backup();

    List<String> ways = waysBack("a");
    for (String words : List.of(ways.get(0), ways.get(1), ways.get(2), recover())) {
      Call call = m1.fireweed(words).ends(4, "[stale-locks]", "3 keys", DROP + "=true", KEEP);
      assertThat(call.text()).contains(taken).doesNotContain("/deleted", "/returned");
    }
    assertThat(results("a")).allSatisfy(db -> assertThat(db).doesNotExist());
    m1.fireweed(extract("", "part.db") + " --prefix /deleted").ends(0);

    ways.forEach(words -> m1.fireweed(words + DROP).ends(0, "leaving out 3 keys"));
    results("a").forEach(db -> assertThat(keysIn(db)).contains("/deleted").doesNotContain(taken));
    waysBack("b").forEach(words -> m1.fireweed(words + KEEP).ends(0, "warning: [stale-locks]"));
    results("b").forEach(db -> assertThat(keysIn(db)).contains("/deleted").contains(taken));

    // Each call that builds members of one cluster needs the choice.
    String two = "a=http://127.0.0.1:1,b=http://127.0.0.1:2 --bump 1000";
    m1.fireweed(restore(two, "c") + DROP).ends(0);
    m1.fireweed(restore(two, "d")).ends(4, "[stale-locks]", KEEP);
    m1.fireweed(restore(two, "d") + DROP).ends(0, "the same 3 keys");

    m1.fireweed(recover() + DROP).ends(0, "locks     3 keys");
    recoverWithout(taken);
  }

  @Test
  @Tag("soak")
  void aKeyThatIsTakenAfterThePlanNeedsANewPlan() {
    site.begin();
    hold(900, "/leader");
    markGood();
    site.write("undone");
    site.backup();
    m1.fireweed(recover()).ends(0);
    hold(900, "/leader");
    m1.delete("/leader");
    site.backup();
    m1.kill();

    m1.node("recover").ends(4, "[stale-locks]", "/leader");
    m1.fireweed("recover cancel").ends(0);
    m1.fireweed(recover()).ends(4, "[stale-locks]", KEEP);
    m1.fireweed(recover() + DROP).ends(0);
    recoverWithout("/leader");
  }

  @Test
  void etcdsOwnLocksStayOutHoweverLongTheirLease() {
    site.begin();
    long session = hold(3600, "/note");
    String second = "/second/%x".formatted(session);
    m1.etcdctl("put %s x --lease %x".formatted(second, session)).requireSuccess();
    String lock;
    try (LoggedProcess holder =
        LoggedProcess.start(
            List.of(
                m1.kind.programs().etcdctl().toString(),
                "lock",
                "--ttl=3600",
                "--endpoints=" + m1.clientUrl,
                "/mutex"),
            site.folder.resolve("lock.log"))) {
      holder.awaitLog("/mutex/");
      site.backup();
      markGood();
      lock = earlier.keySet().stream().filter(key -> key.startsWith("/mutex/")).findAny().get();
      holder.stop();
    }
    assertThat(m1.keys()).doesNotContainKey(lock);
    revoke(session);
    site.backup();

    m1.fireweed(recover()).ends(0, "leaving out 2 keys", lock, second);
    recoverWithout(lock, second);
    m1.etcdctl("lock /mutex true").requireSuccess();
  }

  /// A point gives such a lease the TTL of another.
  @Test
  void aLeaseThatNoBackupHasSeenIsNotTakenForLong() {
    site.begin();
    hold(MONTH, "/data");
    long brief = hold(60, "/leader");
    markGood();
    revoke(brief);
    site.backup();

    m1.fireweed(extract("", "a.db")).ends(0, "leaving out 1 key", "/leader");
  }

  @Test
  void aLongLeaseThatOnlyTheAgentHasSeenComesBack() throws IOException {
    site.every = "1h";
    site.begin();
    long lease;
    try (RunningAgent agent = m1.agent().awaitWatching(m1.header().getRevision())) {
      lease = hold(MONTH, "/data");
      markGood();
      // A later tick brings a TTL that the member was slow to tell.
      Eventually.within(
          Site.PATIENCE,
          agent::log,
          () -> {
            agent.await(RunningAgent.stored(site.write("undone")));
            Call call = m1.fireweed(restore(site.initialCluster(m1), "a") + " --dry-run");
            return call.exitCode() == 0 && !call.text().contains("lack the TTL");
          });
      revoke(lease);
      site.backup();
    }

    m1.fireweed(recover()).ends(0);
    recoverWithout();
    assertThat(m1.etcdctl("lease timetolive %x".formatted(lease)).requireSuccess().out())
        .contains("TTL(" + MONTH + "s)");
  }

  @Test
  void aKeyThatVanishedInAGapComesBackAndIsNamed() {
    site.begin();
    hold(MONTH, "/data");
    site.backup();
    markGood();
    m1.delete("/data");
    m1.put("after", "also-after");
    m1.compact();
    site.backup();

    m1.fireweed(extract("", "a.db")).ends(0, "another lease may have held", "/data");

    assertThat(keysIn(site.folder.resolve("a.db"))).contains("/data");
  }
}
