package io.fireweed.archive.point;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.catalog.ClusterGenerations;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.point.ModelSite.Secrecy;
import io.fireweed.archive.point.choose.ResolvedPoint;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A point that only one of two contradicting histories holds is whole if that is the older one.
@Tag("backup")
class YoungerHistoryTest extends ModelScene {
  private static final Moment FAR = new Moment.AtRevision(7);

  private void wipe() throws IOException {
    a.cluster = new ModelCluster(1);
    a.save();
  }

  private ResolvedPoint bearing(Moment moment) throws IOException {
    return ResolvedPoint.of(
        site.catalog(), new ClusterGenerations(site.catalog()), moment, Optional.empty());
  }

  private void requireOnlyWarned() throws IOException {
    requireWhole(at(FAR), 7);
    assertThat(bearing(FAR).losses()).isEmpty();
    assertThat(bearing(FAR).warnings()).anyMatch(text -> text.contains("only this one holds"));
  }

  private void requireAskedFor(Moment moment, String younger, String older) throws IOException {
    assertThat(point(at(moment)).losses())
        .singleElement()
        .asString()
        .contains("add --history " + younger, "@latest with --history " + older);
    assertThat(bearing(moment).losses()).isEqualTo(point(at(moment)).losses());
    assertThat(point(site.restore(moment, Optional.of(younger))).losses()).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void aRevisionOfTheWipedClusterNeedsItsName(Secrecy secrecy) throws IOException {
    begin(secrecy);
    String old = a.history();
    wipe();
    advance(a, 8);

    requireAskedFor(FAR, a.history(), old);
  }

  @Test
  void aClockThatIsBehindDoesNotMakeTheWipedClusterOlder() throws IOException {
    String old = a.history();
    a.clockError = Duration.ofHours(-3);
    wipe();
    advance(a, 8);
    Moment time = new Moment.AtTime(site.mark().time().plus(a.clockError));
    a.save();

    requireAskedFor(FAR, a.history(), old);
    requireAskedFor(time, a.history(), old);
  }

  @Test
  void anAncestorOfBothDoesNotMakeAnOldCopyOlder() throws IOException {
    ModelCluster copy = prod.cloned();
    ModelMachine b = advance(site.machine("b", prod).save(), 2);
    String old = b.history();
    b.cluster = copy;
    advance(b.save(), 6);

    requireAskedFor(FAR, b.history(), old);
  }

  @Test
  void aRevisionOfTheOlderIsOnlyWarnedOf() throws IOException {
    advance(a, 6);
    wipe();

    requireOnlyWarned();
  }

  /// The record of the new machine contradicts the other cluster too.
  @ParameterizedTest
  @ValueSource(ints = {0, -20})
  void aNewMachineDoesNotMakeItsClusterTheYounger(int clockErrorSeconds) throws IOException {
    site.machine("stranger", new ModelCluster(2)).save();
    ModelMachine late = site.machine("late", prod);
    late.clockError = Duration.ofSeconds(clockErrorSeconds);
    advance(late.save(), 6);
    a.save();

    requireOnlyWarned();
  }

  @Test
  void aClusterThatGetsItsDiskBackIsTheOlder() throws IOException {
    wipe();
    advance(a, 1);
    a.cluster = prod;
    advance(a.save(), 6);

    requireOnlyWarned();
  }

  @Test
  void aRecordedRestoreBesideItsOriginIsOnlyWarnedOf() throws IOException {
    ModelMachine trial = site.machine("trial", site.restored(point(site.latest()), 0));
    advance(trial.save(), 6);
    site.pass(Duration.ofMinutes(1));
    advance(a, 1);

    requireOnlyWarned();
  }
}
