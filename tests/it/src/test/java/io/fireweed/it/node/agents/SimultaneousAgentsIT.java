package io.fireweed.it.node.agents;

import static io.fireweed.it.backup.RunningAgent.stored;
import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.fixtures.Eventually;
import io.fireweed.it.backup.RunningAgent;
import io.fireweed.it.cluster.Kind;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.it.node.site.Site;
import io.fireweed.restore.plan.PlanDefinition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// All agents begin their histories at the same moment, as after a rollout or a recovery.
@Tag("guards")
@Tag("release")
class SimultaneousAgentsIT extends Scenarios {
  /// Leaves three bases with no revision in common, and a write that only the ticks after the
  /// oldest base hold.
  ///
  /// Agents that start together do not see each other's backups. To get that every time, `m2` and
  /// `m3` back up into repositories of their own, and their folders are then moved.
  ///
  /// @return the revision of that write
  private long loseAllDisksBeforeTheFirstSegment() throws IOException {
    site.every = "1h";
    site.all().forEach(Box::start);
    long ticked;
    long first = site.write("base");
    try (RunningAgent agent = m1.agent()) {
      agent.awaitWatching(first);
      Eventually.within(
          Site.PATIENCE, agent::log, () -> site.catalog().folders().getFirst().head().isPresent());
      for (Box box : List.of(m2, m3)) {
        site.write("before-" + box.name);
        box.otherRepository = Optional.of("file:" + apart(box));
        site.backup(box);
        box.otherRepository = Optional.empty();
      }
      ticked = site.write("ticked");
      agent.await(stored(ticked));
      site.lose(m1, m2, m3);
    }
    for (Box box : List.of(m2, m3)) {
      Files.move(apart(box).resolve("prod/" + box.id), site.store().resolve("prod/" + box.id));
    }
    assertThat(site.catalog().folders())
        .hasSize(3)
        .allMatch(folder -> folder.all(ObjectKind.SEGMENT).isEmpty());
    return ticked;
  }

  private Path apart(Box box) {
    return site.folder.resolve("apart-" + box.name);
  }

  @Test
  void aRecoveryHasTheTicksOfTheAgentWithTheOldestBase() throws IOException {
    long ticked = loseAllDisksBeforeTheFirstSegment();

    site.recover();

    assertThat(site.plan().definition().scope()).isEqualTo(PlanDefinition.Scope.WHOLE_CLUSTER);
    assertThat(site.plan().findRecoveryPoint().orElseThrow().candidate().revision())
        .isEqualTo(ticked);
    site.requireRecovered();
    site.requireBackupsGoOn();
  }

  @Test
  void aStandbyADrillAndAPinHaveThoseTicksToo() throws IOException {
    long ticked = loseAllDisksBeforeTheFirstSegment();
    m2.settings = "capture: off\ndrill: off\nstandby: {dir: standby}";
    try (RunningAgent spare = m2.agent()) {
      spare.await(AgentsIT.keeps(kept -> kept.revision() == ticked));
    }

    m2.fireweed("restore @latest --dry-run --members m1=" + m1.peerUrl).ends(0, "" + ticked);
    m1.fireweed("drill @latest").ends(0, "revision " + ticked);
    String ticking = site.catalog().folders().getFirst().id();
    m1.fireweed("changes --writes --history %s --since rev:%d".formatted(ticking, ticked - 4))
        .ends(0, "ticked");
    // A pin waits for the next segment of an agent that may still live.
    site.awaitStaleBackup();
    m1.fireweed("pin @latest --name newest").ends(0, "" + ticked);
    m1.fireweed("get @pin:newest ticked").ends(0, "ticked");
  }

  /// A restored cluster of 3.5 has no version until all members have answered, so only the earlier
  /// backups show that the auth revision may be asked for.
  @ParameterizedTest
  @ValueSource(strings = {"GO_FROM_3_5"})
  void aMemberThatStartsLateAfterARestoreCausesNoSecondSnapshot(@Kind.Named Kind kind)
      throws IOException {
    site.all().forEach(box -> box.kind = kind);
    site.begin();
    site.lose(m1, m2, m3);
    Path out = site.folder.resolve("out");
    m1.fireweed(
            "restore @latest --members %s --output-dir %s".formatted(site.initialCluster(m1), out))
        .ends(0);
    site.all().forEach(box -> box.putBack(out.resolve(box.name)));
    List.of(m1, m2).forEach(Box::start);
    m1.header();
    List.of(m1, m2).forEach(site::backup);

    m3.start();
    site.write("with all");
    List.of(m1, m2).forEach(site::backup);

    assertThat(site.catalog().folders())
        .extracting((Folder folder) -> folder.all(ObjectKind.BASE).size())
        .containsOnly(1);
  }
}
