package io.fireweed.it.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.client.ClientOptions;
import io.fireweed.fixtures.Eventually;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.it.cluster.Kind;
import io.fireweed.it.cluster.Member;
import io.fireweed.it.served.Ask;
import io.fireweed.it.served.Client;
import io.fireweed.store.HookedStore;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A cluster with so many leases that its segments hold only the changes of them.
@Tag("backup")
@Tag("release")
@Execution(ExecutionMode.CONCURRENT)
class ManyLeasesIT {
  private static final int LEASE_COUNT = 2500;
  private static final long TTL = 86_400;

  @TempDir Path folder;
  private final Map<Long, Long> leases = new HashMap<>();
  private Site site;
  private Client client;
  private Saver saver;

  private void begin(Kind kind) throws IOException {
    site = new Site(folder, kind, 1);
    client = site.client();
    new Random(1).longs(LEASE_COUNT, 1 << 20, Long.MAX_VALUE).forEach(id -> leases.put(id, TTL));
    leases.keySet().parallelStream().forEach(id -> client.grant(id, TTL));
    grant(1, 900);
    client.put(Ask.put("old", "1").setLease(1));
    saver = new Saver(folder, site.urls());
    saver.backup();
  }

  @AfterEach
  void end() {
    if (site != null) {
      site.close();
    }
  }

  @Test
  void segmentsAreSmallAndEveryPointHasItsLeases() throws IOException {
    begin(Kind.GO_FROM_3_5);
    Map<Long, Map<Long, Long>> leasesAt = new TreeMap<>();
    int largeCount = 0;
    for (long id = 2; id < 16; id++) {
      grant(id, 1000 + id);
      if (id % 2 == 0) {
        revoke(id - 1);
      }
      // Every third segment has no rows.
      long revision = id % 3 == 0 ? client.revision() : client.put("a", "" + id);
      saver.backup();
      largeCount += isNewestSegmentLarge() ? 1 : 0;
      leasesAt.put(revision, Map.copyOf(leases));
    }

    assertThat(largeCount).as("the segments with all leases").isOne();
    for (Map.Entry<Long, Map<Long, Long>> point : leasesAt.entrySet()) {
      assertThat(saver.contents("@rev:" + point.getKey()).leases())
          .as("at revision %d", point.getKey())
          .isEqualTo(point.getValue());
    }
  }

  @Test
  void aSegmentFitsTheNewBaseAndTheChainBeforeIt() throws IOException {
    begin(Kind.GO);
    client.put("a", "1");
    try (Relay relay = new Relay(site)) {
      saver.client = ClientOptions.of(relay.urls().toArray(String[]::new));
      relay.beforeNext("Snapshot", () -> grant(2, 700));
      saver.whenBaseIsDue().backup();
      client.put("a", "2");
      saver.backup();
    }
    assertThat(isNewestSegmentLarge()).isFalse();
    Path newBase = pathOf(saver.head().base());
    Path aside = Files.move(newBase, folder.resolve("aside"));

    saver.restore("@rev:4");
    assertThat(saver.restored().leases()).isEqualTo(leases);

    Files.move(aside, newBase);
    saver.read("expire", "", "--keep-last", "1", "--now", "--confirm").requireSuccess();
    assertThat(saver.current().all(ObjectKind.BASE)).hasSize(1);
    assertThat(saver.contents("@latest").leases()).isEqualTo(leases);
  }

  @Test
  void aSegmentThatNoHeadNamesLeavesNoLeaseBehind() throws IOException {
    begin(Kind.GO);
    grant(2, 700);
    AtomicBoolean isStored = new AtomicBoolean();
    saver.store =
        HookedStore.calling(name -> {
          if (name.contains("/segment-") && isStored.getAndSet(true)) {
            throw new UnavailableException("the answer was lost");
          }
        });
    assertThatThrownBy(saver::backup).hasMessageContaining("the answer was lost");
    saver.store = store -> store;
    revoke(2);
    client.put("a", "1");

    saver.backup();

    assertThat(saver.contents("@latest").leases()).isEqualTo(leases);
  }

  @Test
  void segmentsInTheSpoolBuildOnThoseInTheStore() throws IOException {
    begin(Kind.GO);
    saver.backupSettings = ", every: 1s";
    Path repo = folder.resolve("repo");
    try (RunningAgent agent = saver.agent().awaitWatching(2)) {
      Path aside = Files.move(repo, folder.resolve("aside"));
      Files.createSymbolicLink(repo, folder.resolve("unmounted"));
      grant(2, 700);
      revoke(1);
      Eventually.within(Member.PATIENCE, agent::log, this::hasSpooledSegment);
      Files.createSymbolicLink(folder.resolve("unmounted"), aside);
      agent.awaitLog("the store is back");
      grant(3, 800);
      client.put("a", "1");
      saver.command().requireSuccess();
    }

    assertThat(saver.contents("@latest").leases()).isEqualTo(leases);
  }

  private boolean hasSpooledSegment() throws IOException {
    try (ObjectStore work = Stores.open(saver.workDir.toString(), Map.of())) {
      return work.list("").stream().anyMatch(file -> file.name().matches(".*/spool/.*/segment-.*"));
    }
  }

  @Test
  void changesTellsARevokedLeaseFromADeletedKey() throws IOException {
    begin(Kind.GO);
    grant(0xabc, 7200);
    client.put(Ask.put("revoked", "1").setLease(0xabc));
    grant(0xdef, 7200);
    client.put(Ask.put("deleted", "1").setLease(0xdef));
    saver.backup();
    site.etcdctl("del deleted");
    saver.backup();
    revoke(0xabc);
    saver.backup();

    assertThat(saver.read("changes", "", "--deleted").requireSuccess().out())
        .contains("deleted", "revoked", "abc")
        .doesNotContainPattern("\\bdef\\b");
  }

  @ParameterizedTest
  @EnumSource(names = {"GO_3_4", "GO_3_7"})
  void etcdIsAskedForItsLeasesOnlyWhenTheyHaveChanged(Kind kind) throws IOException {
    begin(kind);
    saver.backup();
    long before = listingCount();
    client.put(Ask.put("a", "1").setLease(1));
    site.etcdctl("del a");
    saver.backup();
    assertThat(listingCount()).isEqualTo(before);

    revoke(1);
    saver.backup();
    assertThat(saver.contents("@latest").leases()).isEqualTo(leases);
    grant(2, 700);
    saver.backup();
    assertThat(saver.contents("@latest").leases()).isEqualTo(leases);
  }

  private void grant(long id, long seconds) {
    client.grant(id, seconds);
    leases.put(id, seconds);
  }

  private void revoke(long id) {
    client.revoke(id);
    leases.remove(id);
  }

  /// The ids are random, so all leases take over 8 bytes each.
  private boolean isNewestSegmentLarge() throws IOException {
    return Files.size(pathOf(saver.current().all(ObjectKind.SEGMENT).getLast())) > LEASE_COUNT;
  }

  private Path pathOf(ObjectName name) throws IOException {
    return folder.resolve("repo").resolve(saver.current().path() + name);
  }

  private long listingCount() throws IOException {
    try (InputStream page = URI.create(site.urls().getFirst() + "/metrics").toURL().openStream()) {
      return new String(page.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> line.startsWith("grpc_server_started_total{grpc_method=\"LeaseLeases\""))
          .mapToLong(line -> Long.parseLong(line.substring(line.lastIndexOf(' ') + 1)))
          .findFirst()
          .orElseThrow();
    }
  }
}
