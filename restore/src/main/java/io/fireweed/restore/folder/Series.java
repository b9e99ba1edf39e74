package io.fireweed.restore.folder;

import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.text.DurationText;
import io.fireweed.format.text.Printable;
import io.fireweed.format.wire.Bytes;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// The snapshots of one subfolder. Folders that are named after a time do not divide a series.
///
/// @param folder the subfolder without a final `/`, and with `*` for the time in a name; empty for
///     the location itself
/// @param files at least one, the oldest first
public record Series(String folder, List<ListedFile> files) {
  private static final Pattern CALENDAR_STEP =
      Pattern.compile(
          "(?i)20[1-9]\\d([-_.]?w?\\d\\d)?|(mon|tues?|wed(nes)?|thu(rs)?|fri|sat(ur)?|sun)(day)?"
              + "|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec");

  /// A month, day or hour. Without a year or date above it, a number may name a cluster.
  private static final Pattern FINER_STEP = Pattern.compile("\\d\\d?([-_.:]?\\d\\d){0,2}");

  /// The last word after a time, as in `2026-01-01-events`. That of a zone names nothing.
  private static final Pattern LAST_WORD = Pattern.compile("[-_.]\\p{L}+$");

  private static final Pattern ZONE = Pattern.compile(".([A-Z]{1,3}T|UTC|utc|Z)");

  private static final Duration RECENT_GAPS = Duration.ofDays(7);
  private static final Duration TOGETHER = Duration.ofMinutes(5);

  public Series {
    files = List.copyOf(files);
  }

  /// {@return the folder of the series to which a file belongs}
  static String folderOf(String path) {
    List<String> steps = List.of(path.split("/", -1));
    StringJoiner folder = new StringJoiner("/");
    boolean isBelowTime = false;
    for (String step : steps.subList(0, steps.size() - 1)) {
      Optional<NamedTime> time = NamedTime.find(step, ZoneOffset.UTC.getRules(), Instant.MAX);
      isBelowTime =
          time.isPresent()
              || CALENDAR_STEP.matcher(step).matches()
              || (isBelowTime && FINER_STEP.matcher(step).matches());
      if (!isBelowTime) {
        folder.add(step);
      } else if (time.isPresent()) {
        findWordsAround(time.get(), step).ifPresent(folder::add);
      }
    }
    return folder.toString();
  }

  /// {@return the name of a folder with `*` for its time, unless it has no other words}
  private static Optional<String> findWordsAround(NamedTime time, String name) {
    Matcher word = LAST_WORD.matcher(name);
    String after = word.find() && !ZONE.matcher(word.group()).matches() ? word.group() : "";
    return Optional.of(name.substring(0, time.start()) + "*" + after)
        .filter(words -> !words.equals("*"));
  }

  public ListedFile newest() {
    return files.getLast();
  }

  /// {@return whether two series may be of different clusters} They are not if one took over from
  /// the other: it began after the other had ended, and has gone on alone since.
  boolean runsBeside(Series other) {
    return !hasTakenOverFrom(other) && !other.hasTakenOverFrom(this);
  }

  private boolean hasTakenOverFrom(Series other) {
    return files.size() > 1 && files.getFirst().time().isAfter(other.newest().time());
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
        .filter(gap -> gap.compareTo(TOGETHER) >= 0)
        .max(Comparator.naturalOrder())
        .map(gap -> Duration.ofHours(Math.max(2, Math.round(gap.toMinutes() * 1.25 / 60 + 0.25))));
  }

  /// {@return the folder, as a message may show it}
  public String shownFolder() {
    return folder.isEmpty() ? "." : Printable.text(Bytes.ofUtf8(folder));
  }
}
