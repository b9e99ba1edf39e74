package io.fireweed.cli.fireweed;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.agent.status.DrillRecord;
import io.fireweed.agent.status.Drills;
import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.tick.TickClaim;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What an agent adds to format 1 opens in every later release. The recorded file is never
/// replaced.
///
/// It is laid out as that of [RepositoryGoldenTest]. Each repository has a segment with `seen-at`,
/// ticks of which one has a lease, a claim, a pin and the record of a drill.
@Tag("restore")
class TicksGoldenTest extends TickScene {
  static final String RECORDED = "repository-1-ticks.zip";
  private static final Instant BEGIN = Instant.parse("2026-12-01T00:00:00Z");
  private static final DrillRecord DRILL =
      new DrillRecord(
          "d",
          BEGIN.plusSeconds(60),
          Duration.ofHours(24),
          9,
          Duration.ofMillis(700),
          Duration.ofSeconds(2),
          Duration.ofSeconds(3),
          Optional.of("the command ended with 1"));

  @ParameterizedTest
  @ValueSource(strings = {"plain", "encrypted"})
  void ticksTimesPinsClaimsAndDrillsAreRead(String kind) throws IOException {
    RecordedFiles.unpack(RECORDED, folder);
    repo = new BackedUp(folder.resolve(kind));
    assertThat(repo.files("tick-")).hasSize(2);
    repo.verify().requireExit(0);
    assertThat(Files.readAllLines(folder.resolve("expected.txt")))
        .hasSize(4)
        .allSatisfy(line -> {
          String point = line.split(" ")[0];
          FireweedRun ls = repo.ls(point).requireExit(0);
          assertThat(point + " " + BackedUp.rows(ls)).isEqualTo(line);
          assertThat(repo.run("verify", point).requireExit(0).err()).doesNotContain("lack the TTL");
        });
    assertThat(repo.run("points", "").requireExit(0).out())
        .contains("kept: revision 5", "until it is removed");

    try (ObjectStore store = Stores.open(repo.root.toString(), Map.of())) {
      Repository repository =
          new Repository(
              store,
              Files.exists(repo.kit)
                  ? Keys.NONE.withSecrets(Files.readString(repo.kit), "kit")
                  : Keys.NONE);
      assertThat(new Drills(repository, "prod").findLast(DRILL.time())).contains(DRILL);
      Head head = Catalog.read(repository, "").folders().getFirst().head().orElseThrow();
      assertThat(head.findTick()).contains(Duration.ofMillis(500));
      TickClaim claim =
          new TickClaim(repository, "prod", "another", Duration.ZERO, List.of(), () -> 0);
      assertThat(claim.isOurs(head.clusterId(), 10, _ -> false)).isFalse();
      assertThat(claim.claimed()).isEqualTo(8);
    }
  }

  /// With `-Drecord=FILE`, for a new format.
  @Test
  @EnabledIfSystemProperty(named = "record", matches = ".+")
  void thisReleaseIsRecorded() throws IOException {
    List<BackedUp> both =
        List.of(
            new BackedUp(folder.resolve("plain")),
            new BackedUp(folder.resolve("encrypted")).encrypted(Keys.newPair()));
    RecordedCluster etcd = only("etcd").write(2);
    List<TickingMachine> agents = new ArrayList<>();
    for (BackedUp one : both) {
      one.now = BEGIN;
      agents.add(agent(one, etcd, "a", Duration.ZERO));
    }
    for (int second = 2; second <= 4; second++) {
      for (BackedUp one : both) {
        one.now = BEGIN.plusSeconds(second);
      }
      etcd.write(1);
      agents.forEach(TickingMachine::tick);
    }
    for (TickingMachine agent : agents) {
      agent.step().step();
    }
    etcd.write(2);
    agents.forEach(TickingMachine::tickWithClaim);
    etcd.lease(77);
    agents.forEach(TickingMachine::tickWithClaim);
    killAgents();
    for (BackedUp one : both) {
      one.run("pin", "rev:5", "--name=kept").requireExit(0);
      try (ObjectStore store = Stores.open(one.root.toString(), Map.of())) {
        new Drills(new Repository(store, one.keys), "prod").add(DRILL);
      }
    }
    Files.write(
        folder.resolve("expected.txt"),
        List.of(
            BEGIN.plusMillis(2500) + " " + etcd.at(4),
            "pin:kept " + etcd.at(5),
            "rev:7 " + etcd.at(7),
            "latest " + etcd.at(9)));
    RecordedFiles.pack(folder, Path.of(System.getProperty("record")));
  }
}
