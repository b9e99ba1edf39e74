package io.fireweed.restore.plan;

import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.RestoreRecord;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// The latest restores that the repositories had recorded when a plan was opened. If a repository's
/// latest restore is not among them, it happened after the plan was opened, whatever the clocks
/// say.
///
/// @param marks the time of each restore in milliseconds, which is used only to identify it
public record SeenRestores(List<String> marks) {
  static final String FIELD = "saw-restores";
  private static final String NONE = "none";

  public SeenRestores {
    marks = List.copyOf(marks);
  }

  public static SeenRestores of(List<RestoreRecord> restores) {
    return new SeenRestores(restores.stream().map(one -> markOf(one.time())).distinct().toList());
  }

  static Optional<SeenRestores> find(Label label) {
    return label
        .find(FIELD)
        .map(text -> new SeenRestores(text.equals(NONE) ? List.of() : List.of(text.split(" "))));
  }

  String text() {
    return marks.isEmpty() ? NONE : String.join(" ", marks);
  }

  public boolean has(Instant restored) {
    return marks.contains(markOf(restored));
  }

  private static String markOf(Instant time) {
    return Long.toString(time.toEpochMilli());
  }
}
