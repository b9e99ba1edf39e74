package io.fireweed.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.archive.object.Alarm;
import io.fireweed.client.EtcdClient;
import io.fireweed.client.UserLogin;
import io.fireweed.fixtures.EachRelease;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.FreePorts;
import io.fireweed.fixtures.RealEtcd;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.format.wire.Bytes;
import io.fireweed.store.HookedStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;

/// A run finds members that serve two clusters, and takes no ordinary trouble for a split.
@Tag("backup")
@Tag("release")
@Execution(ExecutionMode.CONCURRENT)
class SplitCheckIT {
  @TempDir Path folder;

  @Test
  void aRunWhoseBaseFailsStillFindsTheSplit() throws IOException {
    try (EtcdSite site = new EtcdSite(folder, "3.4", 3)) {
      site.put("a", "1");
      BackupMachine saver = machine("old", site.urls().subList(1, 2));
      saver.backup();
      split(site);
      saver.store =
          HookedStore.calling(name -> {
            if (name.contains("/base-")) {
              throw new RefusedException("over quota", "raise it");
            }
          });

      assertThatThrownBy(saver.whenBaseIsDue()::backup).hasMessageContaining("over quota");

      assertThat(saver.head().alarms()).map(Alarm::kind).contains(Alarm.Kind.SPLIT);
    }
  }

  @Test
  void tokenOfOneSideDoesNotHideTheOther() throws IOException {
    try (EtcdSite site = new EtcdSite(folder, "3.5", 3)) {
      List<BackupMachine> savers =
          List.of(machine("all", site.urls()), machine("forced", site.urls().subList(0, 1)));
      List.of("user add root:sesame", "auth enable").forEach(site::etcdctl);
      for (BackupMachine saver : savers) {
        saver.client = saver.client.withLogin(new UserLogin("root", "sesame"));
        assertThat(saver.backup().problems()).isEmpty();
      }
      force(site);
      try (EtcdClient root =
          EtcdClient.open(site.options(0).withLogin(new UserLogin("root", "sesame")))) {
        IntStream.range(0, 50)
            .forEach(i -> root.put(Bytes.ofUtf8("forced"), Bytes.ofUtf8("v" + i)));
      }
      bringBack(site);
      for (RealEtcd member : site.members()) {
        Eventually.within(
            EtcdSite.PATIENCE,
            member::logText,
            () -> member.etcdctl("--user=root:sesame", "get", "a").exitCode() == 0);
      }

      for (int i = 0; i < 6; i++) {
        BackupMachine saver = savers.get(i % 2);
        saver.backup();
        assertThat(saver.head().alarms()).map(Alarm::kind).contains(Alarm.Kind.SPLIT);
      }
    }
  }

  @ParameterizedTest
  @EachRelease
  void electionsRestartsAndChangesOfMembersAreNoAlarm(String release) throws Exception {
    try (EtcdSite site = new EtcdSite(folder, release, 3, "--strict-reconfig-check=false");
        ExecutorService other = Executors.newSingleThreadExecutor()) {
      BackupMachine saver = machine("all", site.urls());
      Future<Boolean> troubles = other.submit(() -> trouble(site));
      int saved = 0;
      while (!troubles.isDone()) {
        try {
          assertThat(saver.backup().problems()).isEmpty();
          saved++;
        } catch (UnavailableException withoutLeader) {
          assertThat(saver.head().alarms()).map(Alarm::kind).doesNotContain(Alarm.Kind.SPLIT);
        }
      }
      assertThat(troubles.get()).isTrue();
      assertThat(saved).isPositive();
    }
  }

  private static boolean trouble(EtcdSite site) {
    for (int round = 0; round < 9; round++) {
      site.lead(round % 3);
      RealEtcd leader = site.member(round % 3);
      String peer = "--peer-urls=http://127.0.0.1:" + FreePorts.one();
      leader.etcdctl("member", "add", "late", "--learner", peer);
      int follower = (round + 1) % 3;
      site.freeze(follower);
      leader.etcdctl("put", "a", "v" + round);
      site.thaw(follower);
      leader
          .etcdctl("member", "list")
          .out()
          .lines()
          .filter(line -> line.contains("unstarted"))
          .forEach(line -> leader.etcdctl("member", "remove", line.replaceFirst(",.*", "")));
      site.member(round / 3).kill();
      site.restart(round / 3);
    }
    return true;
  }

  private BackupMachine machine(String id, List<String> urls) throws IOException {
    BackupMachine saver = new BackupMachine(folder, urls);
    saver.id = id;
    return saver;
  }

  private static void split(EtcdSite site) {
    IntStream.range(0, 3).forEach(site::catchUp);
    force(site);
    try (EtcdClient forced = EtcdClient.open(site.options(0))) {
      forced.put(Bytes.ofUtf8("forced"), Bytes.ofUtf8("1"));
    }
    bringBack(site);
    IntStream.range(0, 3).forEach(site::catchUp);
  }

  /// All members die, and the first goes on alone, out of reach of the others.
  private static void force(EtcdSite site) {
    site.members().forEach(RealEtcd::kill);
    site.launch(0, "--force-new-cluster", "--listen-peer-urls=http://127.0.0.1:" + FreePorts.one());
    site.member(0).awaitReady(EtcdSite.PATIENCE);
  }

  private static void bringBack(EtcdSite site) {
    site.launch(1);
    site.launch(2);
    site.members().forEach(member -> member.awaitReady(EtcdSite.PATIENCE));
  }
}
