package io.fireweed.archive.point;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.health.RepositoryProblem;
import io.fireweed.archive.point.ModelSite.Answer;
import io.fireweed.archive.point.ModelSite.Secrecy;
import io.fireweed.format.fault.Code;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Ticks of clones, in folders of their own and in that of the machine.
@Tag("backup")
class DisputedTicksTest extends ModelScene {
  private ModelMachine ticking(ModelMachine machine, int... counts) throws IOException {
    for (int count : counts) {
      site.write(machine.cluster, count);
      assertThat(machine.tick()).hasSize(1);
    }
    return machine;
  }

  private Answer latestOf(ModelMachine machine) throws IOException {
    return site.restore(new Moment.Latest(), Optional.of(machine.history()));
  }

  @Test
  void aNamedHistoryKeepsTheTicksOfTheMachinesThatAgreeWithIt() throws IOException {
    ModelMachine b = site.machine("b", prod).asAgent();
    ModelMachine clone = site.machine("c", prod.cloned()).asAgent();
    ticking(clone, 9);
    ticking(b, 1);
    a.save();
    ticking(b, 2);
    assertThat(refusal(site.latest())).contains(clone.history());
    requireWhole(latestOf(a), 6);
    requireWhole(latestOf(b), 6);
    requireWhole(latestOf(clone), 12);
  }

  @Test
  void withoutAnIdentityNamesAndHeadsShowAClone() throws IOException {
    begin(Secrecy.ENCRYPTED);
    ticking(site.machine("c", prod.cloned()).asAgent(), 1, 8);
    assertThat(site.monitor().problems()).isEmpty();
    ticking(a.asAgent(), 1, 1);
    assertThat(site.monitor().findings())
        .map(RepositoryProblem::code)
        .containsExactly(Code.SEVERAL_HISTORIES);
    a.save().save();
    assertThat(site.store.names(a.path() + "tick")).isEmpty();
    assertThat(site.monitor().findings())
        .map(RepositoryProblem::code)
        .containsExactly(Code.SEVERAL_HISTORIES);
  }

  @Test
  void theTicksOfATwinAreLeftOutUntilABaseHasPassedThem() throws IOException {
    a.asAgent().tickAsTwin(site.write(prod.cloned(), 3));
    ticking(a, 1);
    assertThat(point(site.latest()).revision()).isEqualTo(3);
    assertThat(point(site.latest()).losses()).anyMatch(loss -> loss.contains("left out"));

    // A segment tells which of the two is the machine's.
    ticking(a.save(), 4);
    assertThat(point(site.latest()).revision()).isEqualTo(8);
    assertThat(point(site.latest()).losses()).singleElement().asString().contains("left out");
    assertThat(site.monitor().problems()).singleElement().asString().contains("left out");
    requireWhole(at(new Moment.AtRevision(3)), 3);
    startChain(a);
    requireSound(ticking(a, 1));
  }

  @Test
  void aHeadJoinsTicksToARevisionWithoutRowsWhenTheirBaseIsLost() throws IOException {
    site = new ModelSite(Files.createTempDirectory(folder, "empty"), Secrecy.PLAIN);
    ModelCluster empty = new ModelCluster(1);
    site.machine("a", empty).save();
    ModelMachine b = site.machine("b", empty).asAgent();
    site.store.names(b.path() + "base").forEach(site.store::delete);
    requireSound(ticking(b, 2));
  }

  @Test
  void ticksDoNotHideAChangeOfUsersWhoseSegmentIsDamaged() throws IOException {
    ticking(a.asAgent(), 2);
    prod.accounts = "more";
    a.save();
    for (String name : site.store.names(a.path() + "(segment|base-\\d+-0*5)-")) {
      site.store.put(name, Bytes.of(new byte[300]));
    }
    assertThat(point(site.latest()).revision()).isEqualTo(5);
    assertThat(point(site.latest()).losses()).singleElement().asString().contains("users or roles");
  }

  @Test
  void aTickThatCannotBeReadDatesNothing() throws IOException {
    ModelMachine b = site.machine("b", prod).save();
    site.store.archive(a.asAgent().tickAsTwin(site.write(prod.cloned(), 3)).getFirst());
    Moment before = site.mark();
    a.kill();
    site.pass(Duration.ofHours(1));
    advance(b, 5);

    assertThat(refusal(at(before))).contains("files say 3", "says 6");
  }
}
