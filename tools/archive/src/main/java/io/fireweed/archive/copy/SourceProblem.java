package io.fireweed.archive.copy;

import io.fireweed.archive.object.ObjectKind;
import io.fireweed.format.text.Humanize;
import io.fireweed.format.wire.Bytes;
import io.fireweed.store.ObjectStore.Entry;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/// Something wrong with one file of the source.
///
/// @param version tells apart the contents of a file that is replaced regularly; else empty
record SourceProblem(Kind kind, String path, String version) {
  private static final int MAX_KINDS_SHOWN = 2;

  /// The kinds, in the order in which an alarm names them.
  enum Kind {
    /// Its path is not that of a file, but the words for the bucket.
    NO_BUCKET("does not exist", "do not exist"),
    OTHER_CLUSTER(
        "holds a cluster that contradicts the backups, and that no restore explains",
        "hold clusters that contradict the backups, and that no restore explains"),
    LOST("is gone", "are gone"),
    DAMAGED("is damaged, or was overwritten", "are damaged, or were overwritten"),
    NEWER_FORMAT(
        "has a format that this release cannot read",
        "have a format that this release cannot read"),
    OTHER_KEYS("was written with other keys", "were written with other keys"),
    SET_BACK("was set back to an earlier revision", "were set back to earlier revisions"),
    SECOND_RECORD(
        "is a second record of how its history began",
        "are second records of how their histories began"),
    ARCHIVED("is archived, and cannot be read", "are archived, and cannot be read");

    private final String ofOne;
    private final String ofSeveral;

    Kind(String ofOne, String ofSeveral) {
      this.ofOne = ofOne;
      this.ofSeveral = ofSeveral;
    }
  }

  SourceProblem(Kind kind, String path) {
    this(kind, path, "");
  }

  /// {@return what an acknowledgement remembers}
  String key() {
    return kind.name() + ":" + path + ":" + version;
  }

  /// {@return what an alarm remembers} A head that is wrong in each run is one problem for it.
  String subject() {
    return kind.name() + ":" + path;
  }

  String text() {
    return Bytes.ofUtf8(path) + " " + kind.ofOne;
  }

  /// {@return a few words on any number of problems}
  ///
  /// @param snapshotCount how many bases the source has
  static String summary(List<SourceProblem> problems, long snapshotCount) {
    Map<Kind, List<SourceProblem>> kinds = new EnumMap<>(Kind.class);
    problems.forEach(one -> kinds.computeIfAbsent(one.kind, _ -> new ArrayList<>()).add(one));
    long expectedCount = snapshotCount + countSnapshots(kinds.getOrDefault(Kind.LOST, List.of()));
    List<String> parts = new ArrayList<>();
    long hiddenCount = 0;
    for (List<SourceProblem> same : kinds.values()) {
      if (parts.size() < MAX_KINDS_SHOWN) {
        parts.add(summaryOfOneKind(same, expectedCount));
      } else {
        hiddenCount += same.size();
      }
    }
    if (hiddenCount > 0) {
      parts.add("and " + Humanize.count(hiddenCount, "more problem"));
    }
    return String.join("; ", parts);
  }

  /// Most rounds list only the newest segments, but every round lists all bases.
  private static String summaryOfOneKind(List<SourceProblem> same, long expectedCount) {
    Kind kind = same.getFirst().kind;
    long count = countSnapshots(same);
    if (count > 0) {
      return (expectedCount == 1
              ? "the only snapshot"
              : count + " of " + expectedCount + " snapshots")
          + " "
          + (count == 1 ? kind.ofOne : kind.ofSeveral);
    }
    return same.size() == 1
        ? same.getFirst().text()
        : "%s and %s %s"
            .formatted(
                Bytes.ofUtf8(same.getFirst().path),
                Humanize.count(same.size() - 1, "other"),
                kind.ofSeveral);
  }

  private static long countSnapshots(List<SourceProblem> problems) {
    return problems.stream()
        .map(SourceProblem::path)
        .filter(path -> path.contains("/base-"))
        .filter(path -> RepositoryFile.of(new Entry(path, 0)).is(ObjectKind.BASE))
        .count();
  }
}
