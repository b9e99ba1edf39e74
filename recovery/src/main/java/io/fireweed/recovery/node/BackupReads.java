package io.fireweed.recovery.node;

import io.fireweed.archive.object.Head;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The linearizable reads that backups record: each shows a quorum.
///
/// Their times are those of other machines' clocks. So a read that appears while this machine
/// watches is fresh, whatever its time.
final class BackupReads {
  private static final Duration SLACK = Duration.ofSeconds(2);
  private static final Duration LONGEST_WATCH = Duration.ofMinutes(1);

  private final BackupView backups;
  private final Patience patience;
  private final Duration began;
  private final Map<String, Head> heads = new HashMap<>();
  private final Map<String, Instant> appeared = new HashMap<>();
  private Duration watched = Duration.ZERO;

  BackupReads(BackupView backups, Patience patience) {
    this.backups = backups;
    this.patience = patience;
    this.began = patience.elapsed();
  }

  /// {@return how long the newest read still counts: until two runs are missed}
  Optional<Duration> findFresh(Instant now) throws IOException {
    watched = patience.elapsed().minus(began);
    List<Duration> left = new ArrayList<>();
    backups
        .heads()
        .forEach(
            (path, head) -> {
              Head before = heads.put(path, head);
              if (before != null && !before.reached().equals(head.reached())) {
                appeared.put(path, now);
              }
              left.add(
                  round(head)
                      .plus(head.every())
                      .minus(
                          Duration.between(appeared.getOrDefault(path, head.reached()), now)
                              .abs()));
            });
    return left.stream().filter(Duration::isPositive).max(Comparator.naturalOrder());
  }

  /// {@return whether a backup that goes on would have shown itself by the last look}
  boolean hasWatchedEnough() {
    return watched.compareTo(LONGEST_WATCH) >= 0
        || heads.values().stream().allMatch(head -> watched.compareTo(round(head)) >= 0);
  }

  private static Duration round(Head head) {
    return head.every().plus(head.run()).plus(SLACK);
  }
}
