package io.fireweed.archive.point;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.pin.Pin;
import io.fireweed.archive.pin.Pins;
import io.fireweed.archive.retention.Expiry;
import io.fireweed.archive.retention.Keep;
import io.fireweed.archive.retention.PinExpiry;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A pin of 12 days, beside daily backups that are kept for two.
@Tag("backup")
class PinExpiryTest extends ModelScene {
  private static final int LIFE_DAYS = 12;
  private static final Duration YEAR = Duration.ofDays(365);
  private static final Keep KEEP = new Keep(Duration.ofDays(2), 0, 0, 0, 0, 0, 0);

  private void pin() throws IOException {
    Pin pin =
        new Pin(
            "prod",
            "before",
            Pin.Maker.OPERATOR,
            a.history(),
            prod.revision,
            site.now,
            Optional.of(site.now.plus(Duration.ofDays(LIFE_DAYS))),
            point(site.latest()).chain().needed());
    assertThat(new Pins(site.writing).add(pin)).isTrue();
  }

  private void backUpFor(int dayCount, ModelMachine machine) throws IOException {
    for (int day = 0; day < dayCount; day++) {
      site.pass(Duration.ofDays(1));
      startChain(machine);
      Instant now = site.now.plus(machine.clockError);
      List<Pin> _ = new PinExpiry(site.catalog(), now).removeEnded();
      expire(now);
    }
  }

  private void expire(Instant now) throws IOException {
    Catalog catalog = site.catalog();
    Expiry expiry = new Expiry(catalog, now);
    for (Folder folder : catalog.folders()) {
      expiry.apply(expiry.plan(folder, KEEP).atOnce());
    }
  }

  private void requirePinned(long revision) throws IOException {
    requireWhole(at(new Moment.Pinned("before")), revision);
  }

  private void requireEnded() throws IOException {
    assertThat(new Pins(site.writing).of("prod")).isEmpty();
    assertThat(at(new Moment.AtRevision(3))).isInstanceOf(ModelSite.Answer.Failed.class);
  }

  @ParameterizedTest
  @CsvSource({"0, 0", "365, 1", "365, 99", "-365, 1"})
  void aPinLastsItsTimeWhateverTheClockSays(int errorDays, int wrongDays) throws IOException {
    pin();
    for (int day = 1; day <= LIFE_DAYS + 6; day++) {
      a.clockError = Duration.ofDays(day > 1 && day <= 1 + wrongDays ? errorDays : 0);
      backUpFor(1, a);
      if (day == LIFE_DAYS) {
        requirePinned(3);
      }
    }
    requireEnded();
  }

  /// As `fireweed expire` and the copier of a protected copy may run.
  @Test
  void theClockOfAMachineWithoutBackupsEndsNoPin() throws IOException {
    pin();
    backUpFor(6, a);
    expire(site.now.plus(YEAR));
    assertThat(new PinExpiry(site.catalog(), site.now.plus(YEAR)).removeEnded()).isEmpty();
    requirePinned(3);
  }

  @Test
  void theBackupsOfAnotherMachineEndThePinOfOneThatIsGone() throws IOException {
    pin();
    ModelMachine b = site.machine("b", prod);
    b.clockError = YEAR;
    backUpFor(LIFE_DAYS, b);
    assertThat(new Pins(site.writing).of("prod")).hasSize(1);
    backUpFor(3, b);
    assertThat(new Pins(site.writing).of("prod")).isEmpty();
  }

  @Test
  void whatAClockHasDatedAheadBeforeThePinDoesNotAgeIt() throws IOException {
    a.clockError = YEAR;
    backUpFor(LIFE_DAYS + 2, a);
    long revision = prod.revision;
    pin();
    backUpFor(5, a);
    requirePinned(revision);
  }
}
