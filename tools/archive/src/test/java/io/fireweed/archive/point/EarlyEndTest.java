package io.fireweed.archive.point;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.point.ModelSite.Answer;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The end of a line is not taken for a moment that other folders know more of.
@Tag("backup")
class EarlyEndTest extends ModelScene {
  private Answer latestOf(ModelMachine machine) throws IOException {
    return site.restore(new Moment.Latest(), Optional.of(machine.history()));
  }

  @Test
  void aNameFromWhichTwoClustersGoOnLacksBoth() throws IOException {
    ModelMachine b = site.machine("b", prod).save();
    ModelMachine clone = site.machine("clone", prod.cloned()).save();
    advance(b, 2);
    advance(clone, 4);

    assertThat(point(latestOf(a)).losses())
        .satisfiesExactlyInAnyOrder(
            loss -> assertThat(loss).endsWith("--history " + b.history()),
            loss -> assertThat(loss).endsWith("--history " + clone.history()));
    requireWhole(latestOf(b), 5);
    requireWhole(latestOf(clone), 7);
    requireWhole(site.restore(new Moment.AtRevision(3), Optional.of(a.history())), 3);
  }

  @Test
  void aNameLacksAFolderThatNothingLinksToIt() throws IOException {
    site.write(prod, 3).compact();
    ModelMachine b = site.machine("b", prod).save();
    ModelMachine wiped = site.machine("wiped", site.write(new ModelCluster(2), 20)).save();

    assertThat(point(latestOf(a)).losses())
        .singleElement()
        .asString()
        .endsWith("--history " + b.history());
    requireWhole(latestOf(b), 6);
    requireWhole(latestOf(wiped), 21);
  }

  @Test
  void aTimeBeforeTheFirstBackupOfARestoredClusterIsNotTheOldOnes() throws IOException {
    String old = a.history();
    Moment before = site.mark();
    a.cluster = site.write(site.restored(point(site.latest()), 1_000), 2);
    site.pass(Duration.ofHours(1));
    Moment between = site.mark();
    a.save();

    assertThat(point(at(between)).losses())
        .singleElement()
        .asString()
        .contains("@rev:1005 with --history " + a.history());
    requireWhole(site.restore(new Moment.AtRevision(1_005), Optional.of(a.history())), 1_005);
    requireWhole(site.restore(between, Optional.of(old)), 3);
    requireWhole(at(before), 3);
    requireWhole(at(site.mark()), 1_005);
  }

  @Test
  void aRestoredClusterThatTookNoWriteWasItsPoint() throws IOException {
    a.cluster = site.restored(point(site.latest()), 1_000);
    Moment between = site.mark();
    a.save();
    requireWhole(at(between), 3);
  }
}
