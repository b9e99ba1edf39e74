package io.fireweed.cli.fireweed.output;

import io.fireweed.restore.folder.ListedFile;
import java.time.Duration;
import java.time.Instant;

/// How long ago something was, by this machine's clock.
public final class Ages {
  private Ages() {}

  /// {@return whole seconds; negative if one of two clocks is wrong}
  public static long seconds(Instant then, Instant now) {
    return Duration.between(then, now).toMillis() / 1000;
  }

  /// {@return `45 s old`, or that the time is still to come}
  public static String old(Instant then, Instant now) {
    return told(then, " old", now);
  }

  /// {@return the same for a snapshot, which may be the copy of an older one}
  public static String old(ListedFile file, Instant now) {
    return (file.mayBeOlder() && !file.time().isAfter(now) ? "at least " : "")
        + old(file.time(), now);
  }

  /// {@return `45 s ago`, or that the time is still to come}
  public static String ago(Instant then, Instant now) {
    return told(then, " ago", now);
  }

  private static String told(Instant then, String ending, Instant now) {
    long seconds = seconds(then, now);
    return length(Duration.ofSeconds(Math.abs(seconds)))
        + (seconds < 0 ? " ahead of this clock" : ending);
  }

  /// {@return `45 s`, `12 min`, `5 h`, `3 days`}
  static String length(Duration age) {
    if (age.toMinutes() < 5) {
      return age.toSeconds() + " s";
    }
    return age.toHours() < 3
        ? age.toMinutes() + " min"
        : age.toDays() < 3 ? age.toHours() + " h" : age.toDays() + " days";
  }
}
