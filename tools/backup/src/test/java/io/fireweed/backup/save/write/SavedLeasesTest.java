package io.fireweed.backup.save.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.object.Head;
import io.fireweed.archive.rows.ClusterMetadata;
import io.fireweed.archive.rows.LeaseTable;
import io.fireweed.archive.rows.SegmentMetadata;
import io.fireweed.backup.workdir.Workspace;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("backup")
class SavedLeasesTest {
  @TempDir Path folder;
  private final Map<Long, Long> leases = new HashMap<>();
  private Workspace workspace;
  private SavedLeases saved;
  private Head head = Head.begin("0123456789abcdef", 1);

  private void beginWith(int count) throws IOException {
    workspace = new Workspace(folder);
    saved = new SavedLeases(workspace);
    LongStream.rangeClosed(1, count).forEach(id -> leases.put(id, 60L));
    saved.beginWith(metadata());
    head = head.withMetadata(metadata().digest());
  }

  @AfterEach
  void close() throws IOException {
    workspace.close();
  }

  @ParameterizedTest
  @CsvSource({"255, 0", "256, 0", "257, 1", "1024, 3", "1025, 4"})
  void allLeasesAreStoredAgainWhenTheChangesHaveCostAsMuch(int count, int between)
      throws IOException {
    beginWith(count);
    for (int segment = 1; segment <= 10; segment++) {
      assertThat(save(Set.of(), 5, 5).hasAllLeases()).isEqualTo(segment % (between + 1) == 0);
    }
  }

  @Test
  void anEndedLeaseIsRepeatedUntilTheDeletionsOfItsKeysAreSaved() throws IOException {
    beginWith(5000);
    leases.remove(7L);
    Map<Long, Long> ended = Map.of(7L, LeaseTable.ENDED, 9999L, LeaseTable.ENDED);

    assertThat(save(Set.of(9999L), 10, 12).leases()).isEqualTo(ended);
    assertThat(save(Set.of(), 11, 20).leases()).isEqualTo(ended);
    assertThat(save(Set.of(), 12, 20).leases()).isEqualTo(ended);
    assertThat(save(Set.of(8L), 20, 20).leases()).isEqualTo(Map.of(8L, 60L));
  }

  @Test
  void aSegmentAfterABaseThatWasNotStoredHasWhatTheBaseHadChanged() throws IOException {
    beginWith(5000);
    leases.remove(7L);
    leases.put(8L, 90L);
    saved.continueWith(metadata(), head);

    assertThat(save(Set.of(), 5, 5).leases()).isEqualTo(Map.of(7L, LeaseTable.ENDED, 8L, 90L));
    assertThat(save(Set.of(), 5, 5).leases()).isEmpty();
  }

  private SegmentMetadata save(Set<Long> named, long revision, long clusterRevision)
      throws IOException {
    ClusterMetadata now = metadata();
    SegmentMetadata stored =
        saved.next(head, new SavedLeases.End(now, now.digest(), named, revision, clusterRevision));
    head = head.withMetadata(now.digest());
    return stored;
  }

  private ClusterMetadata metadata() {
    return new ClusterMetadata(leases, List.of(), List.of(), new TreeMap<>(), 0);
  }
}
