package io.fireweed.recovery.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.Repository;
import io.fireweed.client.ClientOptions;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.recovery.directory.LinkTargets;
import io.fireweed.recovery.guard.Guard;
import io.fireweed.recovery.machine.LastSeenMember;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.recovery.probe.KnownEndpoint;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.Plans;
import io.fireweed.restore.plan.Step;
import io.fireweed.settings.Settings;
import io.fireweed.store.open.Stores;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Files that every later release must read: `n1` had taken the place of `m3` after the last
/// backup, and recovered the cluster with `m2`. They are never written anew.
@Tag("recovery")
class AmendedPlanGoldenTest {
  @TempDir Path folder;

  private Path fixture() throws URISyntaxException {
    return Path.of(getClass().getResource("/plan-1-amended").toURI());
  }

  private Repository repository() throws Exception {
    return new Repository(Stores.open("file:" + fixture(), Map.of()), Keys.NONE);
  }

  @Test
  void thePlanHasTheVotersThatADiskKnew() throws Exception {
    Plan plan = new Plans(repository(), "prod").all().getFirst();
    assertThat(plan.first().names()).containsExactly("m1", "m2", "m3");
    assertThat(Peer.names(plan.definition().members())).containsExactly("m1", "m2", "n1");
    assertThat(plan.first().withVoters(plan.findRoster().orElseThrow().voters()))
        .isEqualTo(plan.definition());
    assertThat(plan.addresses()).containsExactly("http://h4:2379");
    assertThat(plan.has(Step.LOST, "h3:2379")).isTrue();
    assertThat(plan.stoppedBy(Step.REPORT, plan.definition().oldVoters()))
        .containsExactly("m2", "n1");
    assertThat(plan.state(plan.definition().time())).isEqualTo(Plan.State.FINISHED);
  }

  @Test
  void theHeadTellsWhoRanOnItsMachine() throws Exception {
    Head head = Head.of(repository().findLabel("prod/h1/head", Head.NAME).orElseThrow());
    assertThat(LastSeenMember.find(head))
        .contains(
            new LastSeenMember(
                "m1",
                List.of("http://h1:2380"),
                LastSeenMember.Reach.DIRECT,
                MemberDir.of(Path.of("/var/lib/etcd/data"))));
    assertThat(KnownEndpoint.all(head))
        .contains(new KnownEndpoint("http://h3:2379", Optional.of("m3")));
  }

  @Test
  void theHeadTellsWhereLinksLed() throws Exception {
    Label head = repository().findLabel("prod/h1/head", Head.NAME).orElseThrow();
    assertThat(LinkTargets.find(Head.of(head))).isEmpty();
    assertThat(
            LinkTargets.find(
                Head.of(head.withAll("own-real-dir", List.of("/ssd/etcd", "/nvme/wal")))))
        .contains(MemberDir.of(Path.of("/ssd/etcd"), Path.of("/nvme/wal")));
  }

  @Test
  void theGuardGoesByWhatItRemembers() throws Exception {
    Machine machine =
        new Machine(
            "h2",
            new Settings.Cluster("prod", ClientOptions.of("http://127.0.0.1:1")),
            new Settings.Member(
                "m2",
                folder.resolve("data"),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                List.of()),
            folder,
            Map.of());
    assertThat(new Guard(machine).findObjection(List.of(), Instant.EPOCH)).isEmpty();
    Files.copy(fixture().resolve("node.guard"), machine.workFile(".guard"));
    assertThat(new Guard(machine).findObjection(List.of(), Instant.EPOCH).orElseThrow())
        .hasMessageContaining("plan fae5e8dbd3f2e9a5 has replaced");

    new Guard(machine).remember(List.of(), Instant.EPOCH);
    Files.writeString(machine.workFile(".guard"), "cut");
    new Guard(machine).remember(List.of(), Instant.EPOCH);
    assertThat(new Guard(machine).findObjection(List.of(), Instant.EPOCH).orElseThrow())
        .hasMessageContaining(".guard are damaged");
    List<String> skipped = new ArrayList<>();
    assertThat(new Guard(machine).replaced(skipped::add)).isEmpty();
    assertThat(skipped).singleElement().asString().contains(".guard is damaged");
  }
}
