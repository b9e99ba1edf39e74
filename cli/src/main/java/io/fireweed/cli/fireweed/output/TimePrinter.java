package io.fireweed.cli.fireweed.output;

import io.fireweed.archive.timeline.WriteTime;
import io.fireweed.cli.command.Invocation;
import io.fireweed.format.text.Json;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/// How the time of a revision looks, the same in `changes` and `log`.
public final class TimePrinter {
  public static final int WIDTH = "<=2026-12-24T03:00:00Z".length();

  public static final String DETAILS =
      """
      etcd keeps no times. With an agent, a time is right to about a second. One marked <= is that of
      the backup which first had the revision; - stands where nothing tells. In JSON: time (the same
      with milliseconds, or null), time_exact, and time_after (when an earlier revision was still the
      newest, or null).
      """;

  private long second = -1;
  private String secondText = "";
  private boolean hasInexact;

  public String text(WriteTime seen) {
    if (seen.findTime().isEmpty()) {
      return "-";
    }
    // A bound stays one when it is rounded up.
    long shown = seen.isExact() ? seen.byMillis() / 1000 : Math.ceilDiv(seen.byMillis(), 1000);
    if (shown != second) {
      second = shown;
      secondText = Instant.ofEpochSecond(shown).toString();
    }
    hasInexact |= !seen.isExact();
    return seen.isExact() ? secondText : "<=" + secondText;
  }

  /// Says what the mark means, if it was used.
  public void explain(Invocation call) {
    if (hasInexact) {
      RemarkPrinter.note(
          call,
          "a time with <= is that of the backup which first had the revision; no agent saw it written");
    }
  }

  /// Adds the members of a time to an open object.
  public static void describe(Json json, WriteTime seen) {
    describe(json, "time", seen.findTime());
    json.name("time_exact").value(seen.isExact());
    describe(json, "time_after", seen.findEarliest());
  }

  /// Adds a time that may be unknown to an open object.
  public static void describe(Json json, String name, Optional<Instant> time) {
    json.name(name);
    time.ifPresentOrElse(known -> json.value(known.toString()), json::nothing);
  }

  public static String seconds(Instant time) {
    return time.truncatedTo(ChronoUnit.SECONDS).toString();
  }
}
