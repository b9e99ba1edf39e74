package io.fireweed.it.node.plans;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.RestoreRecord;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Call;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.it.node.site.Site;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Keys that had a lease at an earlier point, and were deleted or moved to another lease since.
@Tag("recovery")
@Tag("release")
class StaleLocksIT extends Scenarios {
  private static final String WARNING = "warning: [stale-locks]";
  private static final String FLAG = " --drop-stale-locks";
  private static final String KEEP = FLAG + "=false";
  private static final List<String> STALE = List.of("/leader", "/released", "/app/events/a/b");
  private static final List<String> HARMLESS =
      List.of(
          "/held",
          "/taken-again",
          "/registry/events/shop/started",
          "/registry/masterleases/10.0.0.1",
          "/tenant/events/shop/started");

  private final Map<String, String> pinned = new HashMap<>();

  /// {@return the longest lease whose keys count as locks}
  private String grant() {
    return grant(599);
  }

  private String grant(int seconds) {
    return m1.etcdctl("lease grant " + seconds)
        .requireSuccess()
        .out()
        .split(" ", -1)[1]
        .replaceFirst("^0+", "");
  }

  private void put(String key, String lease) {
    String value = key.startsWith("/tenant/") ? "k8s:enc:" + lease : "x".repeat(key.length() * 90);
    m1.etcdctl("put %s %s --lease %s".formatted(key, value, lease)).requireSuccess();
  }

  /// The last write before the pin is a lock that moves. {@return the revision of the pin}
  private long pinAndPassLocksOn() {
    site.begin();
    String first = grant();
    HARMLESS.forEach(key -> put(key, first));
    m1.put("/plain");
    STALE.reversed().forEach(key -> put(key, first));
    site.backup();
    m1.fireweed("pin " + site.repository + "@latest --name good").ends(0);
    pinned.putAll(m1.keys());
    long revision = m1.header().getRevision();

    String second = grant();
    List.of("/leader", "/registry/masterleases/10.0.0.1").forEach(key -> put(key, second));
    List.of("/released", "/app/events/a/b", "/taken-again", "/plain").forEach(m1::delete);
    List.of("/registry/events/shop/started", "/tenant/events/shop/started").forEach(m1::delete);
    List.of("/held", "/taken-again").forEach(key -> put(key, first));
    site.write("undone");
    site.backup();
    return revision;
  }

  private void expectPinWithoutStaleLocks() {
    STALE.forEach(pinned::remove);
    site.forgetAllBut(pinned);
  }

  private static void requireNamed(String said) {
    assertThat(said).contains("3 keys").contains(STALE).doesNotContain(HARMLESS);
    assertThat(said).doesNotContain("/plain");
  }

  private String restore(String point, String directory) {
    return "restore %s@%s --members %s --output-dir %s"
        .formatted(site.repository, point, site.initialCluster(m1), site.folder.resolve(directory));
  }

  private String extract(String point, String file) {
    return "extract %s --output %s".formatted(point, site.folder.resolve(file));
  }

  @Test
  void everyWayToAnEarlierPointLeavesThemOutUnlessTheyAreKept() throws IOException {
    site.size = 1;
    long revision = pinAndPassLocksOn();
    Path saved = site.folder.resolve("now.db");
    m1.etcdctl("snapshot save " + saved).requireSuccess();
    String pin = site.repository + "@pin:good";

    for (String flag : List.of("", KEEP)) {
      for (String words :
          List.of(
              restore("pin:good", "a") + " --dry-run",
              extract(pin, "a.db" + flag.length()),
              extract(saved + "@rev:" + revision, "b.db" + flag.length()),
              "recover --at pin:good --dry-run")) {
        requireNamed(
            m1.fireweed(words + flag).ends(0, flag.isEmpty() ? "leaving out" : WARNING).text());
      }
    }
    assertThat(m1.fireweed("ls " + site.folder.resolve("b.db0")).ends(0).text())
        .contains(HARMLESS)
        .doesNotContain(STALE);
    requireNamed(
        m1.fireweed(restore("rev:" + revision, "a") + " --bump none").ends(0, WARNING).text());
    m1.fireweed("recover --at pin:good" + KEEP).ends(0, WARNING);
    for (String words :
        List.of(
            restore("latest", "b") + " --dry-run",
            restore("rev:5", "b") + " --dry-run",
            extract(pin, "c.db") + " --prefix /held")) {
      assertThat(m1.fireweed(words).ends(0).text()).doesNotContain("stale-locks", "leaving out");
    }
    m1.kill();
    requireNamed(m1.node("recover").ends(0, WARNING).text());

    site.forgetAllBut(pinned);
    site.requireRecovered();
    assertThat(site.plan().definition().findDroppedLocks()).isEmpty();
  }

  @Test
  void aPlanLeavesThemOutOnAllMachinesBeforeAClientStarts() throws IOException {
    for (Box box : site.all()) {
      box.settings =
          "clients: {stop: 'true', start: '%s get --prefix / --keys-only --endpoints %s >%s'}"
              .formatted(box.kind.programs().etcdctl(), box.clientUrl, box.home.resolve("seen"));
    }
    pinAndPassLocksOn();

    Call written = m1.fireweed("recover --at pin:good").ends(0, "locks     3 keys");
    requireNamed(written.text());
    m1.fireweed("recover status -w json").ends(0, "\"dropped_locks\":3");
    site.all().forEach(Box::kill);
    assertThat(written.text() + site.recover()).doesNotContain(WARNING);

    for (Box box : site.all()) {
      assertThat(Files.readAllLines(box.home.resolve("seen")))
          .containsAll(HARMLESS)
          .doesNotContainAnyElementsOf(STALE);
    }
    Optional.ofNullable(System.getProperty("record"))
        .ifPresent(to -> Site.run("cp", "-r", site.store().resolve("plans"), to));
    expectPinWithoutStaleLocks();
    site.requireRecovered();
    site.requireBackupsGoOn();
    site.backup(m2);
    m1.fireweed("points --max-age 1h").ends(0);
  }

  @Test
  void aMemberThatJoinsTheFounderLacksThemToo() {
    site.size = 2;
    pinAndPassLocksOn();
    m1.fireweed("recover --at pin:good --founder m1").ends(0);
    site.all().forEach(Box::kill);

    site.finish(List.of(m1.node("restore"), m2.node("join")), 0);

    expectPinWithoutStaleLocks();
    site.requireRecovered();
  }

  @Test
  void aLockThatMovesAfterThePlanNeedsANewPlan() {
    site.size = 1;
    pinAndPassLocksOn();
    m1.fireweed("recover --at pin:good").ends(0);
    put("/held", grant());
    m1.delete("/taken-again");
    site.backup();
    m1.kill();

    Call call = m1.node("recover").ends(4, "[stale-locks]", "1 key ", "/held");
    assertThat(call.text()).doesNotContain("/taken-again", "/leader");

    m1.fireweed("recover cancel").ends(0);
    m1.fireweed("recover --at pin:good").ends(0, "locks     5 keys");
    site.recover();
    List.of("/held", "/taken-again").forEach(pinned::remove);
    expectPinWithoutStaleLocks();
    site.requireRecovered();
  }

  /// The lost segment leaves no way to build a later db, so the refusal shows that none is needed.
  @Test
  @Tag("soak")
  void theMachineReadsOnlyTheLaterChanges() throws IOException {
    site.size = 1;
    long revision = pinAndPassLocksOn();
    m1.fireweed("recover --at pin:good").ends(0);
    List<Path> lost = objects(ObjectKind.SEGMENT, revision);
    put("/held", grant());
    site.backup();
    m1.kill();
    for (Path segment : lost) {
      Files.delete(segment);
    }

    m1.node("recover").ends(4, "[stale-locks]", "1 key ", "/held");
  }

  /// {@return the stored objects of a kind that end after a revision}
  private List<Path> objects(ObjectKind kind, long after) throws IOException {
    try (Stream<Path> files = Files.walk(site.store())) {
      List<Path> found =
          files
              .filter(file ->
                  ObjectName.parse(file.getFileName().toString())
                      .filter(name -> name.kind() == kind && name.to() > after)
                      .isPresent())
              .toList();
      assertThat(found).isNotEmpty();
      return found;
    }
  }

  @Test
  void aNewestBackupThatCannotBeBuiltStopsNothingAndIsALoss() throws IOException {
    site.size = 1;
    pinAndPassLocksOn();
    m1.kill();
    site.recover();
    site.backup();
    for (Path base : objects(ObjectKind.BASE, 1_000_000)) {
      byte[] bytes = Files.readAllBytes(base);
      bytes[bytes.length - 20] ^= 1;
      Files.delete(base);
      Files.write(base, bytes);
    }
    String pin = site.repository + "@pin:good";
    String loss = "old locks may return";
    m1.fireweed(extract(pin, "a.db")).ends(3, loss);
    assertThat(site.folder.resolve("a.db")).exists();
    m1.fireweed(extract(pin, "b.db") + KEEP).ends(0, "[check-skipped]");
    m1.fireweed("recover --at pin:good").ends(3, loss, "open");
  }

  @Test
  void locksThatMovedAfterAnEarlierRecoveryCount() {
    site.size = 1;
    pinAndPassLocksOn();
    m1.kill();
    site.recover();
    put("/held", grant());
    site.backup();

    m1.fireweed("recover --at pin:good --dry-run").ends(0, "leaving out 4 keys", "/held");
  }

  /// The recovered cluster has the old locks again, so its backup shows nothing.
  private String goBackWithTheLocks() {
    m1.fireweed("recover --at pin:good" + KEEP).ends(0, WARNING);
    m1.kill();
    String said = m1.node("recover").ends(0).text();
    site.forgetAllBut(pinned);
    site.backup();
    return said;
  }

  @Test
  void aSecondTryLeavesOutWhatTheFirstBroughtBack() {
    site.size = 1;
    long revision = pinAndPassLocksOn();
    assertThat(goBackWithTheLocks())
        .contains("the plan goes back to revision " + revision + " of the backups")
        .doesNotContain("the backups reach");

    String restore = restore("pin:good", "a") + " --dry-run";
    requireNamed(m1.fireweed(restore + FLAG).ends(0, "leaving out").text());
    assertThat(m1.fireweed(restore + KEEP).ends(0, WARNING, "without" + KEEP).text())
        .contains("the repository keeps the later backups")
        .doesNotContain("salvage");
    m1.fireweed(restore + " --bump none").ends(0, "without --bump none");
    m1.fireweed(restore("latest", "a") + " --dry-run").ends(0, "salvage may have it");
    requireNamed(m1.fireweed("recover --at pin:good").ends(0, "locks     3 keys").text());
    m1.kill();
    assertThat(site.recover()).doesNotContain(WARNING, "[check-skipped]");

    expectPinWithoutStaleLocks();
    site.requireRecovered();
  }

  @Test
  void everyClusterSinceThePointCountsUnlessAnotherWentOnFromItsEnd() {
    site.size = 1;
    pinAndPassLocksOn();
    String first = m1.etcdctl("get /held -w fields").requireSuccess().out();
    long lease = Long.parseLong(first.replaceAll("(?s).*\"Lease\" : (\\d+).*", "$1"));
    m1.kill();
    site.recover();
    put("/released", Long.toHexString(lease));
    put("/held", grant());
    site.backup();
    goBackWithTheLocks();

    Call call = m1.fireweed("recover --at pin:good --dry-run").ends(0, "leaving out 3 keys");

    assertThat(call.text())
        .contains("/held (moved)", "/leader (moved)")
        .doesNotContain("/released");
  }

  @Test
  void aReplacedHistoryThatIsGoneIsNamedAndStopsNothing() throws IOException {
    site.size = 1;
    long revision = pinAndPassLocksOn();
    List<Path> lost = objects(ObjectKind.SEGMENT, revision);
    goBackWithTheLocks();
    put("/held", grant());
    site.backup();
    for (Path segment : lost) {
      Files.delete(segment);
    }

    m1.fireweed(restore("pin:good", "a") + " --dry-run" + FLAG)
        .ends(0, "leaving out 1 key", "/held", "other old locks may come back", "of history");
  }

  /// A transaction in the log would take the other branch on a point that has the lock.
  @Test
  void aLogWithoutItsDbIsReplayedOnThePointWithoutThem() throws IOException {
    site.size = 1;
    pinAndPassLocksOn();
    m1.fireweed("recover --at pin:good").ends(0);
    m1.kill();
    site.recover();
    expectPinWithoutStaleLocks();
    site.write("unsaved");
    m1.noteCommitted();
    m1.kill();
    Files.delete(m1.db());

    site.recover();

    site.requireRecovered();
  }

  @Test
  void soIsTheLogOfAClusterThatWasRestoredByHand() throws IOException {
    site.size = 1;
    pinAndPassLocksOn();
    m1.kill();
    m1.fireweed(restore("pin:good", "a") + FLAG).ends(0);
    m1.putBack(site.folder.resolve("a/m1"));
    m1.start();
    site.backup();
    m1.put("/unsaved");
    Map<String, String> keys = m1.keys();
    m1.noteCommitted();
    m1.kill();
    site.awaitStaleBackup();
    Files.delete(m1.db());

    m1.node("recover --directory use").ends(3, "may not be the state");

    assertThat(m1.keys()).doesNotContainKey("/leader").isEqualTo(keys);
  }

  /// Restores two members, as each of their machines would.
  private Call restoreTwo(String directory, String flags) {
    return m1.fireweed(
        "restore %s@pin:good --members a=http://127.0.0.1:1,b=http://127.0.0.1:2 --bump 1000 --output-dir %s%s"
            .formatted(site.repository, site.folder.resolve(directory), flags));
  }

  private String keysIn(String member) {
    return m1.fireweed("ls " + site.folder.resolve(member + "/member/snap/db")).ends(0).text();
  }

  @Test
  void aRepeatedRestoreLeavesOutTheSameKeys() throws IOException {
    site.size = 1;
    pinAndPassLocksOn();
    String token = " --token same";
    restoreTwo("first", token).ends(0);
    restoreTwo("first-unnamed", "").ends(0);
    m1.delete("/taken-again");
    site.backup();

    restoreTwo("second", FLAG + token).ends(0, "the same 3 keys");
    restoreTwo("second-unnamed", FLAG).ends(0, "the same 3 keys");

    assertThat(keysIn("second/b")).contains(HARMLESS).doesNotContain(STALE);
    assertThat(site.catalog().restores().values().stream().map(RestoreRecord::clusterId).distinct())
        .hasSize(2);

    put("/held", grant());
    site.backup();
    restoreTwo("third", token).ends(4, "[stale-locks]", "/held", "another --token");
    restoreTwo("other", FLAG + " --token other").ends(0, "5 keys");
  }

  @Test
  void aRestoreThatKeepsThemNeverJoinsTheOthers() {
    site.size = 1;
    pinAndPassLocksOn();
    restoreTwo("a", FLAG + " --token dropped").ends(0);
    restoreTwo("b", KEEP + " --token kept").ends(0);
    restoreTwo("c", FLAG).ends(0);

    restoreTwo("d", KEEP + " --token dropped").ends(4, "[stale-locks]", FLAG + "=true", "--token");
    restoreTwo("d", FLAG + " --token kept").ends(4, "[stale-locks]", "with" + KEEP);

    assertThat(site.folder.resolve("d")).doesNotExist();
    restoreTwo("d", KEEP + " --token kept").ends(0);
    restoreTwo("e", KEEP).ends(0, "will not form a cluster");
  }

  @Test
  void restoreAndExtractLeaveThemOut() {
    site.size = 1;
    pinAndPassLocksOn();
    String extract = extract(site.repository + "@pin:good", "a.db") + FLAG;
    m1.fireweed("recover" + FLAG).ends(2, "--at");
    m1.fireweed(restore("pin:good", "a") + " --bump none" + FLAG).ends(2, "--bump");
    m1.fireweed(extract + " --bump none").ends(2, "--bump");

    requireNamed(m1.fireweed(extract).ends(0).text());
    String listed = m1.fireweed("ls " + site.folder.resolve("a.db")).ends(0).text();
    assertThat(listed).contains(HARMLESS).doesNotContain(STALE);
    m1.fireweed(
            "restore %s --members m1=%s%s".formatted(site.folder.resolve("a.db"), m1.peerUrl, FLAG))
        .ends(2, "repository");

    m1.kill();
    String said = m1.fireweed(restore("pin:good", "a") + FLAG).ends(0).text();
    requireNamed(said);
    assertThat(said).doesNotContain(WARNING);
    m1.putBack(site.folder.resolve("a/m1"));
    m1.start();
    expectPinWithoutStaleLocks();
    site.requireRecovered();
    site.requireBackupsGoOn();
  }

  /// The end of a lease deletes several keys at once too, and a lock may have moved before the
  /// accident. Neither makes a lock come back.
  @Test
  void keysThatWereDeletedTogetherWithOthersComeBack() {
    site.size = 1;
    site.begin();
    List<String> data =
        List.of("/app/session", "/app/web-1", "/own/a", "/own/b", "/long/a", "/long/b", "/kept");
    String living = grant();
    String ended = grant();
    String revoked = grant(3600);
    String mutex = "/app/mutex/" + living;
    List<String> locks =
        List.of("/app/leader", "/ended/leader", "/ended/member", "/released", mutex);
    List.of("/long/a", "/long/b").forEach(key -> put(key, revoked));
    List.of(mutex, "/kept").forEach(key -> put(key, living));
    put("/app/session", grant());
    List.of("/app/web-1", "/app/leader", "/own/a", "/own/b", "/released")
        .forEach(key -> put(key, living));
    List.of("/ended/leader", "/ended/member").forEach(key -> put(key, ended));
    m1.put("/app/plain");
    site.backup();
    pinned.putAll(m1.keys());
    long revision = m1.header().getRevision();

    put("/app/leader", grant());
    m1.delete("/released");
    put("/kept", "0");
    List.of(
            "lease revoke " + ended,
            "lease revoke " + revoked,
            "del --prefix /own/",
            "del --prefix /app/")
        .forEach(words -> m1.etcdctl(words).requireSuccess());
    String rival = grant();
    put("/app/mutex/" + rival, rival);
    site.backup();
    Path saved = site.folder.resolve("now.db");
    m1.etcdctl("snapshot save " + saved).requireSuccess();

    // The file no longer knows how long the revoked lease was.
    assertThat(m1.fireweed(extract(saved + "@rev:" + revision, "a.db")).ends(0, "7 keys").text())
        .contains(locks)
        .doesNotContain(data.stream().filter(key -> !key.startsWith("/long/")).toList());
    assertThat(m1.fireweed("recover --at rev:" + revision).ends(0, "leaving out 5 keys").text())
        .contains(locks)
        .doesNotContain(data);
    m1.kill();
    site.recover();
    locks.forEach(pinned::remove);
    site.forgetAllBut(pinned);
    site.requireRecovered();
  }

  @Test
  void keysThatVanishedInAGapMayBeDataAndAreALoss() {
    site.size = 1;
    site.begin();
    put("/app/web-1", grant());
    m1.put("/app/plain");
    site.backup();
    m1.fireweed("pin " + site.repository + "@latest --name good").ends(0);
    m1.etcdctl("del --prefix /app/").requireSuccess();
    site.expectLost("/app/plain");
    m1.put("after", "also-after");
    m1.compact();
    site.backup();

    String pin = site.repository + "@pin:good";
    m1.fireweed(extract(pin, "a.db")).ends(3, "/app/web-1 (vanished)", KEEP);
    m1.fireweed(extract(pin, "b.db") + KEEP).ends(0);
  }

  @Test
  @Tag("soak")
  void theEndOfAReplacedClusterIsAnEarlierPoint() throws IOException {
    site.size = 1;
    pinAndPassLocksOn();
    String history = site.catalog().folders().getFirst().id();
    m1.kill();
    site.recover();
    put("/held", grant());
    site.backup();

    m1.fireweed(restore("latest", "a") + " --dry-run --history " + history)
        .ends(3, "leaving out 1 key", "/held (moved)");
  }

  /// Members with other keys must never get one cluster id.
  @Test
  void aRestoreWithoutThemMakesAnotherCluster() {
    site.size = 1;
    pinAndPassLocksOn();
    String words = restore("pin:good", "a") + " --bump 1000 --dry-run";
    Function<String, List<String>> token =
        more ->
            Stream.of(m1.fireweed(words + more).ends(0).text().split("[^a-z0-9-]+", -1))
                .filter(word -> word.matches("fireweed-[0-9a-f]{16}"))
                .distinct()
                .toList();

    assertThat(token.apply(FLAG))
        .hasSize(1)
        .isEqualTo(token.apply(FLAG))
        .isNotEqualTo(token.apply(KEEP));
  }
}
