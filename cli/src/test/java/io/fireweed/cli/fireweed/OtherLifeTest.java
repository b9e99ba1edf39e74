package io.fireweed.cli.fireweed;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.CrashedCluster;
import io.fireweed.format.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Files from before and after a restore or a forced start, given together.
@Tag("restore")
@Tag("gate")
class OtherLifeTest {
  @TempDir Path scratch;
  private Path cluster;

  private void unpack(String name) {
    cluster = CrashedCluster.unpack(name, scratch);
  }

  /// A word that names a file of the cluster stands for it.
  private FireweedRun run(String words, String output) {
    Stream<Object> given =
        Stream.of(words.split(" "))
            .map(word -> Files.exists(cluster.resolve(word)) ? cluster.resolve(word) : word);
    return FireweedRun.of(
        Stream.concat(given, Stream.of(output, scratch.resolve("out"))).toArray());
  }

  private FireweedRun salvage(String words) {
    return run("salvage " + words, "--output");
  }

  private String restore(String words) {
    return restore(words, 0);
  }

  private String restore(String words, int exitCode) {
    return run("restore --dry-run --members=a=http://h:1 " + words, "--output-dir")
        .requireExit(exitCode)
        .err();
  }

  @ParameterizedTest
  @ValueSource(strings = {"nothing", "wal", "snap/db"})
  void anEarlierLifeWithALongerLogIsNotTakenForTheNewer(String lost) throws IOException {
    unpack("purged-earlier-life");
    new LocalDisk().deleteTree(cluster.resolve("new/member").resolve(lost));
    assertThat(salvage("old new").requireExit(4).err()).contains("not of one history");
  }

  @Test
  void aForcedMemberIsNoWitnessOfWhatItWroteOver() {
    unpack("forced-over-a-write");
    assertThat(salvage("m1 m3").requireExit(3).out()).contains("--force-new-cluster");
  }

  @Test
  void aMemberThatWasBehindLacksWhatTheEvidenceHas() {
    unpack("forced-over-a-write");
    assertThat(restore("m3")).contains("is one member of several", "fireweed salvage");
    assertThat(restore("m3 --evidence m1", 3)).contains("goes further than what is restored");
  }

  @Test
  void aBumpThatNoFileTellsOfIsOutdone() throws IOException {
    unpack("bumped-second-life");
    Files.delete(cluster.resolve("young/member/snap/db"));
    assertThat(restore("s1.db --evidence young")).contains(" 1000000000000 are added");
  }

  @Test
  void theLogsOfAnEarlierLifeProveNothingOfALaterOne() {
    unpack("bumped-second-life");
    assertThat(restore("s2.db --evidence old --wal-dir oldwal")).contains(" 1000000000 are added");
    assertThat(restore("s2.db --evidence young")).contains("no client has seen a higher one");
    assertThat(salvage("young --wal-dir oldwal").requireExit(4).err())
        .contains("its own lies beside it");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " --dry-run"})
  void aStaleLogIsNotProvenBesideADbOfAHigherRevision(String more) throws IOException {
    unpack("bumped-second-life");
    new LocalDisk().deleteTree(cluster.resolve("young/member/wal"));
    assertThat(salvage("young --wal-dir oldwal" + more).requireExit(3).out())
        .contains("was left aside, but is at revision 10000000");
  }

  @Test
  void aDbOfAnEarlierLifeDoesNotTellTheBump() throws IOException {
    unpack("bumped-second-life");
    Files.copy(
        cluster.resolve("old/member/snap/db"),
        cluster.resolve("young/member/snap/db"),
        StandardCopyOption.REPLACE_EXISTING);

    assertThat(restore("s1.db --evidence young", 3)).contains(" 1000000000000 are added");
  }

  @Test
  void purgedSegmentsMayHaveHeldARestore() throws IOException {
    unpack("purged-earlier-life");
    Files.copy(cluster.resolve("old/member/snap/db"), cluster.resolve("copy.db"));
    String words = "copy.db --skip-hash-check --evidence old";
    assertThat(restore(words)).doesNotContain(" 1000000000000 are added");
    Files.delete(cluster.resolve("old/member/snap/db"));
    assertThat(restore(words)).contains(" 1000000000000 are added");
  }

  @Test
  void theDoctorTellsAForcedHistoryFromTheOldOne() {
    unpack("force-new-cluster-mixed");
    assertThat(FireweedRun.of("doctor", cluster.resolve("m1")).requireExit(0).out())
        .contains("NOTE  forced-cluster");
    assertThat(FireweedRun.of("doctor", cluster.resolve("m2")).out())
        .doesNotContain("forced-cluster");
  }
}
