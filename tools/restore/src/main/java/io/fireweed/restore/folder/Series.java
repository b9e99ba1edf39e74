package io.fireweed.restore.folder;

import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.text.DurationText;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/// Files that are named alike. Whether they are of one cluster, only their content tells.
///
/// @param name see [NameShape#series]
/// @param isSure whether names or lengths show that they are meant to be snapshots
/// @param files at least one, the oldest first
public record Series(String name, boolean isSure, List<ListedFile> files) {
  private static final Duration RECENT_GAPS = Duration.ofDays(7);

  public Series {
    files = List.copyOf(files);
  }

  /// {@return the subfolder without a final `/`; empty for the location itself}
  public String folder() {
    return folderOf(name);
  }

  static String folderOf(String series) {
    return series.substring(0, Math.max(0, series.lastIndexOf('/')));
  }

  public ListedFile newest() {
    return files.getLast();
  }

  /// {@return whether this series began after another had ended, and has gone on since}
  boolean hasTakenOverFrom(Series other) {
    return files.size() > 1 && files.getFirst().time().isAfter(other.newest().time());
  }

  /// {@return whether a job has lately written its files at least so often}
  boolean runsEvery(Duration limit) {
    return Schedule.findPeriod(files.stream().map(ListedFile::time).toList())
        .filter(period -> period.compareTo(limit) <= 0)
        .isPresent();
  }

  /// {@return whether the newest file has less than half the length of the one before it}
  public boolean hasShrunk() {
    return files.size() > 1 && newest().sizeBytes() < files.get(files.size() - 2).sizeBytes() / 2;
  }

  /// {@return how the newest file is damaged, if its length shows that}
  public Optional<String> findFlaw() {
    return findFlaw(newest().sizeBytes());
  }

  /// {@return the same for the length that the newest file has now}
  public Optional<String> findFlaw(long sizeBytes) {
    if (sizeBytes == 0) {
      return Optional.of("is empty");
    }
    return files.stream().anyMatch(earlier -> FileNames.isCut(newest().name(), sizeBytes, earlier))
        ? Optional.of("is cut off: no snapshot has " + sizeBytes + " bytes")
        : Optional.empty();
  }

  /// {@return the problem, if no snapshot has been added to it for longer than a limit}
  public Optional<Finding> findTooOld(Duration limit, Instant now) {
    Instant fresh =
        files.stream().map(ListedFile::freshAt).max(Comparator.naturalOrder()).orElseThrow();
    return Optional.of(
            new Finding(
                Code.BACKUP_BEHIND,
                "no new snapshot has come for more than %s: the newest is %s, of %s"
                    .formatted(
                        DurationText.printGo(limit), newest().shownName(), newest().describeTime()),
                "check the job that takes the snapshots, and its upload"))
        .filter(_ -> Duration.between(fresh, now).compareTo(limit) > 0);
  }

  /// {@return how long no new snapshot may come, by the longest recent gap} A week of gaps includes
  /// a weekend without snapshots. Those that several nodes take together count as one.
  public Optional<Duration> suggestMaxAge() {
    Instant since = newest().time().minus(RECENT_GAPS);
    return IntStream.range(1, files.size())
        .filter(at -> files.get(at).time().isAfter(since))
        .mapToObj(at -> Duration.between(files.get(at - 1).time(), files.get(at).time()))
        .filter(gap -> gap.compareTo(Schedule.TOGETHER) >= 0)
        .max(Comparator.naturalOrder())
        .map(gap -> Duration.ofHours(Math.max(2, Math.round(gap.toMinutes() * 1.25 / 60 + 0.25))));
  }

  /// {@return the name, as a message may show it}
  public String shownName() {
    return ListedFile.shown(name);
  }
}
