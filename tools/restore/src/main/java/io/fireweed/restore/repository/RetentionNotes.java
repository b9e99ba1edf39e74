package io.fireweed.restore.repository;

import io.fireweed.archive.retention.Expiry;
import io.fireweed.archive.retention.Keep;
import io.fireweed.format.text.Humanize;
import io.fireweed.settings.KeepSettings;
import io.fireweed.settings.Settings;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Says how far back a configuration's `keep` reaches, and how much room that takes.
public record RetentionNotes(Settings settings, MonthlyUse use) {
  /// A mistake of Friday must still be there on Monday.
  private static final Duration WEEKEND = Duration.ofDays(3);

  public List<String> all() {
    if (settings.keep().isEmpty()) {
      return List.of(
          "nothing is deleted, so the backups grow by about %s a month; to limit that, set %s"
              .formatted(Humanize.bytes(use.growthBytes()), KeepSettings.USUAL));
    }
    return Stream.concat(findSize().stream(), findShortReach().stream()).toList();
  }

  /// {@return the room that `keep.within` takes} Before the first backup, the room is given as a
  /// number of snapshots.
  public Optional<String> findSize() {
    if (within().isZero()) {
      return Optional.empty();
    }
    // The window begins within a chain, and what has expired waits before it is deleted.
    Duration stored = within().plus(settings.schedule().full()).plus(Expiry.GRACE);
    String size =
        use.growthBytes() == 0
            ? "about %s of each machine, and the writes between them"
                .formatted(
                    Humanize.count(
                        stored.dividedBy(settings.schedule().full()), "compressed full snapshot"))
            : "about %s at the present rate of writes"
                .formatted(Humanize.bytes(use.growthBytesIn(stored)));
    return Optional.of("keeping every moment of " + told(within()) + " takes " + size);
  }

  /// Counts guarantee no time at all, however high they are.
  private Optional<String> findShortReach() {
    if (within().compareTo(WEEKEND) >= 0) {
      return Optional.empty();
    }
    String reach =
        within().isZero()
            ? "keep guarantees no span of time, because it counts full snapshots, and each change of users or roles takes one"
            : "keep guarantees only " + told(within()) + ", which is less than a long weekend";
    return Optional.of(
        reach + "; for any moment of the last week, set keep.within to 7d on every machine");
  }

  private Duration within() {
    return settings.keep().map(Keep::within).orElse(Duration.ZERO);
  }

  private static String told(Duration span) {
    return span.toHoursPart() == 0
        ? Humanize.count(span.toDays(), "day")
        : Humanize.count(span.toHours(), "hour");
  }
}
