package io.fireweed.it.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.api.rpc.AuthGrpc;
import io.fireweed.api.rpc.AuthUserChangePasswordRequest;
import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.object.Alarm;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.standby.Standby;
import io.fireweed.archive.standby.StandbyFolder;
import io.fireweed.client.UserLogin;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.GateCases;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.it.cluster.Kind;
import io.fireweed.it.fault.SmallDisk;
import io.fireweed.it.served.Ask;
import io.fireweed.it.served.Client;
import io.fireweed.store.HookedStore;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What one run remembers for the next, and how it can change without an event.
@Tag("backup")
@Tag("gate")
@Execution(ExecutionMode.CONCURRENT)
class StaleIT {
  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @GateCases(1)
  void pointsAfterAChangeOfUsersThatNoBaseHasAreNotCalledWhole(boolean isIdle) throws IOException {
    try (Site site = new Site(folder, Kind.GO, 1)) {
      Saver saver = new Saver(folder, site.urls());
      site.etcdctl("user add fired:sesame");
      site.client().put("a", "1");
      saver.backup();
      site.client().put("a", "2");
      saver.backup();
      Instant before = saver.current().findNewest().orElseThrow().timeOrEpoch();
      site.etcdctl("user delete fired");
      long revision = isIdle ? 3 : site.client().put("a", "3");
      saver.ahead = Duration.ofMinutes(1);
      saver.store = HookedStore.calling(StaleIT::refuseBases);
      assertThatThrownBy(saver::backup).hasMessageContaining("no bases");
      Instant after = saver.head().reached().plusSeconds(30);
      saver.ahead = Duration.ofMinutes(2);
      assertThatThrownBy(saver::backup).hasMessageContaining("no bases");

      for (String moment : List.of("@" + after, "@rev:" + revision, "@latest")) {
        ProgramRun run = saver.restore(moment);
        assertThat(run.exitCode()).as("%s", run).isEqualTo(3);
        assertThat(run.err()).contains("users or roles changed");
      }
      saver.restore("@" + before).requireSuccess();
      assertThat(saver.read("points", "", "--max-age", "1h").requireExit(3).err())
          .contains(Code.BACKUP_BEHIND.tag(), "no full snapshot");
      assertThat(saver.head().alarms()).map(Alarm::kind).containsExactly(Alarm.Kind.STALE);

      saver.store = UnaryOperator.identity();
      saver.ahead = Duration.ofMinutes(3);
      saver.backup();
      assertThat(saver.head().alarms()).isEmpty();
      saver.restore("@rev:" + revision).requireSuccess();
      assertThat(saver.restore("@" + after).exitCode()).isEqualTo(3);
    }
  }

  @ParameterizedTest
  @CsvSource({"user add fired:pw, user add hired:pw", "user grant-role u a, user grant-role u b"})
  @Tag("release")
  void copyThatReachesTheSameAuthRevisionByOtherChangesBeginsAHistory(String lost, String kept)
      throws IOException {
    try (Site site = new Site(folder, Kind.GO_FROM_3_5, 1)) {
      Saver saver = new Saver(folder, site.urls());
      List.of("user add u:pw", "role add a", "role add b").forEach(site::etcdctl);
      site.client().put("a", "1");
      site.member(0).stop();
      site.close();
      Path data = site.member(0).directory();
      try (Stream<Path> files = Files.walk(data)) {
        for (Path file : files.toList()) {
          Files.copy(file, folder.resolve("copy").resolve(data.relativize(file)));
        }
      }
      site.start();
      site.etcdctl(lost);
      String history = saver.backup().history();
      site.lose();
      Files.move(folder.resolve("copy"), data);
      site.start();
      site.etcdctl(kept);
      IntStream.range(0, 30).forEach(i -> site.client().put("b", "v" + i));

      saver.store = HookedStore.calling(StaleIT::refuseBases);
      assertThatThrownBy(saver::backup).hasMessageContaining("no bases");
      assertThat(saver.restore("@latest").err()).contains("users or roles changed");

      saver.store = UnaryOperator.identity();
      assertThat(saver.backup().problems().toString()).contains(history);
      assertThat(saver.restore("@latest").exitCode()).isEqualTo(4);
      assertThat(saver.head().history()).isNotEqualTo(history);
    }
  }

  @Test
  @Tag("release")
  void headWithoutARosterCostsOneBaseAndNoAlarm() throws IOException {
    try (Site site = new Site(folder, Kind.GO_FROM_3_5, 1)) {
      Saver saver = new Saver(folder, site.urls());
      saver.backup();
      Label head = saver.head().label(Instant.now(), "").withAll("roster", List.of());
      Files.write(folder.resolve("repo/prod/one/head"), head.encode(saver.keys).toArray());
      new LocalDisk().deleteTree(saver.workDir);
      site.client().put("a", "1");
      site.client().put("a", "2");

      assertThat(saver.backup().base()).isPresent();

      assertThat(saver.backup().base()).isEmpty();
      saver.restore("@rev:2").requireSuccess();
      saver.read("points", "", "--max-age", "1h").requireSuccess();
    }
  }

  @Test
  @Tag("release")
  void aWorkDiskThatIsTooSmallForABaseHidesNoDeletedUser() throws IOException {
    try (Site site = new Site(folder, Kind.GO, 1)) {
      Saver saver = new Saver(folder, site.urls());
      try (SmallDisk _ = SmallDisk.assume(saver.workDir, "66m")) {
        site.etcdctl("user add fired:sesame");
        saver.command().requireSuccess();
        Files.write(saver.workDir.resolve("filler"), new byte[3 << 20]);
        site.etcdctl("user delete fired");
        long revision = site.client().put("a", "1");

        assertThat(saver.command().requireExit(4).err()).contains("not enough space");

        for (String moment : List.of("@" + Instant.now(), "@rev:" + revision, "@latest")) {
          assertThat(saver.restore(moment).requireExit(3).err()).contains("users or roles changed");
        }
        saver.read("points", "", "--max-age", "1h").requireExit(3);
      }
    }
  }

  private static void changePassword(Site site) {
    site.client()
        .call(
            AuthGrpc.getUserChangePasswordMethod(),
            AuthUserChangePasswordRequest.newBuilder().setName("u").setPassword("new").build());
  }

  @Test
  void aPasswordThatChangesInEtcd34GivesABaseAndUntilThenAnAlarm() throws IOException {
    try (Site site = new Site(folder, Kind.GO, 1)) {
      Saver saver = new Saver(folder, site.urls());
      site.etcdctl("user add u:old");
      saver.backup();
      assertThat(saver.backup().base()).isEmpty();
      Saver other = new Saver(folder, site.urls());
      other.id = "two";
      other.backup();
      other.store = HookedStore.calling(StaleIT::refuseBases);
      changePassword(site);

      saver.store = HookedStore.calling(StaleIT::refuseBases);
      assertThatThrownBy(saver::backup).hasMessageContaining("no bases");
      assertThat(saver.restore("@latest").requireExit(3).err()).contains("users or roles changed");
      saver.read("points", "", "--max-age", "1h").requireExit(3);

      saver.store = UnaryOperator.identity();
      assertThat(saver.backup().base()).isPresent();
      assertThat(saver.backup().base()).isEmpty();
      saver.restore("@latest").requireSuccess();
      saver.read("points", "", "--max-age", "1h").requireSuccess();
      assertThatThrownBy(other::backup).hasMessageContaining("no bases");
      saver.restore("@latest").requireSuccess();
    }
  }

  /// The relay serves no metrics.
  @Test
  @Tag("release")
  void aPasswordThatOnlyOneMachineHasSavedIsNotPassedOver() throws IOException {
    try (Site site = new Site(folder, Kind.GO_3_4, 1);
        Relay relay = new Relay(site)) {
      Saver saver = new Saver(folder, relay.urls());
      Saver other = new Saver(folder, relay.urls());
      other.id = "two";
      site.etcdctl("user add u:old");
      saver.backup();
      other.backup();
      changePassword(site);
      saver.read("save", "").requireSuccess();

      assertThat(other.backup().base()).isEmpty();
      assertThat(other.restore("@latest").requireSuccess().err()).contains(saver.head().history());

      site.client().put("a", "1");
      other.backup();
      assertThat(other.restore("@latest").requireExit(3).err()).contains("users or roles changed");
      other.read("points", "", "--max-age", "1h").requireExit(3);
    }
  }

  @Test
  void aKitThatNoLongerOpensTheNewestPointIsAnAlarmAndKeepsItsChain() throws IOException {
    try (Site site = new Site(folder, Kind.GO, 1)) {
      Saver saver = new Saver(folder, site.urls());
      String link = Keys.newLinkKey();
      Keys linked = Keys.NONE.withSecrets(link, "test");
      Keys.Pair own = Keys.newPair();
      String kit =
          Files.writeString(folder.resolve("kit"), link + "\n" + own.identity()).toString();
      saver.keys = linked.withRecipient(own.recipient(), "test");
      site.client().put("a", "1");
      saver.backup();
      Saver other = new Saver(folder, site.urls());
      other.id = "two";
      other.keys = saver.keys;
      other.backup();
      assertThat(
              saver.read("points", "", "--max-age", "1h", "--identity", kit).requireSuccess().err())
          .doesNotContain("recipients");

      saver.keys = linked.withRecipient(Keys.newPair().recipient(), "test");
      site.client().put("a", "2");
      saver.backup();

      assertThat(
              saver.read("points", "", "--max-age", "1h", "--identity", kit).requireExit(3).err())
          .contains("cannot decrypt", "different recipients");
      saver
          .read("expire", "", "--keep-last=1", "--now", "--confirm", "--identity", kit)
          .requireExit(4);
      saver.read("ls", "@rev:2", "--identity", kit).requireSuccess();
    }
  }

  private static void refuseBases(String name) {
    if (name.contains("/base-")) {
      throw new UnavailableException("no bases");
    }
  }

  @Test
  @Tag("release")
  void userWhoLivedOnlyWhileTheSnapshotWasTakenIsNotKept() throws IOException {
    try (Site site = new Site(folder, Kind.GO, 1);
        Relay relay = new Relay(site)) {
      Saver saver = new Saver(folder, relay.urls());
      relay.beforeNext("Snapshot", () -> site.etcdctl("user add guest:sesame"));
      saver.backup();
      site.etcdctl("user delete guest");

      assertThat(saver.backup().base()).isPresent();
      assertThat(saver.backup().base()).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("release")
  void authenticationThatIsTurnedOnOrOffIsSeenWithTheCertificateOfRoot(boolean hasLogin)
      throws IOException {
    try (TlsMember member = new TlsMember(folder, Kind.GO)) {
      Saver saver = new Saver(folder, List.of(member.etcd.clientUrl()));
      saver.client = saver.client.withTls(member.files());
      saver.client =
          hasLogin ? saver.client.withLogin(new UserLogin("root", "sesame")) : saver.client;
      List.of("user add root:sesame", "role add root", "user grant-role root root")
          .forEach(member::etcdctl);
      saver.backup();

      // The password shows in the metrics, which ask for the certificate too.
      for (String change :
          List.of("auth enable", "auth disable", "user add u:a", "user delete u;user add u:b")) {
        List.of(change.split(";", -1)).forEach(member::etcdctl);
        assertThat(saver.backup().base()).as(change).isPresent();
        assertThat(saver.backup().base()).as(change).isEmpty();
        assertThat(saver.contents("@latest").isAuthOn()).isEqualTo(change.endsWith("enable"));
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  @Tag("release")
  void newIdentityAloneOpensAllThatFollowsARotationOnAnIdleCluster(int size) throws IOException {
    try (Site site = new Site(folder, Kind.GO, size)) {
      Saver saver = new Saver(folder, site.urls());
      String link = Keys.newLinkKey();
      Keys linked = Keys.NONE.withSecrets(link, "test");
      Keys.Pair first = Keys.newPair();
      Keys.Pair second = Keys.newPair();
      String old =
          Files.writeString(folder.resolve("old"), link + "\n" + first.identity()).toString();
      String fresh = Files.writeString(folder.resolve("new"), second.identity()).toString();
      saver.keys = linked.withRecipient(first.recipient(), "test");
      long early = site.client().put("early", "1");
      saver.backup();
      site.client().put("idle", "1");
      saver.whenWitnessIsDue().backup();

      saver.keys = linked.withRecipient(second.recipient(), "test");
      assertThat(saver.backup().base()).isPresent();
      assertThat(saver.read("ls", "@latest", "-i", fresh).requireSuccess().out()).contains("idle");
      site.client().put("late", "1");
      saver.backup();

      ProgramRun latest = saver.read("ls", "@latest", "-i", fresh).requireSuccess();
      assertThat(latest.out()).contains("early", "idle", "late");
      assertThat(latest.err()).doesNotContain("decrypt");
      if (size > 1) {
        assertThat(saver.read("ls", "@proven", "-i", fresh).requireSuccess().out())
            .contains("idle");
      }
      saver.read("ls", "@rev:" + early, "-i", fresh).requireExit(4);
      for (String moment : List.of("@rev:" + early, "@latest")) {
        saver.read("ls", moment, "-i", old, "-i", fresh).requireSuccess();
        saver.read("ls", moment, "-i", fresh, "-i", old).requireSuccess();
      }
      saver.read("verify", "", "-i", old, "-i", fresh).requireSuccess();
    }
  }

  @Test
  @Tag("release")
  void standbyWithTheNewIdentityAloneFollowsARotationOnAnIdleCluster() throws IOException {
    try (Site site = new Site(folder, Kind.GO, 1);
        Standby standby = new Standby(new StandbyFolder(folder.resolve("standby"), "prod"))) {
      Saver saver = new Saver(folder, site.urls());
      Keys linked = Keys.NONE.withSecrets(Keys.newLinkKey(), "test");
      Keys.Pair first = Keys.newPair();
      Keys.Pair second = Keys.newPair();
      saver.keys = linked.withRecipient(first.recipient(), "test");
      site.client().put("a", "1");
      saver.backup();
      try (ObjectStore store = Stores.open(saver.location, Map.of())) {
        Repository before = new Repository(store, linked.withSecrets(first.identity(), "test"));
        Standby.State _ = standby.build(Catalog.read(before, ""));
        saver.keys = linked.withRecipient(second.recipient(), "test");
        saver.backup();
        long revision = site.client().put("a", "2");
        saver.backup();
        Catalog after =
            Catalog.read(new Repository(store, linked.withSecrets(second.identity(), "test")), "");

        Eventually.within(
            Duration.ofMinutes(2),
            () -> "the new base to be read",
            () -> standby.advance(after).equals(new Standby.State(revision, true)));
      }
    }
  }

  @Test
  void otherRecipientsGiveABaseAndUntilThenAnAlarm() throws IOException {
    try (Site site = new Site(folder, Kind.GO, 1)) {
      Saver saver = new Saver(folder, site.urls());
      String link = Keys.newLinkKey();
      Keys linked = Keys.NONE.withSecrets(link, "test");
      Keys.Pair first = Keys.newPair();
      Keys.Pair second = Keys.newPair();
      saver.keys = linked.withRecipient(first.recipient(), "test");
      saver.backup();
      site.client().put("a", "1");

      saver.keys = linked.withRecipient(second.recipient(), "test");
      saver.store = HookedStore.calling(StaleIT::refuseBases);
      assertThatThrownBy(saver::backup).hasMessageContaining("no bases");
      assertThat(saver.head().alarms()).map(Alarm::kind).containsExactly(Alarm.Kind.STALE);

      Path linkKey = Files.writeString(folder.resolve("link"), link + "\n" + second.identity());
      assertThat(
              saver
                  .read("points", "", "--max-age", "1h", "--identity", linkKey.toString())
                  .requireExit(3)
                  .err())
          .contains(Code.BACKUP_BEHIND.tag(), "no full snapshot");

      // The first alone cannot read what was saved meanwhile.
      saver.keys = linked.withRecipient(first.recipient(), "test");
      saver.store = UnaryOperator.identity();
      assertThat(saver.backup().notes())
          .map(Advice::text)
          .containsExactly("a new full snapshot, because the recipients changed");
      assertThat(saver.head().alarms()).isEmpty();

      saver.keys = linked.withRecipient(second.recipient(), "test");
      site.client().put("b", "1");
      saver.backup();
      Path kit = Files.writeString(folder.resolve("kit"), second.identity());
      assertThat(
              saver
                  .fireweed("ls", saver.location + "@latest", "--identity", kit.toString())
                  .requireSuccess()
                  .out())
          .contains("a", "b");

      saver.keys = saver.keys.withRecipient(first.recipient(), "test");
      assertThat(saver.backup().base()).isPresent();
      saver.keys =
          linked.withRecipient(first.recipient(), "test").withRecipient(second.recipient(), "test");
      assertThat(saver.backup().base()).as("their order does not count").isEmpty();
    }
  }

  @Test
  void otherReleaseOfEtcdGivesABase() throws IOException {
    try (Site site = new Site(folder, Kind.GO_3_5, 1);
        Relay relay = new Relay(site)) {
      Saver saver = new Saver(folder, relay.urls());
      saver.backup();

      relay.status = told -> told.toBuilder().setVersion("3.5.999").build();
      assertThat(saver.backup().base()).isEmpty();
      relay.status = told -> told.toBuilder().setVersion("3.6.0").build();
      assertThat(saver.backup().notes())
          .map(Advice::text)
          .containsExactly("a new full snapshot, because etcd changed from 3.5 to 3.6");
      assertThat(saver.backup().base()).isEmpty();
    }
  }

  @Test
  void leaseThatWasGrantedAnewUnderItsOldIdHasItsNewTime() throws IOException {
    try (Site site = new Site(folder, Kind.GO, 1);
        Relay relay = new Relay(site)) {
      Saver saver = new Saver(folder, relay.urls());
      Client client = site.client();
      site.grant(600, 900);
      saver.backup();
      for (long id : List.of(300L, 500L)) {
        client.revoke(id);
        client.grant(id, 7000);
      }
      client.put(Ask.put("a", "1").setLease(500));
      int asked = relay.count("LeaseTimeToLive");

      saver.backup();
      assertThat(saver.contents("@latest").leases()).containsEntry(500L, 7000L);
      assertThat(relay.count("LeaseTimeToLive") - asked).isLessThanOrEqualTo(257);

      saver.backup();
      saver.backup();
      assertThat(saver.contents("@latest").leases()).hasSize(600).containsEntry(300L, 7000L);
    }
  }
}
