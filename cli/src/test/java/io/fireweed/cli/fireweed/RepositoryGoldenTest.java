package io.fireweed.cli.fireweed;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Label;
import io.fireweed.archive.retention.Keep;
import io.fireweed.cli.fireweed.BackedUp.Due;
import io.fireweed.fixtures.ClusterPlan;
import io.fireweed.fixtures.TestTier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Repositories of format 1 restore in every later release. The recorded file is never replaced.
///
/// It holds `plain` and `encrypted`, the throw-away identity `encrypted.kit`, and `expected.txt`:
/// on each line a point, and the keys that the living cluster gave there.
@Tag("restore")
class RepositoryGoldenTest extends BackupScene {
  private void unpack(String kind) throws IOException {
    RecordedFiles.unpack("repository-1.zip", folder);
    repo = new BackedUp(folder.resolve(kind));
  }

  @ParameterizedTest
  @ValueSource(strings = {"plain", "encrypted"})
  void formatOneRestoresAndVerifies(String kind) throws IOException {
    unpack(kind);
    for (String word :
        "base segment witness history hole restore expiry head repository plan".split(" ")) {
      assertThat(repo.files(word)).as(word).isNotEmpty();
    }
    assertThat(repo.verify().requireExit(0).out()).contains("compaction");
    assertThat(Files.readAllLines(folder.resolve("expected.txt")))
        .hasSize(6)
        .allSatisfy(line -> {
          String point = line.split(" ")[0];
          assertThat(point + " " + BackedUp.rows(repo.ls(point).requireExit(0))).isEqualTo(line);
        });
    assertThat(repo.ls("rev:17").err())
        .contains("complete and confirmed")
        .doesNotContain("warning");
    assertThat(repo.ls("rev:2").requireExit(5).err()).contains("expired");
    repo.restore("latest", plan, folder.resolve("new")).requireExit(0);
    assertThat(repo.run("expire", "", "--keep-last=1", "-w", "json").requireExit(0).out())
        .doesNotContain("base-");
  }

  /// The gate takes the records, of which only this repository has every kind.
  @ParameterizedTest
  @CsvSource({"plain, removed", "encrypted, flipped"})
  void withoutOneObjectAPointIsTheSameOrFails(String kind, String mishap) throws IOException {
    unpack(kind);
    for (Path file : repo.files(TestTier.isSoak() ? "^prod" : "^prod.*txt")) {
      byte[] sound = Files.readAllBytes(file);
      Files.delete(file);
      if (mishap.equals("flipped")) {
        byte[] flipped = sound.clone();
        flipped[sound.length / 2] ^= 1;
        Files.write(file, flipped);
        repo.verify().requireExit(3);
      }
      for (String line : Files.readAllLines(folder.resolve("expected.txt"))) {
        String point = line.split(" ")[0];
        FireweedRun ls = repo.ls(point);
        assertThat(ls.exitCode()).as("%s: %s", file, ls).isIn(0, 3, 4, 5);
        if (ls.exitCode() == 0) {
          assertThat(point + " " + BackedUp.rows(ls)).as("%s", file).isEqualTo(line);
        }
      }
      Files.write(file, sound);
    }
  }

  /// With `-Drecord=FILE`, for a new format.
  @Test
  @EnabledIfSystemProperty(named = "record", matches = ".+")
  void thisReleaseIsRecorded() throws IOException {
    List<BackedUp> both =
        List.of(
            new BackedUp(folder.resolve("plain")),
            new BackedUp(folder.resolve("encrypted")).encrypted(Keys.newPair()));
    both.forEach(one -> one.now = repo.now.minus(Duration.ofDays(2)));
    both.forEach(one -> one.keep = Optional.of(new Keep(1, 0, 0, 0, 0, 0)));
    ClusterPlan three = ClusterPlan.of(3);
    RecordedCluster old = start("3.4", three, "old");
    save(both, old.write(1), Due.BASE);
    save(both, old.write(2).compact(2), Due.SEGMENT);
    save(both, old.write(1).compact(4).addUser("ada"), Due.BASE);
    save(both, old.lease(77).write(4), Due.WITNESS);
    String time = both.getFirst().now.toString();
    save(both, old.write(1), Due.SEGMENT);
    for (BackedUp one : both) {
      Files.write(
          Files.createDirectory(one.root.resolve("plans")).resolve("plan-1-1.txt"),
          Label.of("plan")
              .with("object", one.files("segment").getLast().getFileName().toString())
              .encode(one.keys)
              .toArray());
      one.now = one.now.plus(Duration.ofDays(1));
    }
    save(both, old.write(4).compact(14), Due.SEGMENT);
    save(both, old.write(3), Due.WITNESS);
    old.client.grantLease(78, Duration.ofHours(2));
    save(both, old, Due.SEGMENT);
    endClusters();
    for (BackedUp one : both) {
      one.restore("latest", three, Path.of(one.root + "-restored"), "--bump=1000").requireExit(0);
    }
    RecordedCluster next = start("3.5", three, "plain-restored");
    save(both, next.write(1), Due.BASE);
    save(both, next.write(2), Due.SEGMENT);
    Files.write(
        folder.resolve("expected.txt"),
        List.of(
            "rev:4 " + old.at(4),
            "rev:9 " + old.at(9),
            time + " " + old.at(10),
            "rev:17 " + old.at(17),
            "proven " + next.at(1019),
            "latest " + next.at(1021)));
    RecordedFiles.pack(folder, Path.of(System.getProperty("record")));
  }

  private static void save(List<BackedUp> both, RecordedCluster etcd, Due due) throws IOException {
    for (BackedUp one : both) {
      one.save(etcd, "a", due);
    }
  }
}
