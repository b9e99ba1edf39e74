package io.fireweed.it.undo;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.api.rpc.TxnRequest;
import io.fireweed.api.rpc.mvcc.KeyValue;
import io.fireweed.fixtures.EtcdPrograms;
import io.fireweed.fixtures.LoggedProcess;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.fixtures.RealEtcd;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Code;
import io.fireweed.format.wire.Bytes;
import io.fireweed.it.served.Ask;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// What `put-back` writes into Go's etcd, and what it leaves alone.
@Tag("undo")
class PutBackIT {
  private static final String TERMINATING = ",\"deletionTimestamp\":\"now\"";
  private static final String EVENT =
      "{\"apiVersion\":\"v1\",\"kind\":\"Event\",\"metadata\":{\"uid\":\"1\"}}";
  private static final String UNDO = "to take it back:";

  @TempDir Path folder;

  private RealEtcd start(String name, String... flags) {
    return RealEtcd.start(EtcdPrograms.assumeFrom("3.4"), folder.resolve(name), flags);
  }

  @Test
  void onlyWhatIsAllowedIsWrittenAndItsOwnCommandTakesItBack() {
    try (RealEtcd etcd = start("m", "--max-txn-ops=2");
        Desk desk = new Desk(folder, etcd)) {
      List.of("a/gone", "a/gone,2", "a/gone3", "a/changed", "a/same", "b")
          .forEach(key -> desk.put(key, "old"));
      for (long lease : List.of(7L, 8L)) {
        desk.client()
            .put(
                Bytes.ofUtf8("a/lease" + lease),
                Bytes.EMPTY,
                desk.client().grantLease(lease, Duration.ofHours(1)));
      }
      String point = desk.save();
      desk.delete("a/gone", "a/gone,2", "a/gone3", "b", "a/lease7");
      desk.client().revokeLease(8);
      desk.put("a/changed", "new");
      long revision = desk.put("a/newer\033[2J", "new");
      Map<String, String> before = desk.values();

      assertThat(
              desk.putBack(point + " --prefix a/ --overwrite --delete-newer")
                  .requireSuccess()
                  .out())
          .containsPattern("lease ended +a/lease8")
          .containsPattern("delete +a/newer.x1b")
          .contains(
              "4 to create, 1 to overwrite, 1 to delete, 1 already as wanted",
              "nothing was changed");
      assertThat(desk.putBack(point + " --prefix a/ --prefix typo --confirm").exitCode())
          .isEqualTo(5);
      assertThat(desk.putBack(point + " --prefix a/new --delete-newer --confirm").exitCode())
          .isEqualTo(5);
      assertThat(desk.putBack(point + " --key a/lease8 --confirm").exitCode()).isEqualTo(4);
      assertThat(desk.revision()).isEqualTo(revision);

      assertThat(
              desk.putBack(point + " --key a/gone,2 --key a/changed --confirm")
                  .requireSuccess()
                  .out())
          .contains("before the first write is " + revision, "1 written and read back");
      assertThat(desk.values())
          .containsEntry("a/gone,2", "old")
          .containsEntry("a/changed", "new")
          .hasSize(before.size() + 1);
      desk.delete("a/gone,2");

      String out =
          desk.putBack(point + " --prefix a/ --overwrite --delete-newer --confirm")
              .requireSuccess()
              .out();
      assertThat(desk.values())
          .containsOnlyKeys("a/gone", "a/gone,2", "a/gone3", "a/changed", "a/same", "a/lease7")
          .doesNotContainValue("new");
      assertThat(desk.rows().get("a/lease7").getLease()).isEqualTo(7);

      desk.put("a/gone3", "somebody's");
      assertThat(desk.follow(out, UNDO).exitCode()).isEqualTo(4);
      before.put("a/gone3", "somebody's");
      assertThat(desk.values()).isEqualTo(before);
    }
  }

  @Tag("release")
  @Test
  void everyNamespaceThatIsNamedComesBack() {
    try (RealEtcd etcd = start("m");
        Desk desk = new Desk(folder, etcd)) {
      List<String> keys =
          Stream.of("a", "b", "c").map(name -> "/registry/configmaps/" + name + "/x").toList();
      keys.forEach(key -> desk.put(key, EVENT.replace("Event", "ConfigMap")));
      String point = desk.save();
      for (String selection : List.of("", " configmap/x")) {
        desk.delete(keys.toArray(String[]::new));
        desk.putBack(point + selection + " -n typo -n a --confirm").requireExit(5);
        desk.putBack(point + selection + " -n a -n b --confirm --settle 0").requireSuccess();
        assertThat(desk.values()).containsOnlyKeys(keys.subList(0, 2));
      }
    }
  }

  @Tag("release")
  @Test
  void keysOfAnEndedLeaseAreRefusedUntilItIsNamed() {
    try (RealEtcd etcd = start("m");
        Desk desk = new Desk(folder, etcd)) {
      for (long lease : List.of(0xaL, 0xbL, 0xcL)) {
        hold(desk, "a/" + lease, "old", desk.client().grantLease(lease, Duration.ofDays(30)));
      }
      desk.put("/registry/events/shop/one", EVENT);
      String point = desk.save();
      String putBack = point + " --prefix a/ --confirm";
      List.of(0xaL, 0xbL).forEach(desk.client()::revokeLease);
      desk.delete("/registry/events/shop/one");
      ProgramRun refused = desk.putBack(putBack);
      assertThat(refused.exitCode()).isEqualTo(4);
      assertThat(refused.err()).contains(Code.CANNOT_PUT_BACK.tag(), "--without-lease");
      assertThat(desk.putBack(point + " --prefix /registry/ --confirm").exitCode()).isEqualTo(4);
      assertThat(desk.putBack(putBack + " --without-lease x").exitCode()).isEqualTo(2);

      String out = desk.putBack(putBack + " --without-lease a").requireSuccess().out();
      assertThat(desk.values()).containsOnlyKeys("a/10", "a/12");
      desk.follow(out, UNDO).requireSuccess();
      desk.delete("a/12");
      assertThat(desk.values()).isEmpty();

      desk.putBack(putBack + " --without-lease all").requireSuccess();
      desk.putBack(putBack + " --without-lease all").requireSuccess();
      assertThat(desk.rows().values()).map(row -> row.getLease()).containsExactly(0L, 0L, 0xcL);
    }
  }

  @Test
  @Tag("release")
  void aKeyThatAnotherLivingLeaseHoldsNeedsForce() {
    try (RealEtcd etcd = start("m");
        Desk desk = new Desk(folder, etcd)) {
      List.of(0xaL, 0xbL).forEach(id -> desk.client().grantLease(id, Duration.ofHours(1)));
      hold(desk, "shop/leader", "pg1", 0xa);
      hold(desk, "shop/pg1", "primary", 0xa);
      desk.put("shop/config", "old");
      desk.put("plain", "old");
      String point = desk.save();
      hold(desk, "shop/leader", "pg2", 0xb);
      hold(desk, "shop/pg1", "replica", 0xa);
      hold(desk, "shop/pg2", "primary", 0xb);
      hold(desk, "plain", "held", 0xb);
      long revision = desk.put("shop/config", "new");

      String plan = desk.newFile();
      String overwrite = point + " --prefix shop/ --overwrite";
      assertThat(desk.putBack(overwrite + " --output " + plan).requireSuccess().out())
          .containsPattern("overwrite +shop/leader.*held by the living lease b")
          .contains("grave: shop/leader is held by another living lease")
          .doesNotContainPattern("shop/pg1.*held");
      for (String words :
          List.of(
              overwrite,
              "--plan " + plan,
              point + " --prefix shop/ --delete-newer",
              point + " --key plain --overwrite")) {
        ProgramRun refused = desk.putBack(words + " --confirm");
        assertThat(refused.exitCode()).as(refused.toString()).isEqualTo(4);
        assertThat(refused.err())
            .contains("[put-back-would-harm]", "--key or a narrower --prefix", "--force")
            .doesNotContain("remove the cause");
      }
      assertThat(desk.putBack(overwrite + " --delete-newer").requireSuccess().out())
          .contains("grave: shop/leader and 1 more key are held");
      desk.putBack(point + " --prefix shop/ --confirm").requireSuccess();
      assertThat(desk.revision()).isEqualTo(revision);

      desk.putBack(point + " --key shop/pg1 --key shop/config --overwrite --confirm")
          .requireSuccess();
      assertThat(desk.values())
          .containsEntry("shop/pg1", "primary")
          .containsEntry("shop/leader", "pg2");
      desk.putBack(overwrite + " --confirm --force").requireSuccess();
      assertThat(desk.rows().get("shop/leader").getLease()).isEqualTo(0xa);
    }
  }

  @Test
  @Tag("release")
  void aReversalNeedsForceOnlyForAKeyThatSomebodyElseHasTaken() {
    try (RealEtcd etcd = start("m");
        Desk desk = new Desk(folder, etcd)) {
      List.of(0xaL, 0xbL).forEach(id -> desk.client().grantLease(id, Duration.ofHours(1)));
      hold(desk, "lock", "old", 0xa);
      String words = desk.save() + " --key lock --overwrite --confirm";
      desk.put("lock", "plain");

      for (String more : List.of("", " --overwrite")) {
        String out = desk.putBack(words).requireSuccess().out();
        desk.follow(out.replace(" --confirm", " --confirm" + more), UNDO).requireSuccess();
        assertThat(desk.values()).containsEntry("lock", "plain");
        assertThat(desk.rows().get("lock").getLease()).isZero();
      }

      String out = desk.putBack(words).requireSuccess().out();
      hold(desk, "lock", "taken", 0xb);
      assertThat(desk.follow(out.replace(" --confirm", " --confirm --overwrite"), UNDO).err())
          .contains("[put-back-would-harm]");
      assertThat(desk.values()).containsEntry("lock", "taken");
    }
  }

  private static void hold(Desk desk, String key, String value, long lease) {
    desk.client().put(Bytes.ofUtf8(key), Bytes.ofUtf8(value), lease);
  }

  @Test
  @Tag("release")
  void eachObjectOfKubernetesGetsARevisionOfItsOwn() {
    try (RealEtcd etcd = start("m");
        Desk desk = new Desk(folder, etcd)) {
      IntStream.range(0, 40)
          .forEach(
              i -> desk.put("/registry/pods/shop/" + i, "{\"metadata\":{\"uid\":\"" + i + "\"}}"));
      String point = desk.save();
      etcd.etcdctl("del", "--prefix", "/").requireSuccess();
      desk.putBack(point + " --namespace shop --confirm --settle 0s").requireSuccess();
      assertThat(desk.rows().values())
          .extracting(KeyValue::getModRevision)
          .hasSize(40)
          .doesNotHaveDuplicates();
    }
  }

  @Test
  @Tag("release")
  void aNamespaceIsHeldBackByAChangeAndCanBeTakenBackFromThere() {
    String namespace = "/registry/namespaces/shop";
    String pod = "/registry/pods/shop/a";
    try (RealEtcd etcd = start("m");
        Desk desk = new Desk(folder, etcd)) {
      List.of(namespace, pod)
          .forEach(key -> desk.put(key, "{\"metadata\":{\"uid\":\"" + key + "\"}}"));
      String words = desk.save() + " --namespace shop --overwrite --confirm";
      Map<String, String> then = desk.values();
      desk.delete(pod);
      desk.put(namespace, then.get(namespace).replace("}}", ",\"deletionTimestamp\":\"now\"}}"));
      String terminating = desk.values().get(namespace);
      assertThat(desk.putBack(words + " --key " + pod).exitCode()).isEqualTo(2);

      try (LoggedProcess held = desk.startPutBack(words + " --settle 5s")) {
        held.await(Duration.ofMinutes(3), "the removal", () -> desk.rows().isEmpty());
        desk.put(pod, "somebody's");
        assertThat(held.awaitEnd()).as(held::log).isEqualTo(4);
        assertThat(held.log()).containsPattern("held back +" + namespace);
        desk.follow(held.log(), UNDO);
      }
      assertThat(desk.values()).isEqualTo(Map.of(namespace, terminating, pod, "somebody's"));
      desk.putBack(words + " --settle 0s").requireSuccess();
      assertThat(desk.values()).isEqualTo(then);
    }
  }

  @Test
  @Tag("release")
  void whatTheDeletionOfANamespaceTakesAfterThePreviewComesBackToo() {
    String namespace = "/registry/namespaces/shop";
    String settings = "/registry/configmaps/shop/settings";
    String claim = "/registry/persistentvolumeclaims/shop/data";
    String pod = "/registry/pods/shop/bare";
    try (RealEtcd etcd = start("m");
        Desk desk = new Desk(folder, etcd)) {
      List.of(namespace, settings, claim, pod).forEach(key -> desk.put(key, object(key, "")));
      String words = desk.save() + " --namespace shop --overwrite --confirm";
      Map<String, String> then = desk.values();
      desk.put(namespace, object(namespace, TERMINATING));
      try (LoggedProcess run = desk.startPutBack(words)) {
        run.await(Duration.ofMinutes(3), "the removal", () -> !desk.rows().containsKey(namespace));
        desk.delete(settings);
        desk.put(claim, object(claim, TERMINATING));
        assertThat(run.awaitEnd()).as(run::log).isZero();
      }
      assertThat(desk.values()).isEqualTo(then);

      desk.put(pod, object(pod, TERMINATING));
      assertThat(desk.putBack(words + " --settle 0s").requireExit(4).out())
          .containsPattern("held back +" + pod)
          .contains(Code.PUT_BACK_INCOMPLETE.tag());
      assertThat(desk.values()).containsEntry(pod, object(pod, TERMINATING));
    }
  }

  @Test
  @Tag("release")
  void aPlanThatWasKilledWhileAWorkloadWasRemovedBringsItBack() {
    String namespace = "/registry/namespaces/shop";
    String job = "/registry/jobs/shop/once";
    try (RealEtcd etcd = start("m");
        Desk desk = new Desk(folder, etcd)) {
      List.of(namespace, job).forEach(key -> desk.put(key, object(key, "")));
      String point = desk.save();
      Map<String, String> then = desk.values();
      desk.put(namespace, object(namespace, TERMINATING));
      String plan = desk.newFile();
      String words = point + " --namespace shop --overwrite --confirm";
      try (LoggedProcess run = desk.startPutBack(words + " --output " + plan)) {
        run.await(Duration.ofMinutes(3), "both removals", () -> desk.rows().isEmpty());
      }
      desk.putBack("--confirm --settle 0s --plan " + plan).requireSuccess();
      assertThat(desk.values()).isEqualTo(then);
    }
  }

  @Test
  @Tag("release")
  void aPointFromAfterTheDeletionDoesNotRollAnotherTenantBack() {
    String settings = "/two/configmaps/shop/settings";
    try (RealEtcd etcd = start("m");
        Desk desk = new Desk(folder, etcd)) {
      List.of("/two/namespaces/shop", settings).forEach(key -> desk.put(key, object(key, "")));
      String alone = desk.save();
      desk.put("/one/namespaces/default", object("default", ""));
      String shared = desk.save();
      long revision = desk.put(settings, object(settings, ",\"generation\":2"));
      String words = " --namespace shop --overwrite --confirm --settle 0s";

      assertThat(desk.putBack(shared + words).requireExit(4).err())
          .contains(Code.SEVERAL_OBJECTS.tag(), "/two/", "--etcd-prefix");
      assertThat(desk.revision()).isEqualTo(revision);

      desk.putBack(alone + words).requireSuccess();
      assertThat(desk.values()).containsEntry(settings, object(settings, ""));
    }
  }

  private static String object(String uid, String metadata) {
    return """
    {"kind":"Thing","apiVersion":"v1","metadata":{"uid":"%s"%s},"spec":{"nodeName":"n1"}}\
    """
        .formatted(uid, metadata);
  }

  @Test
  @Tag("release")
  void aPlanWritesOnlyWhatIsAsItsPreviewSawIt() throws IOException {
    try (RealEtcd etcd = start("m");
        Desk desk = new Desk(folder, etcd)) {
      List.of("a", "b", "c", "d").forEach(key -> desk.put(key, "old"));
      String point = desk.save();
      desk.delete("a", "b");
      List.of("c", "d", "e").forEach(key -> desk.put(key, "new"));
      Path plan = Path.of(desk.newFile());
      String out =
          desk.putBack(point + " --prefix= --force --overwrite --delete-newer --output " + plan)
              .requireSuccess()
              .out();
      assertThat(Files.getPosixFilePermissions(plan))
          .isEqualTo(PosixFilePermissions.fromString("rw-------"));
      assertThat(desk.putBack(point + " --key a --output " + plan).exitCode()).isEqualTo(4);
      List.of("b", "d", "e", "f").forEach(key -> desk.put(key, "new"));

      byte[] bytes = Files.readAllBytes(plan);
      bytes[bytes.length / 2] ^= 1;
      Path damaged = Files.write(Path.of(desk.newFile()), bytes);
      assertThat(desk.putBack("--confirm --plan " + damaged).exitCode()).isEqualTo(3);

      for (int call = 0; call < 2; call++) {
        ProgramRun run = desk.follow(out, "to run this plan:");
        assertThat(run.exitCode()).isEqualTo(4);
        assertThat(run.out()).contains("3 not written since they have changed meanwhile");
        assertThat(desk.values())
            .isEqualTo(
                Map.of("a", "old", "b", "new", "c", "old", "d", "new", "e", "new", "f", "new"));
      }
      try (RealEtcd other = start("other");
          Desk there = new Desk(Files.createDirectory(folder.resolve("there")), other)) {
        assertThat(there.putBack("--confirm --plan " + plan).err())
            .contains(Code.OTHER_CLUSTER.tag());
        assertThat(there.rows()).isEmpty();
      }
    }
  }

  @Test
  @Tag("release")
  void aClusterFoundedAgainWithTheSameIdsIsRefused() throws IOException {
    try (RealEtcd etcd = start("m")) {
      String point;
      String plan = folder.resolve("plan").toString();
      try (Desk desk = new Desk(folder, etcd)) {
        List.of("a", "b", "c").forEach(key -> desk.put(key, "old"));
        point = desk.save();
        desk.delete("a", "b", "c");
        desk.client().compact(desk.put("d", "new"));
        assertThat(desk.putBack(point + " --key a --output " + plan).requireSuccess().out())
            .contains("no key is left to compare");
      }
      etcd.stop();
      new LocalDisk().deleteTree(etcd.dataDirectory());
      etcd.restart();
      try (Desk desk = new Desk(Files.createDirectory(folder.resolve("later")), etcd)) {
        assertThat(desk.putBack(point + " --key a --confirm").err())
            .contains("below the point's 4");
        List.of("x", "y", "z", "z").forEach(key -> desk.put(key, "new"));
        assertThat(desk.putBack(point + " --key a --confirm").exitCode()).isEqualTo(4);
        Stream.of(
                "user add root:r",
                "user add u:p",
                "role add a",
                "role grant-permission a --prefix readwrite a",
                "user grant-role u a",
                "auth enable")
            .forEach(words -> etcd.etcdctl(words.split(" ")).requireSuccess());
        desk.variables.put("ETCDCTL_USER", "u:p");
        assertThat(desk.putBack(point + " --prefix a --confirm").err()).contains("--other-cluster");
        desk.putBack(point + " --prefix a --other-cluster").requireSuccess();
        desk.variables.remove("ETCDCTL_USER");
        etcd.etcdctl("--user=root:r", "auth", "disable").requireSuccess();
        desk.put("z", "newer");
        assertThat(desk.putBack("--confirm --plan " + plan).err())
            .contains(Code.OTHER_CLUSTER.tag());
        desk.client().compact(desk.put("z", "newest"));
        assertThat(desk.putBack("--confirm --plan " + plan).err())
            .contains(Code.OTHER_CLUSTER.tag());
        assertThat(desk.putBack(point + " --key a --confirm").exitCode()).isEqualTo(4);
        assertThat(desk.values()).doesNotContainKey("a");
        desk.putBack(point + " --key a --confirm --other-cluster").requireSuccess();
        assertThat(desk.values()).containsEntry("a", "old");
      }
    }
  }

  @Test
  @Tag("release")
  void aRestoredClusterIsKnownByItsRowsAndAnOlderCloneIsRefused() throws IOException {
    try (RealEtcd etcd = start("m");
        Desk desk = new Desk(folder, etcd)) {
      List.of("a", "b").forEach(key -> desk.put(key, "old"));
      String early = desk.save();
      desk.put("c", "old");
      String point = desk.save();
      for (String source : List.of(early, point)) {
        Path data = Path.of(desk.newFile());
        etcd.programs()
            .offlineTool(
                List.of(
                    "snapshot",
                    "restore",
                    source,
                    "--data-dir",
                    data.toString(),
                    "--initial-cluster-token",
                    source))
            .requireSuccess();
        try (RealEtcd restored = RealEtcd.start(etcd.programs(), data);
            Desk there = new Desk(Files.createDirectory(Path.of(desk.newFile())), restored)) {
          there.delete("a");
          there.client().compact(there.put("d", "new"));
          assertThat(there.putBack(point + " --key a --confirm").exitCode())
              .isEqualTo(source.equals(point) ? 0 : 4);
        }
      }
    }
  }

  @Test
  @Tag("release")
  void whatIsRefusedForItsSizeIsHalvedAndOneKeyTooLargeStopsNoOther() {
    try (RealEtcd etcd = start("m");
        Desk desk = new Desk(folder, etcd);
        RealEtcd small = start("small", "--max-request-bytes=20000");
        Desk there = new Desk(small.dataDirectory(), small)) {
      IntStream.range(0, 40).forEach(i -> desk.put("k" + i, "v".repeat(i == 17 ? 900_000 : 9_000)));
      ProgramRun run = there.putBack(desk.save() + " --prefix k --other-cluster --confirm");
      assertThat(run.exitCode()).as(run.toString()).isEqualTo(4);
      assertThat(run.out()).containsPattern("too large +k17");
      assertThat(there.rows()).hasSize(39);
      there.follow(run.out(), UNDO).requireSuccess();
      assertThat(there.rows()).isEmpty();
    }
  }

  @Test
  @Tag("release")
  void valuesThatHaveGrownAreOverwrittenOnASmallHeap() {
    try (RealEtcd etcd = start("m");
        Desk desk = new Desk(folder, etcd)) {
      IntStream.range(0, 1_024).forEach(i -> desk.put("k" + i, "small"));
      String point = desk.save();
      IntStream.range(0, 1_024).forEach(i -> desk.put("k" + i, "v".repeat(40_000)));

      try (LoggedProcess run = desk.startPutBack(point + " --prefix k --overwrite --confirm")) {
        assertThat(run.awaitEnd()).as(run::log).isZero();
      }
      assertThat(desk.values().values()).hasSize(1_024).containsOnly("small");
    }
  }

  @Test
  @Tag("soak")
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  void manyKeysGoBackOnASmallHeapThroughARestartOfTheMember() {
    int count = Integer.getInteger("keys", 100_000);
    try (RealEtcd etcd = start("m", "--quota-backend-bytes=8000000000");
        Desk desk = new Desk(folder, etcd)) {
      for (int first = 0; first < count; first += 100) {
        TxnRequest.Builder puts = TxnRequest.newBuilder();
        IntStream.range(first, first + 100)
            .forEach(i -> puts.addSuccess(Ask.op(Ask.put("k" + i, "v".repeat(1_000)))));
        desk.client().txn(puts.build());
      }
      String point = desk.save();
      etcd.etcdctl("del", "--prefix", "k", "--command-timeout=5m").requireSuccess();
      long revision = desk.revision();
      try (LoggedProcess process = desk.startPutBack(point + " --prefix k --confirm")) {
        process.await(Duration.ofMinutes(10), "some writes", () -> desk.revision() > revision + 20);
        etcd.kill();
        etcd.restart();
        assertThat(process.endsWithin(Duration.ofMinutes(20))).isTrue();
        assertThat(process.exitCode()).as(process.log()).isZero();
        assertThat(process.log()).contains("done: " + count + " written and read back");
      }
      assertThat(desk.client().range(Ask.prefix("k").setCountOnly(true).build()).getCount())
          .isEqualTo(count);
    }
  }
}
