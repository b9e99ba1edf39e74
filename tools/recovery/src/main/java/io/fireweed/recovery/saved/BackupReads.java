package io.fireweed.recovery.saved;

import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.compare.GracePeriods;
import io.fireweed.archive.object.Head;
import io.fireweed.recovery.machine.Waiter;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;

/// Watches both repositories for signs of a quorum. Each backup run records a linearizable read,
/// and each new tick holds committed writes.
///
/// The timestamps of reads and ticks come from other machines' clocks. So a read that appears while
/// this machine is watching counts as fresh, whatever its timestamp.
public final class BackupReads {

  private static final Duration LONGEST_WATCH = Duration.ofMinutes(1);

  /// Finding ticks requires a listing of the store, so it is done at most this often.
  private static final Duration LIST_PAUSE = Duration.ofSeconds(1);

  private final BackupView backups;
  private final Waiter waiter;
  private final Duration began;
  private final List<Folder> folders;

  /// This map and the following ones are keyed by the path of a head.
  private final Map<String, Head> heads = new HashMap<>();

  private final Map<String, Instant> readsOfFirst = new HashMap<>();
  private final Map<String, Instant> readsOfOther = new HashMap<>();
  private final Map<String, Long> ticked = new HashMap<>();

  /// When the last read or tick appeared, measured from the start of watching.
  private final Map<String, Duration> appeared = new HashMap<>();

  private final Map<String, Duration> fresh = new HashMap<>();
  private Duration watched = Duration.ZERO;
  private Duration listed = Duration.ZERO;

  /// What the backups of one cluster have shown.
  ///
  /// @param fresh how long the newest read still counts
  /// @param last when the last read appeared, from the start of watching; zero if none has
  /// @param overdueAfter how long the next read may take to appear
  /// @param hasEnded whether the next read is overdue
  public record Activity(Duration fresh, Duration last, Duration overdueAfter, boolean hasEnded) {}

  public BackupReads(BackupView backups, Waiter waiter) {
    this.backups = backups;
    this.waiter = waiter;
    this.began = waiter.elapsed();
    this.folders =
        backups.catalog().folders().stream().filter(one -> one.head().isPresent()).toList();
    folders.forEach(folder -> ticked.put(folder.headPath(), folder.lastRevision()));
  }

  /// Reads the heads again, and returns how much longer the newest read counts as fresh. A read is
  /// fresh until two backup runs have been missed.
  ///
  /// @param isLive whether a machine's new ticks hold new writes, and not old ones from its spool
  public Optional<Duration> findFresh(Instant now, Predicate<String> isLive) throws IOException {
    watched = waiter.elapsed().minus(began);
    Map<String, Head> first = backups.heads();
    Map<String, Head> other = backups.other().heads();
    noteNew(first, readsOfFirst);
    noteNew(other, readsOfOther);
    heads.putAll(first);
    other.forEach((path, head) ->
        heads.merge(
            path,
            head,
            BinaryOperator.minBy(
                Comparator.comparing(one -> Duration.between(one.reached(), now).abs()))));
    if (watched.minus(listed).compareTo(LIST_PAUSE) >= 0) {
      listed = watched;
      lookForTicks(isLive);
    }
    heads.forEach((path, head) -> {
      Duration seen = appeared.get(path);
      fresh.put(path, seen != null ? timeLeft(head, watched.minus(seen)) : timeLeft(head, now));
    });
    return fresh.values().stream().filter(Duration::isPositive).max(Comparator.naturalOrder());
  }

  /// Any change of the timestamp counts, because a clock may have been set back. So each repository
  /// is tracked separately.
  private void noteNew(Map<String, Head> found, Map<String, Instant> reads) {
    found.forEach((path, head) -> {
      Instant before = reads.put(path, head.reached());
      if (before != null && !before.equals(head.reached())) {
        appeared.put(path, watched);
      }
    });
  }

  /// {@return how long a head's last read still counts, by this machine's clock}
  public static Duration timeLeft(Head head, Instant now) {
    return timeLeft(head, Duration.between(head.reached(), now).abs());
  }

  private static Duration timeLeft(Head head, Duration age) {
    return longestInterval(head).plus(head.every()).minus(age);
  }

  /// {@return whether a head's last read is still fresh, by this machine's clock}
  public static boolean isFresh(Head head, Instant now) {
    return timeLeft(head, now).isPositive();
  }

  private void lookForTicks(Predicate<String> isLive) throws IOException {
    for (Folder folder : folders) {
      if (folder.head().flatMap(Head::findTick).isPresent() && isLive.test(folder.machine())) {
        long revision = backups.lastTickRevision(folder);
        if (revision > ticked.getOrDefault(folder.headPath(), 0L)) {
          ticked.put(folder.headPath(), revision);
          appeared.put(folder.headPath(), watched);
        }
      }
    }
  }

  /// {@return whether a read or a tick has appeared while this machine was watching}
  public boolean hasAnyAppeared() {
    return !appeared.isEmpty();
  }

  /// {@return whether a backup that is still running would have appeared by now}
  public boolean hasWatchedEnough() {
    return watched.compareTo(watchTime()) >= 0;
  }

  /// {@return how long it takes until [#hasWatchedEnough]}
  public Duration watchTime() {
    return overdueAfter(heads);
  }

  /// {@return the heads whose last read was still fresh when they were last checked, by their
  /// paths}
  public Map<String, Head> freshHeads() {
    Map<String, Head> some = new HashMap<>(heads);
    some.keySet().removeIf(path -> !fresh.getOrDefault(path, Duration.ZERO).isPositive());
    return some;
  }

  /// @param some one or more of [#freshHeads]
  public Activity activityOf(Map<String, Head> some) {
    Duration last = highest(appeared, some.keySet());
    Duration overdueAfter = overdueAfter(some);
    return new Activity(
        highest(fresh, some.keySet()),
        last,
        overdueAfter,
        watched.minus(last).compareTo(overdueAfter) >= 0);
  }

  private static Duration highest(Map<String, Duration> times, Set<String> paths) {
    return Collections.max(
        paths.stream().map(path -> times.getOrDefault(path, Duration.ZERO)).toList());
  }

  private static Duration overdueAfter(Map<String, Head> some) {
    return some.values().stream()
        .map(head -> Collections.min(List.of(longestInterval(head), LONGEST_WATCH)))
        .max(Comparator.naturalOrder())
        .orElse(Duration.ZERO);
  }

  private static Duration longestInterval(Head head) {
    return head.every().plus(head.run()).plus(GracePeriods.LATE_BACKUP_WHILE_FENCING);
  }
}
