package io.fireweed.restore.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.object.Position;
import io.fireweed.archive.object.RestoreRecord;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The backups of cluster 1 end with revision 20, two days after they began.
@Tag("restore")
class RestoreGraphTest {
  private static final ModelState END = new ModelState(1, 20, 0, 1, Duration.ofDays(2).toSeconds());

  @TempDir Path scratch;

  private static RestoreRecord restore(
      long cluster, long revision, long reached, long bump, long minutesAfterEnd) {
    return restore(cluster, revision, reached, bump, minutesAfterEnd, Map.of());
  }

  private static RestoreRecord restore(
      long cluster,
      long revision,
      long reached,
      long bump,
      long minutesAfterEnd,
      Map<String, Long> ends) {
    return new RestoreRecord(
        ModelRepository.idOf("source"),
        revision,
        revision + bump,
        cluster,
        END.time().plus(Duration.ofMinutes(minutesAfterEnd)),
        List.of(ModelRepository.idOf("source")),
        ends,
        reached,
        1,
        List.of(),
        new Position(revision, Bytes.EMPTY, Bytes.EMPTY, Bytes.EMPTY),
        List.of(),
        Bytes.EMPTY,
        "",
        Bytes.EMPTY);
  }

  private RestoreGraph graphOf(RestoreRecord... restores) throws IOException {
    ModelRepository repository = new ModelRepository(scratch);
    Folder source = repository.save("source", List.of(END));
    for (RestoreRecord restore : restores) {
      source = repository.record(source, restore);
    }
    return RestoreGraph.of(repository.catalogOf(List.of(source)));
  }

  @Test
  void edgesAreFoundFromEitherEndWhateverTheirBump() throws IOException {
    RestoreRecord bumped = restore(2, 20, 20, 1, 1);
    RestoreRecord unbumped = restore(3, 20, 20, 0, 2);
    RestoreRecord loop = restore(1, 20, 20, 1000, 3);
    RestoreRecord extract = restore(0, 20, 20, 2000, 4);
    RestoreGraph graph = graphOf(bumped, unbumped, loop, extract);

    assertThat(graph.from(1)).containsExactly(bumped, unbumped, loop);
    assertThat(graph.from(2)).isEmpty();
    assertThat(graph.between(1, 3)).containsExactly(unbumped);
    assertThat(graph.into(1)).containsExactly(loop);
    assertThat(graph.into(1, 1019)).isEmpty();
    assertThat(graph.into(1, 1020)).containsExactly(loop);
    assertThat(graph.bumpsFrom(1, 20)).isEmpty();
    assertThat(graph.bumpsFrom(1, 21)).containsExactly(bumped);
    assertThat(graph.manual(List.of())).containsExactly(bumped, unbumped, loop);
    assertThat(graph.afterLastWrite()).containsExactly(bumped, unbumped, loop);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # revision | newest then | minutes | overtaken | after the last write | shortly before it
          20         | 20          | 1       | false     | true                 | false
          20         | 20          | -5      | false     | true                 | false
          10         | 20          | 1       | false     | true                 | false
          19         | 19          | -1      | true      | false                | true
          10         | 19          | -30     | false     | false                | true
          10         | 19          | -31     | true      | false                | true
          19         | 19          | -1439   | true      | false                | true
          19         | 19          | -1440   | true      | false                | false
          """)
  void aRestoreIsJudgedByWhatItsSourceWroteAfterwards(
      long revision,
      long reached,
      long minutes,
      boolean isOvertaken,
      boolean isAfter,
      boolean isShortlyBefore)
      throws IOException {
    RestoreRecord restore = restore(2, revision, reached, 1000, minutes);
    RestoreGraph graph = graphOf(restore);

    assertThat(graph.isOvertaken(restore)).isEqualTo(isOvertaken);
    assertThat(graph.afterLastWrite().contains(restore)).isEqualTo(isAfter);
    assertThat(graph.shortlyBeforeLastWrite(List.of()).contains(restore))
        .isEqualTo(isShortlyBefore);
  }

  /// The successor starts at revision 1020, and is last backed up an hour after the source.
  @ParameterizedTest
  @CsvSource({
    "30, 1025, 1026, false",
    "30, 1025, 1025, true",
    "1, 0, 1021, false",
    "1, 0, 1020, true",
    "90, 0, 1026, true"
  })
  void aTrialOfAReplacedClusterCountsUntilTheSuccessorWrites(
      long minutes, long seen, long saved, boolean counts) throws IOException {
    RestoreRecord recovery = restore(2, 20, 20, 1000, 2);
    RestoreRecord trial =
        restore(3, 10, 20, 2000, minutes, Map.of(ModelRepository.idOf("successor"), seen));
    ModelRepository repository = new ModelRepository(scratch);
    Folder source = repository.save("source", List.of(END));
    source = repository.record(repository.record(source, recovery), trial);
    ModelState later = new ModelState(2, saved, 0, 1, END.second() + 3600);
    Folder successor = repository.save("successor", List.of(later), "source");

    RestoreGraph graph = RestoreGraph.of(repository.catalogOf(List.of(source, successor)));

    assertThat(graph.afterLastWrite().contains(trial)).isEqualTo(counts);
    assertThat(graph.afterLastWrite()).contains(recovery);
  }

  @ParameterizedTest
  @CsvSource({"10, false", "11, true", "15, true", "16, false"})
  void goingBackGivesUpOnlyTheRevisionsKnownAtTheTime(long revision, boolean isUndone)
      throws IOException {
    assertThat(graphOf(restore(2, 10, 15, 1000, -1)).hasUndone(revision)).isEqualTo(isUndone);
  }

  @ParameterizedTest
  @CsvSource({
    "7, 500000006, false",
    "7, 500000007, true",
    "7, 1000000007, true",
    "1000000007, 7, false"
  })
  void withoutARecordHalfTheUsualBumpCountsAsARestore(long earlier, long later, boolean isBump) {
    assertThat(RestoreGraph.isBumpBetween(earlier, later)).isEqualTo(isBump);
  }
}
