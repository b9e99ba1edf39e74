package io.fireweed.settings;

import io.fireweed.archive.retention.Keep;
import java.time.Duration;
import java.util.Arrays;
import java.util.stream.Stream;

/// The section `keep`.
public final class KeepSettings {
  /// The line that `init` writes, and that `doctor` advises.
  public static final String USUAL = "keep: {within: 7d, weekly: 4}";

  private static final String WITHIN = "within";

  private KeepSettings() {}

  static Keep read(Setting setting) {
    Section keep =
        Section.of(setting, WITHIN, "last", "hourly", "daily", "weekly", "monthly", "yearly");
    int[] counts =
        Stream.of("last", "hourly", "daily", "weekly", "monthly", "yearly")
            .mapToInt(rule -> keep.find(rule).map(Setting::count).orElse(0))
            .toArray();
    Duration within = keep.find(WITHIN).map(KeepSettings::window).orElse(Duration.ZERO);
    if (within.isZero() && Arrays.stream(counts).allMatch(count -> count == 0)) {
      throw setting.invalid(
          "without 'within', at least one count must be above 0 (without 'keep', everything stays)");
    }
    return new Keep(within, counts[0], counts[1], counts[2], counts[3], counts[4], counts[5]);
  }

  private static Duration window(Setting setting) {
    if (setting.isAbsent()) {
      throw setting.mistake("a duration such as 7d", "nothing");
    }
    Duration within = setting.duration();
    if (within.compareTo(Keep.SHORTEST_WINDOW) < 0) {
      throw setting.mistake(Keep.WINDOW_RULE);
    }
    return within;
  }
}
