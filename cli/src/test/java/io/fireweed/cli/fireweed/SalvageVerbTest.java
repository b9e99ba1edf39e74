package io.fireweed.cli.fireweed;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.CrashedCluster;
import io.fireweed.fixtures.Fixtures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What `salvage` tells a person to type next, and that it works as it was told.
@Tag("restore")
class SalvageVerbTest {
  @TempDir Path scratch;

  private Path output() {
    return scratch.resolve("s.db");
  }

  /// {@return the words of the only line that begins so, without it and the name of the program}
  private static List<String> command(String text, String beginning) {
    String line = text.lines().filter(one -> one.startsWith(beginning)).toList().getLast();
    return List.of(line.substring(beginning.length()).strip().split(" ")).stream().skip(1).toList();
  }

  /// Writes are missing in each, so clients have seen revisions that no file tells of.
  @ParameterizedTest
  @CsvSource({
    "last-block-lost-on-two-disks, m1 m2 m3",
    "stale-copy-counts-as-witness, m1 m1.bak m3",
    "force-new-cluster-mixed, m1",
    "stale-copy-counts-as-witness, m1"
  })
  void eachResultEndsWithTheRestoreThatFitsIt(String name, String directories) {
    Path cluster = CrashedCluster.unpack(name, scratch);
    requireGenerousRestoreAfter(Stream.of(directories.split(" ")).map(cluster::resolve));
  }

  @Test
  void theRestoreIsToldWhereTheLogsAre() throws IOException {
    Path member = CrashedCluster.unpack("last-block-lost-on-two-disks", scratch).resolve("m3");
    Path log = Files.move(member.resolve("member/wal"), scratch.resolve("wal"));
    requireGenerousRestoreAfter(Stream.of(member, "--wal-dir", log));
  }

  @Test
  void aMistypedDirectoryIsRefusedAlthoughItsLogIsThere() throws IOException {
    Path log = Fixtures.copyTree("v34-single", scratch.resolve("single")).resolve("member/wal");
    Path typo = scratch.resolve("signle");
    Object[] salvage = {"salvage", typo, "--wal-dir", log, "-o", output()};

    assertThat(FireweedRun.of(salvage).requireExit(5).err())
        .contains(typo + " does not exist", "give an empty directory");

    Files.createDirectory(typo);
    FireweedRun.of(salvage).requireExit(0);
  }

  @Test
  void aProvenResultIsBumpedToo() {
    Path member = Fixtures.copyTree("v34-single", scratch.resolve("single"));
    assertThat(FireweedRun.of("salvage", member, "-o", output()).requireExit(0).lines().getLast())
        .contains(" --bump 1000000000 ");
  }

  private void requireGenerousRestoreAfter(Stream<?> given) {
    Stream<Object> salvage = Stream.of("salvage", "--uncommitted=keep", "-o", output());
    FireweedRun run = FireweedRun.of(Stream.concat(salvage, given).toArray()).requireExit(3);
    assertThat(run.lines()).last().asString().startsWith("next      fireweed restore ");
    Object[] words = command(run.out(), "next").toArray();
    words[words.length - 1] = scratch.resolve("restored");
    assertThat(FireweedRun.of(words).requireExit(0).out()).contains("moved up to 10000000");
    assertThat(scratch.resolve("restored/m1/member/snap/db")).isRegularFile();
  }

  @Test
  void ofTwoHistoriesEachIsShownWithItsCommand() {
    Path cluster = CrashedCluster.unpack("force-new-cluster-mixed", scratch);
    FireweedRun run =
        FireweedRun.of(
                "salvage",
                cluster.resolve("m1"),
                cluster.resolve("m2"),
                cluster.resolve("m3"),
                "-o",
                output())
            .requireExit(4);
    assertThat(run.err()).contains("c8, c7, c6").contains("b4, b3, b2");
    assertThat(scratch).isDirectoryNotContaining("glob:**s.db*");
    FireweedRun chosen = FireweedRun.of(command(run.err(), "choice").toArray()).requireExit(0);
    assertThat(chosen.out()).contains("revision 8, 7 keys");
  }

  @Test
  void anEmptyDirectoryIsToldAndPassedOver() throws IOException {
    Path cluster = CrashedCluster.unpack("foreign-db-beside-own-log", scratch);
    Path empty = Files.createDirectories(cluster.resolve("new/lost+found")).resolveSibling("");
    FireweedRun run =
        FireweedRun.of(
                "salvage", cluster.resolve("m1"), empty, cluster.resolve("m3"), "-o", output())
            .requireExit(0);
    assertThat(run.out()).contains("empty     " + empty);
    Files.delete(output());
    FireweedRun.of("salvage", empty, "-o", output()).requireExit(5);
    FireweedRun.of("salvage", cluster.resolve("m1"), cluster.resolve("none"), "-o", output())
        .requireExit(5);
  }

  @Test
  void oneDirectoryUnderSeveralNamesIsReadOnce() throws IOException {
    Path cluster = CrashedCluster.unpack("stale-copy-counts-as-witness", scratch);
    Path link = Files.createSymbolicLink(cluster.resolve("link"), cluster.resolve("m3"));
    FireweedRun run =
        FireweedRun.of(
            "salvage",
            cluster.resolve("m3"),
            link,
            cluster.resolve("../" + cluster.getFileName() + "/m3"),
            "-o",
            output());
    assertThat(run.exitCode()).as("%s", run).isIn(3, 4);
    assertThat(run.out() + run.err()).contains("1 of 3 voters").doesNotContain("link");
  }

  @Test
  void theQuestionAboutEntriesInDoubtSaysWhatTheyAre() {
    Path cluster = CrashedCluster.unpack("last-block-lost-on-two-disks", scratch);
    FireweedRun run =
        FireweedRun.of("salvage", cluster.resolve("m3"), "-o", output()).requireExit(4);
    assertThat(run.err())
        .contains("in doubt  entry 69: 1 write, the last to w061")
        .contains("--uncommitted keep is usually right");
  }
}
