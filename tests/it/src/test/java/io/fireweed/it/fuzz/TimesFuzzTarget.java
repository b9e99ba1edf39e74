package io.fireweed.it.fuzz;

import io.fireweed.archive.catalog.Moment;
import io.fireweed.fixtures.FuzzTarget;
import io.fireweed.format.text.DurationText;
import io.fireweed.settings.TimeWindow;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;

/// The moments, durations and windows of time that people write into commands and settings.
public final class TimesFuzzTarget implements FuzzTarget {
  private static final Instant NOW = Instant.parse("2027-01-02T00:00:00Z");
  private static final ZoneId ZONE = ZoneId.of("Europe/Berlin");

  @Override
  public List<byte[]> seeds() {
    return Seeds.ofTexts(
        "latest",
        "rev:1042",
        "pin:before-upgrade",
        "5 minutes ago",
        "1h30m ago",
        "yesterday at 14:05",
        "14:05 today",
        "2026-12-24T03:00:00.5+01:00",
        "2026-12-24 03:00:00 +0100 CET",
        "20261224T030000Z",
        "2 weeks, 3 days and 1 hour",
        "-1.5h10m3s7ms9us1ns",
        "Mon-Fri 22:00-04:00 Europe/Berlin",
        "Sat,Sun 01:00-05:00 UTC");
  }

  @Override
  public List<Reader> readers() {
    return List.of(input -> read(new String(input, StandardCharsets.UTF_8)));
  }

  @Override
  public int maxInputBytes() {
    return 4096;
  }

  private static void read(String text) {
    Moment.parse(text, NOW, ZONE::getRules).ifPresent(Moment::word);
    DurationText.parse(text).ifPresent(DurationText::fitsNanos);
    DurationText.parseGo(text).ifPresent(DurationText::printGo);
    TimeWindow.parse(text).ifPresent(window -> window.contains(NOW));
  }
}
