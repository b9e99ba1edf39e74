package io.fireweed.restore.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.compare.Agreement;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The point is revision 20 of cluster 1 in the history `own`, with auth revision 3, from second
/// 100. It has replaced the history `undone`, and its repository also has backups of cluster 2.
@Tag("restore")
class ComparisonTest {
  @TempDir Path scratch;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # history | cluster | revision | auth | second | rival | rows      | needs rows | relation
          own       | 1       | 20       | 3    | 100    | 0     | SAME      | true       | CONTAINS
          own       | 1       | 20       | 3    | 900    | 0     | SAME      | true       | CONTAINS
          other     | 1       | 19       | 2    | 90     | 0     | SAME      | true       | CONTAINS
          own       | 1       | 20       | 3    | 100    | 0     | UNKNOWN   | true       | UNKNOWN
          own       | 1       | 21       | 3    | 101    | 0     | UNKNOWN   | false      | BEHIND
          other     | 1       | 21       | 3    | 50     | 0     | UNKNOWN   | false      | BEHIND
          own       | 1       | 20       | 3    | 100    | 0     | DIFFERENT | true       | DIVERGED
          other     | 1       | 19       | 3    | 90     | 0     | DIFFERENT | true       | DIVERGED
          own       | 1       | 20       | 4    | 101    | 0     | SAME      | true       | LACKS_USERS
          other     | 1       | 20       | 4    | 101    | 0     | UNKNOWN   | true       | LACKS_USERS
          other     | 3       | 5        | 3    | 101    | 0     | UNKNOWN   | false      | REPLACED
          other     | 3       | 99       | 3    | 100    | 0     | UNKNOWN   | false      | LEFT_BEHIND
          other     | 2       | 99       | 3    | 101    | 0     | UNKNOWN   | false      | LEFT_BEHIND
          undone    | 1       | 19       | 3    | 90     | 0     | DIFFERENT | false      | LEFT_BEHIND
          # The operator has chosen against a rival history, which ends at revision 30.
          rival     | 1       | 31       | 3    | 101    | 30    | UNKNOWN   | false      | LEFT_BEHIND
          other     | 1       | 30       | 4    | 101    | 30    | UNKNOWN   | false      | LEFT_BEHIND
          other     | 1       | 19       | 3    | 90     | 30    | DIFFERENT | false      | LEFT_BEHIND
          other     | 1       | 31       | 3    | 101    | 30    | UNKNOWN   | false      | BEHIND
          own       | 1       | 21       | 3    | 101    | 30    | UNKNOWN   | false      | BEHIND
          """)
  void eachStateHasItsRelation(
      String history,
      long cluster,
      long revision,
      long auth,
      long second,
      long rival,
      Agreement rows,
      boolean needsRows,
      Relation relation)
      throws IOException {
    ModelRepository repository = new ModelRepository(scratch);
    List<Folder> folders = new ArrayList<>();
    folders.add(repository.save("earlier", List.of(new ModelState(2, 10, 0, 1, 10))));
    if (rival > 0) {
      folders.add(repository.save("rival", List.of(new ModelState(1, rival, 0, 3, 95))));
    }
    folders.add(repository.save("own", List.of(new ModelState(1, 20, 0, 3, 100)), "undone"));
    Folder saved =
        repository.save(history, List.of(new ModelState(cluster, revision, 0, auth, second)));
    SavedState state = SavedState.find(saved).orElseThrow();

    assertThat(repository.pointOf(folders).relationTo(state, rows)).isEqualTo(relation);
    assertThat(repository.pointOf(folders).needsRows(state)).isEqualTo(needsRows);
  }
}
