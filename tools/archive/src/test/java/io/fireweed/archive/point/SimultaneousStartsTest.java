package io.fireweed.archive.point;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.point.ModelSite.Answer;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Three agents start together, so none sees the backups of another, and their first bases have no
/// revision in common: `a` has 182, `b` 196 and `c` 218.
@Tag("backup")
class SimultaneousStartsTest {
  @TempDir Path folder;
  private ModelSite site;
  private ModelCluster prod;
  private Catalog empty;
  private ModelMachine a;
  private ModelMachine b;
  private ModelMachine c;

  @BeforeEach
  void startThreeAgents() throws IOException {
    site = new ModelSite(Files.createTempDirectory(folder, "site"), ModelSite.Secrecy.PLAIN);
    prod = new ModelCluster(1);
    empty = site.catalog();
    a = startAt("a", 182);
    b = startAt("b", 196);
    c = startAt("c", 218);
  }

  @AfterEach
  void end() throws IOException {
    site.close();
  }

  private ModelMachine startAt(String name, long revision) throws IOException {
    return site.machine(name, writeUpTo(prod, revision)).havingListed(empty).asAgent();
  }

  private ModelCluster writeUpTo(ModelCluster cluster, long revision) {
    return site.write(cluster, Math.toIntExact(revision - cluster.revision));
  }

  private void tickUpTo(ModelMachine machine, long revision) throws IOException {
    writeUpTo(machine.cluster, revision);
    assertThat(machine.tick()).isNotEmpty();
  }

  private Answer named(Moment moment, ModelMachine machine) throws IOException {
    return site.restore(moment, Optional.of(machine.history()));
  }

  @Test
  void aPlanHasTheTicksOfTheAgentWithTheOldestBase() throws IOException {
    tickUpTo(a, 311);

    ModelScene.requireWhole(site.latest(), 311);
    assertThat(ModelScene.point(site.latest()).chain().folder().id()).isEqualTo(c.history());
    ModelScene.requireWhole(site.recover(c.history()), 311);
  }

  /// Pins, the standby and the plans of 0.3.0 name the history of their base.
  @Test
  void eachHistoryThatIsNamedHasThoseTicks() throws IOException {
    tickUpTo(a, 311);

    for (ModelMachine machine : new ModelMachine[] {a, b, c}) {
      ModelScene.requireWhole(named(new Moment.Latest(), machine), 311);
      ModelScene.requireWhole(named(new Moment.AtRevision(300), machine), 300);
    }
  }

  @Test
  void aPlanUsesAFirstBaseThatArrivesAfterItWasOpened() throws IOException {
    tickUpTo(startAt("late", 250), 311);

    ModelScene.requireWhole(site.recover(c.history()), 311);
  }

  @Test
  void ticksBeyondANamedHistoryAreALossWhateverTheClocksSay() throws IOException {
    ModelMachine late = site.machine("late", writeUpTo(prod, 250)).havingListed(empty);
    late.clockError = Duration.ofSeconds(-1);
    tickUpTo(late.asAgent(), 311);

    Answer.Point point = ModelScene.point(named(new Moment.Latest(), c));

    assertThat(point.revision()).isEqualTo(218);
    assertThat(point.losses()).singleElement().asString().contains("311", late.history());
  }

  @Test
  void aLostTickOfAnotherAgentIsALossOfANamedHistory() throws IOException {
    tickUpTo(a, 230);
    tickUpTo(a, 311);
    site.store.put(site.store.names("/tick-").getFirst(), Bytes.EMPTY);

    assertThat(ModelScene.point(named(new Moment.Latest(), c)).losses())
        .anyMatch(loss -> loss.contains("reached revision 311"));
  }

  @Test
  void theTicksOfACloneAreNeitherUsedNorALoss() throws IOException {
    ModelMachine clone = site.machine("clone", prod.cloned()).havingListed(empty).asAgent();
    ModelMachine further = startAt("further", 240);
    tickUpTo(clone, 311);

    ModelScene.refusal(site.latest());
    ModelScene.requireWhole(named(new Moment.Latest(), further), 240);
  }

  @Test
  void anEarlierPointOfANamedHistoryDoesNotComeFromAnotherClusterWithTicks() throws IOException {
    Moment beforeTheWipe = site.mark();
    tickUpTo(a, 311);
    ModelMachine wiped =
        site.machine("wiped", writeUpTo(new ModelCluster(1), 250)).havingListed(empty).asAgent();

    assertThat(ModelScene.point(named(new Moment.AtRevision(182), wiped)).chain().folder().id())
        .isEqualTo(wiped.history());
    assertThat(named(beforeTheWipe, wiped)).isNotInstanceOf(Answer.Point.class);
  }

  @Test
  void theCopyHasThoseTicksOnceTheAgentsHaveStopped() throws IOException {
    try (CopyScene scene = new CopyScene(folder)) {
      ModelCluster cluster = scene.a.cluster;
      scene.a.kill();
      ModelMachine first = scene.site.machine("b", scene.site.write(cluster, 3));
      first.havingListed(empty).asAgent();
      scene.site.machine("c", scene.site.write(cluster, 3)).havingListed(empty).asAgent();
      scene.site.write(cluster, 5);
      assertThat(first.tick()).isNotEmpty();
      scene.site.pass(Duration.ofMinutes(10));

      scene.requireNoAlarm();

      ModelScene.requireWhole(scene.latest(scene.copy), cluster.revision);
    }
  }
}
