package io.fireweed.archive.copy;

import io.fireweed.store.ObjectStore;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// Decides which problems of the source are news, and keeps the [SourceAlarm] up to date with them.
///
/// Operators go back to the time of the alarm, so that time must be the beginning of the latest
/// incident. A new problem begins an incident if all earlier problems have gone, or if the last
/// incident began more than [#LONGEST] ago. Otherwise it changes only the text.
record Incidents(ObjectStore copy) {
  private static final String ACKNOWLEDGED = CopierFolder.PATH + "acknowledged/";
  private static final String REPORTED = CopierFolder.PATH + "reported/";

  /// The loss of an old file shows only in the hourly comparison, which takes time too.
  private static final Duration LONGEST = Duration.ofHours(2);

  /// {@return whether a problem is neither acknowledged nor part of the alarm}
  boolean hasNews(List<SourceProblem> problems) throws IOException {
    List<SourceProblem> open = unacknowledged(problems);
    if (open.isEmpty()) {
      return false;
    }
    Optional<SourceAlarm> alarm = SourceAlarm.find(copy);
    return alarm.isEmpty()
        || findReported(alarm.get()).filter(keys -> lacks(keys, open)).isPresent();
  }

  /// Raises the alarm or adds to it, if there is news.
  ///
  /// @param problems all that the round knows, so that the text leaves nothing out
  /// @param snapshotCount how many bases the source has
  void report(Instant time, List<SourceProblem> problems, long snapshotCount) throws IOException {
    List<SourceProblem> open = unacknowledged(problems);
    if (open.isEmpty()) {
      return;
    }
    Optional<SourceAlarm> raised = SourceAlarm.find(copy);
    if (raised.isEmpty()) {
      new SourceAlarm(time, SourceProblem.summary(open, snapshotCount), List.of()).raise(copy);
      addReported(new DatedKeys(), open, time);
      return;
    }
    SourceAlarm alarm = raised.get();
    Optional<DatedKeys> reported = findReported(alarm).filter(keys -> lacks(keys, open));
    if (reported.isPresent()) {
      String text = SourceProblem.summary(open, snapshotCount);
      Instant end = reported.get().size() == 0 ? alarm.time() : alarm.time().plus(LONGEST);
      (time.isAfter(end) ? alarm.followedBy(time, text) : alarm.withText(text)).replace(copy);
      addReported(reported.get(), open, Collections.max(List.of(time, alarm.time())));
    }
  }

  /// Forgets what has been mended, since a file that has come back may be lost again.
  ///
  /// @param problems all that a comparison has found
  void settle(Instant time, List<SourceProblem> problems) throws IOException {
    forgetMended(ACKNOWLEDGED, time, problems, SourceProblem::key);
    Optional<SourceAlarm> alarm = SourceAlarm.find(copy);
    if (alarm.isEmpty()) {
      return;
    }
    if (hasReported(alarm.get())) {
      forgetMended(REPORTED, time, problems, SourceProblem::subject);
    } else {
      addReported(
          new DatedKeys(),
          unacknowledged(problems),
          Collections.max(List.of(time, alarm.get().time())));
    }
  }

  /// Accepts these problems, and ends the alarm.
  void acknowledge(Instant time, List<SourceProblem> problems) throws IOException {
    DatedKeys keys = new DatedKeys();
    problems.forEach(problem -> keys.put(problem.key(), time));
    keys.write(records(), ACKNOWLEDGED, time);
    SourceAlarm.end(copy);
    for (CopierFolder.Dated record : records().list(REPORTED)) {
      copy.delete(record.path());
    }
  }

  Instant lastAcknowledged() throws IOException {
    return records().findLastTime(ACKNOWLEDGED).orElse(Instant.EPOCH);
  }

  private List<SourceProblem> unacknowledged(List<SourceProblem> problems) throws IOException {
    if (problems.isEmpty()) {
      return problems;
    }
    DatedKeys known = DatedKeys.read(records(), ACKNOWLEDGED);
    return problems.stream().filter(problem -> known.find(problem.key()).isEmpty()).toList();
  }

  private static boolean lacks(DatedKeys reported, List<SourceProblem> problems) {
    return problems.stream().anyMatch(problem -> reported.find(problem.subject()).isEmpty());
  }

  /// Release 0.3.0 does not note what an alarm is about, and neither does a round that is
  /// interrupted. Nothing is news then, until a comparison has noted the problems that it finds.
  private Optional<DatedKeys> findReported(SourceAlarm alarm) throws IOException {
    return hasReported(alarm) ? Optional.of(DatedKeys.read(records(), REPORTED)) : Optional.empty();
  }

  private boolean hasReported(SourceAlarm alarm) throws IOException {
    return records()
        .findLastTime(REPORTED)
        .filter(last -> !last.isBefore(alarm.time()))
        .isPresent();
  }

  private void addReported(DatedKeys keys, List<SourceProblem> problems, Instant time)
      throws IOException {
    problems.forEach(problem -> keys.put(problem.subject(), time));
    keys.write(records(), REPORTED, time);
  }

  /// A set that was written after the comparison began knows more than the comparison does.
  private void forgetMended(
      String folder,
      Instant time,
      List<SourceProblem> problems,
      Function<SourceProblem, String> key)
      throws IOException {
    Optional<Instant> written = records().findLastTime(folder).filter(time::isAfter);
    if (written.isEmpty()) {
      return;
    }
    DatedKeys known = DatedKeys.read(records(), folder);
    DatedKeys lasting = new DatedKeys();
    problems.stream()
        .map(key)
        .forEach(one -> known.find(one).ifPresent(since -> lasting.put(one, since)));
    if (lasting.size() < known.size()) {
      lasting.write(records(), folder, written.get());
    }
  }

  private CopierFolder records() {
    return new CopierFolder(copy);
  }
}
