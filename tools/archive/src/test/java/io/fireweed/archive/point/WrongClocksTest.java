package io.fireweed.archive.point;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.health.Overview;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A time is answered only where the clocks that are known to differ give one answer.
@Tag("backup")
class WrongClocksTest extends ModelScene {
  private ModelMachine behind(Duration lag) {
    ModelMachine b = site.machine("b", prod);
    b.clockError = lag.negated();
    return b;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aClockThatIsBehindDoesNotDateALaterDeletionBack(boolean hasSavedBefore) throws IOException {
    ModelMachine b = behind(Duration.ofHours(3));
    if (hasSavedBefore) {
      b.save();
    }
    Moment before = site.mark();
    advance(b, 1);
    assertThat(refusal(at(before)))
        .contains("clocks disagree", "machine b is at least 107", "diff REPO@rev:3 REPO@rev:4");
    requireSound(b);
    Overview points = site.monitor();
    assertThat(points.entries()).allMatch(entry -> entry.state() == Overview.State.CURRENT);
    assertThat(points.newest().orElseThrow().revision()).isEqualTo(4);
    assertThat(points.skews()).extracting(skew -> skew.behind().machine()).containsExactly("b");
    a.save();
    assertThat(refusal(at(before))).contains("clocks disagree");
    requireWhole(at(site.mark()), 4);
  }

  @Test
  void aClockStaysInDoubtWhenTheOneThatRefutedItIsGone() throws IOException {
    ModelMachine b = advance(behind(Duration.ofHours(3)), 1);
    site.pass(Duration.ofHours(2));
    Moment before = site.mark();
    site.pass(Duration.ofHours(2));
    advance(b, 1);
    assertThat(refusal(at(before))).contains("clocks disagree");
  }

  @Test
  void aClockThatWasSetRightIsBelievedAgain() throws IOException {
    ModelMachine b = advance(behind(Duration.ofHours(3)), 1);
    b.clockError = Duration.ZERO;
    advance(a, 1);
    b.save();
    advance(b, 1);
    requireWhole(at(site.mark()), 6);
    assertThat(site.monitor().skews()).isEmpty();
  }

  @Test
  void aRestoredClusterWithAClockThatIsBehindDoesNotAnswerForTheOldOne() throws IOException {
    Moment before = site.mark();
    site.pass(Duration.ofMinutes(1));
    advance(a, 1);
    a.cluster = site.restored(point(site.latest()), 1_000);
    a.clockError = Duration.ofHours(-3);
    a.save();
    assertThat(refusal(at(before))).contains("--history");
  }

  @Test
  void aClockThatIsBehindExcusesACloneForNoMoreThanThat() throws IOException {
    ModelMachine clone = site.machine("clone", site.write(prod.cloned(), 3));
    clone.clockError = Duration.ofMinutes(-10);
    clone.save();
    site.pass(Duration.ofHours(2));
    a.save();
    assertThat(refusal(site.latest())).contains("machine a found revision 3");
    assertThat(site.monitor().problems()).singleElement().asString().contains("two clusters");
  }

  @Test
  void aClockThatFellBehindLaterIsMeasuredAtARevisionThatBothCameTo() throws IOException {
    ModelMachine b = site.machine("b", prod).save();
    site.pass(Duration.ofHours(5));
    advance(a, 1);
    b.clockError = Duration.ofHours(-3);
    site.pass(Duration.ofHours(2));
    advance(a, 1);
    b.save();
    site.pass(Duration.ofHours(2));
    a.save();
    requireSound(advance(b, 1));
  }

  @Test
  void backupsThatAreDatedBeforeTheirRestoreDateNothing() throws IOException {
    a.cluster = site.restored(point(site.latest()), 1_000);
    site.pass(Duration.ofSeconds(1));
    Moment beforeTheWrites = site.mark();
    site.pass(Duration.ofSeconds(1));
    a.clockError = Duration.ofSeconds(-15);
    advance(a, 4);

    assertThat(refusal(at(beforeTheWrites))).contains("clocks disagree");

    site.pass(Duration.ofMinutes(2));
    a.save();
    requireWhole(at(site.mark()), a.cluster.revision);
  }
}
