package io.fireweed.restore.folder;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What a watcher makes of each new night.
@Tag("restore")
class FollowedClusterTest {
  private FolderScene scene;
  private Optional<FollowedCluster> followed = Optional.empty();
  private Optional<FollowedCluster.Conflict> conflict = Optional.empty();

  @BeforeEach
  void beginWithOneCluster(@TempDir Path root) throws IOException {
    scene = new FolderScene(root, Nights.written(root));
    put("prod", 1, "a-4");
    put("prod", 2, "a-5");
    assertThat(look()).isEqualTo("a-5");
  }

  private void put(String name, int day, String content) throws IOException {
    scene.put(
        name + "-2027-01-0" + day + ".db",
        content,
        Instant.parse("2027-01-0" + day + "T03:00:00Z"));
  }

  private String look() throws IOException {
    return scene.read(
        Optional.empty(),
        reader -> {
          FollowedCluster.Newest newest = FollowedCluster.fetchNewest(reader, followed);
          try (FetchedFile fetched = newest.fetched()) {
            followed = Optional.of(newest.followed());
            conflict = newest.conflict();
            return scene.nameOf(fetched);
          }
        });
  }

  private String newestListed() throws IOException {
    return scene.read(
        Optional.empty(),
        reader -> followed.orElseThrow().newestIn(reader.folder()).newest().name());
  }

  @Test
  void aSecondClusterIsReadOnceAndNeverCountsAsFresh() throws IOException {
    put("staging", 3, "b-1");
    assertThat(newestListed()).isEqualTo("prod-2027-01-02.db");
    assertThat(look()).isEqualTo("a-5");
    put("staging", 4, "b-2");
    assertThat(look()).isEqualTo("a-5");
    assertThat(scene.openedCount()).isOne();
    assertThat(newestListed()).isEqualTo("prod-2027-01-02.db");
    assertThat(conflict).isEmpty();
  }

  @Test
  void aNewNameAResetAndADeletedFileAreNoConflict() throws IOException {
    put("renamed", 3, "a-reset");
    assertThat(look()).isEqualTo("a-reset");
    assertThat(conflict).isEmpty();
    assertThat(newestListed()).isEqualTo("renamed-2027-01-03.db");
    Files.delete(scene.place.resolve("renamed-2027-01-03.db"));
    assertThat(look()).isEqualTo("a-5");
    assertThat(conflict).isEmpty();
  }

  @Test
  void anOlderFileDoesNotHideThatAnOverwrittenOneWasWiped() throws IOException {
    scene.put("snapshot.db", "a-6", Instant.parse("2027-01-03T03:00:00Z"));
    assertThat(look()).isEqualTo("a-6");
    scene.put("snapshot.db", "a-wiped", Instant.parse("2027-01-04T03:00:00Z"));
    assertThat(look()).isEqualTo("a-wiped");
    assertThat(conflict).isPresent();
  }

  @Test
  void theRandomEndingOfEachRunDoesNotHideThatTheClusterWasWiped() throws IOException {
    put("c-dtvlr-rl-mx2f6", 3, "a-6");
    put("c-dtvlr-rl-gh8rg", 4, "a-6");
    assertThat(look()).isEqualTo("a-6");
    put("c-dtvlr-rl-x9wgf", 5, "b-1");
    assertThat(look()).isEqualTo("b-1");
    assertThat(conflict).isPresent();
  }

  @Test
  void aJobThatCountsItsFilesDoesNotHideThatTheClusterWasWiped() throws IOException {
    scene.put("snap-1.db", "a-6", Instant.parse("2027-01-03T03:00:00Z"));
    scene.put("snap-2.db", "a-6", Instant.parse("2027-01-04T03:00:00Z"));
    assertThat(look()).isEqualTo("a-6");
    scene.put("snap-3.db", "b-1", Instant.parse("2027-01-05T03:00:00Z"));
    assertThat(look()).isEqualTo("b-1");
    followed = Optional.of(conflict.orElseThrow().rival());
    assertThat(look()).isEqualTo("b-1");
    assertThat(conflict).isEmpty();
  }

  @Test
  void aNumberedNodeOfASecondClusterIsIgnored() throws IOException {
    for (int day = 3; day <= 4; day++) {
      put("etcd-snapshot-node1", day, "a-6");
      put("etcd-snapshot-node2", day, "a-6");
    }
    assertThat(look()).isEqualTo("a-6");
    put("etcd-snapshot-node3", 5, "b-1");
    assertThat(look()).isEqualTo("a-6");
    assertThat(conflict).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a-wiped | fallen from 17 to 1 in prod-2027-01-03.db, which has no keys
          a-2 | fallen from 17 to 11
          b-6 | does not have the keys of the earlier snapshots
          """)
  void aWipedOrReplacedClusterIsAConflictUntilItIsAccepted(String content, String text)
      throws IOException {
    put("prod", 3, content);
    look();
    assertThat(conflict.orElseThrow().text()).contains(text);
    put("prod", 4, content);
    look();
    followed = Optional.of(conflict.orElseThrow().rival());
    assertThat(look()).isEqualTo(content);
    assertThat(conflict).isEmpty();
  }
}
