package io.fireweed.archive.capture;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.catalog.Lines;
import io.fireweed.archive.object.HistoryRecord;
import io.fireweed.format.fault.Fault;
import java.io.IOException;
import java.util.List;

/// The histories that the saved cluster contradicts, and that no restore has left behind.
///
/// As long as one is in the repository, the cluster may be a wiped one: so every run tells.
final class Rivals {
  private Rivals() {}

  /// {@return those of a history that begins}
  static List<String> of(HistoryRecord record) {
    return record.contradicts().keySet().stream()
        .filter(history -> !record.replaces().containsKey(history))
        .sorted()
        .toList();
  }

  /// Forgets those of the head that are gone, and tells of the others.
  static void check(Run run) {
    List<String> noted = run.writer().head().rivals();
    if (noted.isEmpty()) {
      return;
    }
    try {
      List<Folder> standing = standing(run, noted);
      List<String> left = standing.stream().map(Folder::history).distinct().sorted().toList();
      run.writer().change(head -> head.withRivals(left));
      if (!left.isEmpty()) {
        long highest = standing.stream().mapToLong(Folder::knownRevision).max().orElseThrow();
        run.problem(problem(run, left, ", saved up to revision " + highest));
      }
    } catch (Fault | IOException unread) {
      run.note("the other histories could not be read: " + unread.getMessage());
      run.problem(problem(run, noted, ""));
    }
  }

  private static List<Folder> standing(Run run, List<String> noted) throws IOException {
    Catalog catalog = Catalog.read(run.job().repository(), run.job().cluster().name() + "/");
    Lines lines = new Lines(catalog);
    return catalog.folders().stream()
        .filter(folder -> noted.contains(folder.history()) && !lines.isReplaced(folder))
        .toList();
  }

  private static Problem problem(Run run, List<String> histories, String reach) {
    return new Problem(
        "expected the cluster of history %s%s, found another at revision %d, which no recorded restore has made; both are kept"
            .formatted(String.join(", ", histories), reach, run.writer().head().revision()),
        "if it was wiped, stop its members and restore; see what there is with: fireweed points REPO\n"
            + "hint: if you want the new cluster, give it another cluster.name; or delete the old backups for good: fireweed expire REPO --history "
            + String.join(",", histories)
            + " --confirm");
  }
}
