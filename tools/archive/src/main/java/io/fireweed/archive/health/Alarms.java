package io.fireweed.archive.health;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Clocks;
import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.catalog.ClusterGenerations;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.compare.GracePeriods;
import io.fireweed.archive.object.Alarm;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.HistoryRecord;
import io.fireweed.format.fault.Code;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/// Decides which of the alarms in the machines' heads still count.
///
/// Only a backup run on the same machine clears an alarm. The alarm of a machine that has stopped
/// is therefore still reported, but stops counting after a while.
///
/// A machine's last history has lost its head if it has a readable base, no readable head, and no
/// file `ended`. This does not apply to a copy of only one machine's or one history's folder. If
/// the file `split` is there, the lost head counts until another machine has saved more, over 10
/// minutes later.
public final class Alarms {

  /// A machine never counts as stopped after less time than this, however frequent its runs are.
  private static final Duration SHORTEST_SILENCE = Duration.ofMinutes(10);

  /// Whether an alarm counts.
  public enum Standing {
    RAISED,
    /// The machine that raised the alarm no longer backs up.
    LEFT_BEHIND
  }

  /// An alarm, and the folder whose head has it.
  public record Reported(Folder folder, Alarm alarm, Standing standing) {
    /// {@return the machine's name and the alarm's text, without control characters}
    public String text() {
      return folder.told() + ": " + alarm.text().replaceAll("[\\p{Cc}\\p{Cf}]", " ");
    }
  }

  private Alarms() {}

  /// {@return how old the newest backup of a healthy machine with this interval may be}
  public static Duration usualLag(Duration every) {
    return every.multipliedBy(2).plusMinutes(1);
  }

  /// {@return how long a machine with this interval may go without a run before it counts as
  /// stopped}
  public static Duration silence(Duration every) {
    return Collections.max(List.of(every.multipliedBy(GracePeriods.MISSED_RUNS), SHORTEST_SILENCE));
  }

  /// {@return the alarms of a generation about a split, a second cluster, or a rival in the other
  /// repository}
  ///
  /// Such an alarm counts if it was still raised when the generation's backups ended, however long
  /// ago that is.
  public static List<Reported> splits(ClusterGeneration generation) {
    List<Reported> splits = new ArrayList<>();
    for (Folder folder : generation.folders()) {
      for (Alarm alarm : alarms(folder)) {
        if (alarm.kind() == Alarm.Kind.SPLIT
            || alarm.kind() == Alarm.Kind.RIVAL
            || alarm.kind() == Alarm.Kind.BESIDE) {
          splits.add(
              new Reported(
                  folder,
                  alarm,
                  isOutlived(folder, generation) ? Standing.LEFT_BEHIND : Standing.RAISED));
        }
      }
    }
    return splits;
  }

  /// {@return a message for each lost head that could hide a split of the cluster}
  ///
  /// Only heads record splits, so a lost head counts until another machine has run since, or has
  /// saved more. A head that is known to have recorded a split counts as long as its alarm would.
  public static List<String> lostHeadMessages(Catalog catalog, ClusterGeneration generation) {
    return lostHeads(catalog, generation).stream().map(RepositoryProblem::text).toList();
  }

  static List<RepositoryProblem> lostHeads(Catalog catalog, ClusterGeneration generation) {
    List<Head> heads =
        generation.folders().stream().flatMap(folder -> folder.head().stream()).toList();
    return generation.folders().stream()
        .filter(catalog::hasLostHead)
        .filter(folder ->
            isSplit(catalog, folder, generation)
                || heads.stream().noneMatch(head -> standsIn(head, folder)))
        .map(folder ->
            isSplit(catalog, folder, generation)
                ? RepositoryProblem.of(
                    Code.CLUSTER_SPLIT,
                    "%s saw a split of the cluster, and its head cannot be read"
                        .formatted(folder.told()))
                : headless(folder, generation))
        .distinct()
        .toList();
  }

  /// A machine stores its first base before its first head.
  private static RepositoryProblem headless(Folder folder, ClusterGeneration generation) {
    return RepositoryProblem.of(
            Code.BACKUP_DAMAGED,
            "no head of %s can be read, so a split of the cluster or a loss of its newest objects would not show"
                .formatted(folder.told()))
        .whileBeginning(
            generation.folders().stream()
                .filter(other -> other.machine().equals(folder.machine()))
                .flatMap(other -> other.record().stream()));
  }

  private static boolean isSplit(Catalog catalog, Folder folder, ClusterGeneration generation) {
    return catalog.hasLostSplitAlarm(folder)
        && (folder.savedRevision() >= generation.knownRevision()
            || folder
                .reached()
                .plus(SHORTEST_SILENCE)
                .plus(Clocks.lagOf(folder, new Clocks(generation).skews()))
                .isAfter(generation.reached()));
  }

  /// {@return whether another machine's head is recent enough to make up for a folder's missing
  /// head}
  ///
  /// One more run is allowed for, because a new machine stores its first base before its head, and
  /// after the other machines' last run.
  private static boolean standsIn(Head head, Folder folder) {
    Instant nextRun = head.reached().plus(head.run()).plus(head.every());
    return head.revision() > folder.savedRevision()
        || nextRun.plus(GracePeriods.CLOCK_SKEW).isAfter(folder.reached());
  }

  /// {@return whether the generation's backups continued long after the folder's last run}
  /// Revisions are compared as well as times, since a clock may be wrong.
  private static boolean isOutlived(Folder folder, ClusterGeneration generation) {
    Head head = folder.head().orElseThrow();
    return head.revision() < generation.knownRevision()
        && !ranShortlyBefore(
            generation.reached(), head, new Clocks(generation).skews(), folder, Duration.ZERO);
  }

  /// {@return the alarms of all heads}
  ///
  /// @param patience the least time for which a silent machine's alarms still count
  static List<Reported> of(
      Catalog catalog,
      ClusterGenerations all,
      List<ClusterGeneration> current,
      List<Clocks.Skew> skews,
      Instant now,
      Duration patience) {
    boolean isShared = isShared(catalog);
    List<Reported> splits =
        current.stream().flatMap(generation -> splits(generation).stream()).toList();
    Instant restored =
        current.stream()
            .flatMap(generation -> generation.findContinuation().stream())
            .map(HistoryRecord::time)
            .max(Comparator.naturalOrder())
            .orElse(Instant.EPOCH);
    List<Reported> told = new ArrayList<>();
    for (Folder folder : catalog.folders()) {
      for (Alarm alarm : alarms(folder)) {
        Head head = folder.head().orElseThrow();
        boolean counts =
            (ranShortlyBefore(now, head, skews, folder, patience)
                    && !folder.isGivenUp()
                    && !isRetired(folder, catalog, skews)
                    && (!all.isReplaced(folder) || head.written().isAfter(restored)))
                || splits.stream()
                    .anyMatch(split ->
                        split.standing() == Standing.RAISED
                            && split.alarm().equals(alarm)
                            && split.folder().path().equals(folder.path()));
        if (alarm.kind() != Alarm.Kind.UNSHARED || !isShared) {
          told.add(new Reported(folder, alarm, counts ? Standing.RAISED : Standing.LEFT_BEHIND));
        }
      }
    }
    return told;
  }

  /// {@return whether a machine has stopped its backups, and its member is gone or runs elsewhere}
  ///
  /// Nobody will run there again to clear an alarm, so two missed runs are enough.
  public static boolean isRetired(Folder folder, Catalog catalog, List<Clocks.Skew> skews) {
    List<String> member = folder.head().map(own -> own.notes(Head.MEMBER)).orElse(List.of());
    if (member.isEmpty()) {
      return false;
    }
    Head own = folder.head().orElseThrow();
    Instant missed =
        own.written()
            .plus(Clocks.lagOf(folder, skews))
            .plus(own.run())
            .plus(own.every().multipliedBy(2));
    return catalog.folders().stream()
        .flatMap(other -> other.head().stream())
        .filter(later -> later.reached().isAfter(missed) && !later.notes(Head.VOTER).isEmpty())
        .anyMatch(later ->
            !later.notes(Head.VOTER).containsAll(member)
                || later.notes(Head.MEMBER).equals(member));
  }

  /// {@return whether two machines have saved to the repository} A machine whose id has changed
  /// counts once, because its heads name the same member.
  public static boolean isShared(Catalog catalog) {
    return catalog.folders().stream()
            .flatMap(folder ->
                folder.head().stream()
                    .map(head -> head.notes(Head.MEMBER))
                    .map(member -> member.isEmpty() ? List.of(folder.machine()) : member))
            .distinct()
            .count()
        > 1;
  }

  /// {@return whether the machine of a folder with a head has made a backup run lately}
  static boolean stillRuns(Folder folder, List<Clocks.Skew> skews, Instant now) {
    return ranShortlyBefore(now, folder.head().orElseThrow(), skews, folder, Duration.ZERO);
  }

  private static List<Alarm> alarms(Folder folder) {
    return folder.head().map(Head::alarms).orElse(List.of());
  }

  private static boolean ranShortlyBefore(
      Instant time, Head head, List<Clocks.Skew> skews, Folder folder, Duration patience) {
    Duration silence = Collections.max(List.of(silence(head.every()), patience));
    return head.written().plus(Clocks.lagOf(folder, skews)).plus(silence).isAfter(time);
  }
}
