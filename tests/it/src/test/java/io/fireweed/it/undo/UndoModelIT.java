package io.fireweed.it.undo;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.EtcdPrograms;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.fixtures.RealEtcd;
import io.fireweed.fixtures.SeededRandom;
import io.fireweed.fixtures.TestTier;
import io.fireweed.fixtures.Unencrypted;
import io.fireweed.it.backup.RunningAgent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `fireweed undo` on plain keys, and on deleted objects that are written without an API server.
/// The model is three maps: before the change, after it, and now.
@Tag("undo")
@Tag("release")
class UndoModelIT {
  private static final int KEYS = 30;
  private static final Duration PATIENCE = Duration.ofMinutes(5);
  private static final String CONFIRM = " --confirm --settle 0s";
  private static final String DB = "/registry/secrets/shop/db";
  private static final String SETTINGS = "/registry/configmaps/shop/";

  @TempDir Path folder;
  private RealEtcd etcd;
  private Desk desk;

  @BeforeEach
  void start() throws IOException {
    etcd = RealEtcd.start(EtcdPrograms.assumeFrom("3.5"), folder.resolve("m"));
    desk = new Desk(folder, etcd);
    Files.writeString(
        folder.resolve("fireweed.yaml"),
        "repository: backups\nmachine-id: a\ncluster: {name: prod, endpoints: ['%s']}\nbackup: {same-disk: accept, work-dir: work}\n"
                .formatted(etcd.clientUrl())
            + Unencrypted.SETTING);
    desk.put("/first", "1");
  }

  @AfterEach
  void stop() {
    try (RealEtcd _ = etcd;
        Desk _ = desk) {
      // Both are null if etcd is missing.
    }
  }

  @Test
  void aKeyGoesBackIfItStillHasTheValueOfTheChange() {
    AtomicInteger rounds = new AtomicInteger();
    SeededRandom.check(
        TestTier.rounds(3, 10), random -> round("/r" + rounds.incrementAndGet(), random));
  }

  private void round(String top, Random random) {
    write(top, 2 * KEYS, random);
    Map<String, String> before = desk.values();
    long since = desk.revision();
    write(top, KEYS, random);
    Map<String, String> after = desk.values();
    long until = desk.revision();
    write(top, random.nextInt(KEYS / 2), random);
    Map<String, String> now = desk.values();
    fireweed("backup").requireSuccess();
    boolean overwrites = random.nextBoolean();
    String prefix = top + (random.nextBoolean() ? "/" : "/1");

    Map<String, String> wanted = new TreeMap<>(now);
    int conflictCount = 0;
    for (int i = 0; i < KEYS; i++) {
      String key = top + "/" + i;
      String earlier = before.get(key);
      if (key.startsWith(prefix)
          && !Objects.equals(earlier, after.get(key))
          && !Objects.equals(earlier, now.get(key))) {
        boolean isConflict = !Objects.equals(after.get(key), now.get(key));
        conflictCount += isConflict ? 1 : 0;
        if (overwrites || !isConflict) {
          wanted.compute(key, (_, _) -> earlier);
        }
      }
    }

    String undo = "undo --since rev:%d --until rev:%d --prefix %s".formatted(since, until, prefix);
    String preview = fireweed(undo).requireExit(conflictCount > 0 ? 4 : 0).out();
    assertThat(preview.lines().filter(line -> line.startsWith("conflict"))).hasSize(conflictCount);
    if (conflictCount > 0) {
      fireweed(undo + " --confirm").requireExit(4);
    }
    assertThat(desk.values()).isEqualTo(now);
    String decided = undo + (overwrites ? " --overwrite" : " --keep-later") + " --confirm";
    String done = fireweed(decided).requireSuccess().out();
    assertThat(desk.values()).isEqualTo(wanted);
    assertThat(fireweed(decided).requireSuccess().out()).contains("nothing to");
    if (!wanted.equals(now)) {
      fireweed("backup").requireSuccess();
      takeBack(done, "").requireSuccess();
      assertThat(desk.values()).isEqualTo(now);
    }
  }

  @Test
  void oneActOfAnApplicationGoesBackWholeByItsName() {
    IntStream.range(0, 600)
        .forEach(i -> desk.put("/app/" + (i % 2 == 0 ? "users/" : "roles/") + i, "v"));
    desk.put("/app/index", "600");
    Map<String, String> wanted = desk.values();
    // Otherwise these writes and the next would be one change.
    etcd.etcdctl("compact", Long.toString(desk.put("/first", "1"))).requireSuccess();
    fireweed("backup").requireSuccess();
    desk.put("/other/key", "1");
    long name = desk.put("/app/index", "0");
    etcd.etcdctl("del", "--prefix", "/app/users/").requireSuccess();
    etcd.etcdctl("del", "--prefix", "/app/roles/").requireSuccess();
    fireweed("backup").requireSuccess();

    assertThat(fireweed("undo " + (name + 1)).requireExit(5).err()).contains("change " + name);
    ProgramRun done = fireweed("undo " + name + " --confirm").requireSuccess();
    assertThat(done.out()).contains("/app/index  \"0\" -> \"600\"", "and 500 more", "601 written");
    assertThat(done.err()).containsOnlyOnce("restart each client");
    wanted.put("/other/key", "1");
    assertThat(desk.values()).isEqualTo(wanted);
  }

  @Test
  void theWayBackLeavesWhatOthersWroteDuringTheUndo() throws Exception {
    List<String> keys = List.of("/app/a", "/app/b", "/app/c", "/app/d");
    keys.forEach(key -> desk.put(key, "good"));
    long since = desk.revision();
    keys.forEach(key -> desk.put(key, "bad"));
    fireweed("backup").requireSuccess();
    long before = desk.revision();

    CompletableFuture<ProgramRun> undo =
        CompletableFuture.supplyAsync(
            () -> fireweed("undo --since rev:" + since + " --confirm --rate 1"));
    Eventually.within(PATIENCE, () -> "no write", () -> desk.revision() > before || undo.isDone());
    desk.put("/app/fix", "theirs");
    desk.put("/app/a", "theirs");
    String done = undo.get().requireSuccess().out();
    fireweed("backup").requireSuccess();

    assertThat(takeBack(done, "").requireExit(4).out()).contains("1 in conflict");
    takeBack(done, " --keep-later").requireSuccess();
    assertThat(desk.values())
        .containsAllEntriesOf(
            Map.of("/app/a", "theirs", "/app/fix", "theirs", "/app/b", "bad", "/app/d", "bad"));
  }

  @Test
  void aRangeDoesNotEndSilentlyWhereTheBackupsEnd() {
    long since = desk.put("/app/price", "10");
    long saved = desk.put("/app/price", "11");
    fireweed("backup").requireSuccess();
    desk.put("/other/key", "1");
    String undo = "undo --prefix /app/ --since rev:" + since;
    desk.ahead = Duration.ofMinutes(10);
    assertThat(fireweed(undo).requireSuccess().err()).contains("up to " + saved);

    desk.put("/app/rate", "bad");
    assertThat(fireweed(undo + " --confirm").requireExit(4).err())
        .contains("fireweed backup", "--until rev:" + saved);
    assertThat(desk.values()).containsEntry("/app/price", "11");
    fireweed(undo + " --until rev:" + saved).requireSuccess();
    fireweed("backup").requireSuccess();
    fireweed(undo + " --confirm").requireSuccess();
    assertThat(desk.values()).containsEntry("/app/price", "10").doesNotContainKey("/app/rate");
  }

  @Test
  void aNamespaceComesBackAsItWasWhenItWasDeleted() {
    createShop();
    putObject("/registry/configmaps/other/x", "", "");
    putObject(SETTINGS + "early", "", "");
    fireweed("backup").requireSuccess();
    long name = desk.revision() + 1;
    desk.delete("/registry/configmaps/other/x");
    String early = desk.values().get(SETTINGS + "early");
    desk.delete(SETTINGS + "early");
    rotateAndCreate();
    Map<String, String> wanted = desk.values();
    deleteNamespace("shop");
    fireweed("backup").requireSuccess();

    fireweed("undo " + name + " -n shop" + CONFIRM).requireSuccess();
    wanted.put(SETTINGS + "early", early);
    assertThat(desk.values()).isEqualTo(wanted);
  }

  @Test
  void aNamespaceComesBackWithoutWhatTheRangeHasDoneInIt() {
    createShop();
    Map<String, String> wanted = desk.values();
    long since = desk.revision();
    rotateAndCreate();
    deleteNamespace("shop");
    fireweed("backup").requireSuccess();

    fireweed("undo --since rev:" + since + CONFIRM).requireSuccess();
    assertThat(desk.values()).isEqualTo(wanted);
  }

  @Test
  void withAnAgentARangeOfTimesBringsEachNamespaceBackAsItLastWas() throws IOException {
    createShop();
    putObject(SETTINGS + "unwanted", "", "");
    List.of("before", "first", "later")
        .forEach(name -> putObject("/registry/namespaces/" + name, "", ""));
    try (RunningAgent agent =
        new RunningAgent(folder.resolve("fireweed.yaml"), Map.of())
            .awaitWatching(desk.revision())) {
      deleteNamespace("before");
      Instant since = momentAfterAllWrites(agent);
      String first = desk.values().get("/registry/namespaces/first");
      deleteNamespace("first");
      desk.delete(SETTINGS + "unwanted");
      rotateAndCreate();
      Map<String, String> wanted = desk.values();
      deleteNamespace("shop");
      Instant until = momentAfterAllWrites(agent);
      deleteNamespace("later");
      agent.await(RunningAgent.stored(desk.revision()));

      fireweed("undo --kind ns --since " + since + " --until " + until + CONFIRM).requireSuccess();
      wanted.put("/registry/namespaces/first", first);
      wanted.remove("/registry/namespaces/later");
      assertThat(desk.values()).isEqualTo(wanted);
    }
  }

  /// An agent's times are right to about a second, so this returns only two seconds later.
  private Instant momentAfterAllWrites(RunningAgent agent) {
    agent.await(RunningAgent.stored(desk.revision()));
    Instant moment = Instant.now().truncatedTo(ChronoUnit.SECONDS).plusSeconds(1);
    Eventually.within(PATIENCE, agent::log, () -> Instant.now().isAfter(moment.plusSeconds(2)));
    return moment;
  }

  @Test
  void aVolumeWhoseStorageMayBeGoneComesBackOnlyByName() {
    String claim = "/registry/persistentvolumeclaims/shop/data";
    String disk = "/registry/persistentvolumes/disk";
    String retained = "/registry/persistentvolumes/retained";
    String attachment = "/registry/volumeattachments/csi-1";
    String volume =
        "'persistentVolumeReclaimPolicy':'%s','claimRef':{'namespace':'shop','name':'data','uid':'%s'}";
    createShop();
    putObject(claim, "", "'volumeName':'disk'");
    putObject(disk, "", volume.formatted("Delete", claim));
    putObject(retained, "", volume.formatted("Retain", "older"));
    putObject(attachment, "", "");
    String undo = "undo " + (desk.revision() + 1) + CONFIRM;
    desk.delete(claim, attachment, disk, retained);
    fireweed("backup").requireSuccess();

    assertThat(fireweed(undo).requireSuccess().out())
        .contains("its storage may be gone", "will be Lost");
    assertThat(desk.values()).containsKeys(claim, retained).doesNotContainKeys(disk, attachment);
    fireweed(undo + " --name disk").requireSuccess();
    assertThat(desk.values()).containsKey(disk);
  }

  @Test
  void everyListingAdvisesUndoForTheDeletionsOfAnUninstall() {
    String record = "/registry/secrets/shop/sh.helm.release.v1.web.v1";
    Stream.of("pending", "deployed", "uninstalling")
        .forEach(status -> desk.put(record, "k8s:enc:aesgcm:v1:k1:" + status));
    desk.delete(record);
    fireweed("backup").requireSuccess();

    for (String flags : List.of(" --deleted", " --deleted -w json", " -w json")) {
      assertThat(fireweed("changes" + flags).requireSuccess().out())
          .containsPattern("fireweed undo (\\S+ )?" + (desk.revision() - 1) + " --confirm")
          .doesNotContain("put-back");
    }
  }

  private void createShop() {
    putObject("/registry/namespaces/shop", "", "");
    putObject(DB, "", "'password':'old'");
  }

  private void rotateAndCreate() {
    putObject(DB, "", "'password':'rotated'");
    putObject(SETTINGS + "new", "", "");
    putObject(
        SETTINGS + "part",
        ",'ownerReferences':[{'uid':'%snew','controller':true}]".formatted(SETTINGS),
        "");
  }

  private void deleteNamespace(String name) {
    String key = "/registry/namespaces/" + name;
    putObject(key, ",'deletionTimestamp':'2026-01-01T00:00:00Z'", "");
    desk.values().keySet().stream()
        .filter(one -> one.contains("/" + name + "/"))
        .forEach(desk::delete);
    desk.delete(key);
  }

  /// Stores an object whose UID is its key. Its JSON is written with `'`.
  private void putObject(String key, String metadata, String spec) {
    desk.put(
        key,
        "{'apiVersion':'v1','kind':'Thing','metadata':{'uid':'%s'%s},'spec':{%s}}"
            .formatted(key, metadata, spec)
            .replace('\'', '"'));
  }

  private ProgramRun takeBack(String output, String flags) {
    String back = output.substring(output.indexOf("fireweed undo") + "fireweed ".length()).strip();
    return desk.fireweed(List.of((back + flags + " --confirm").split(" ", -1)));
  }

  @Test
  void aCallWithoutAChangeOrWithContradictingFlagsIsWrongUsage() {
    for (String words :
        List.of(
            "",
            " 1",
            " 5 --since 1h",
            " 5 --until 1h",
            " 5 --keep-later --overwrite",
            " 5 --except 9-7",
            " 5 --except x",
            " 5 --prefix=")) {
      fireweed("undo" + words).requireExit(2);
    }
  }

  private void write(String top, int count, Random random) {
    for (int i = 0; i < count; i++) {
      String key = top + "/" + random.nextInt(KEYS);
      if (random.nextInt(3) > 0) {
        desk.put(key, "v" + random.nextInt(3));
      } else {
        desk.delete(key);
      }
    }
  }

  private ProgramRun fireweed(String words) {
    return desk.fireweed(
        List.of((words + " -c " + folder.resolve("fireweed.yaml")).split(" ", -1)));
  }
}
