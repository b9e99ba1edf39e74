package io.fireweed.archive.object;

import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// When a lasting watch had told revisions. The label of a segment keeps them, so that its ticks
/// can go.
///
/// @param times by revision
public record RevisionTimes(NavigableMap<Long, Instant> times) {
  public static final RevisionTimes NONE = new RevisionTimes(new TreeMap<>());

  private static final String FIELD = "seen-at";

  /// An hour of ticks, in a quarter of what a label may hold.
  private static final int MAX_COUNT = 7200;

  public RevisionTimes {
    times = Collections.unmodifiableNavigableMap(new TreeMap<>(times));
  }

  /// A line of another form is passed over: these are notes, and may be missing.
  public static RevisionTimes of(Label segment) {
    NavigableMap<Long, Instant> times = new TreeMap<>();
    for (String line : segment.all(FIELD)) {
      if (line.matches("\\d{1,18} \\d{1,15}")) {
        String[] parts = line.split(" ");
        times.put(Long.parseLong(parts[0]), Instant.ofEpochMilli(Long.parseLong(parts[1])));
      }
    }
    return new RevisionTimes(
        times.subMap(segment.number("from"), false, segment.number("to"), true));
  }

  /// {@return whether the revision after that one was noted when it was written} An agent notes no
  /// revision that it has to catch up with.
  public boolean wasWatchingAt(long revision) {
    return times.containsKey(revision) || times.containsKey(revision + 1);
  }

  /// {@return a segment's label with those of its revisions, thinned out if they are too many}
  public Label into(Label segment) {
    List<String> lines =
        times.subMap(segment.number("from"), false, segment.number("to"), true).entrySet().stream()
            .map(seen -> seen.getKey() + " " + Math.max(0, seen.getValue().toEpochMilli()))
            .toList();
    int stride = Math.ceilDiv(lines.size(), MAX_COUNT);
    return segment.withAll(
        FIELD,
        IntStream.range(0, lines.size())
            .filter(i -> i % stride == 0)
            .mapToObj(lines::get)
            .toList());
  }
}
