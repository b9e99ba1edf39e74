package io.fireweed.cli.fireweed;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.Fixtures;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A flag that is given twice either uses both values, or says that it does not.
@Tag("restore")
class RepeatedFlagsTest {
  @TempDir Path folder;

  private Path snapshot;

  @BeforeEach
  void copySnapshot() throws IOException {
    snapshot = Fixtures.copyFile("v34-snapshot.db", folder.resolve("snapshot.db"));
  }

  @Test
  void membersOfEveryFlagAreRestored() {
    Path members = folder.resolve("members");

    FireweedRun.of(
            "restore",
            snapshot,
            "--members=a=http://127.0.0.1:1",
            "--members=b=http://127.0.0.1:2",
            "--output-dir=" + members)
        .requireExit(0);

    assertThat(members.resolve("a")).isDirectory();
    assertThat(members.resolve("b")).isDirectory();
  }

  @Test
  void flagThatTakesOneTextWarnsOfAnotherWithoutShowingIt() {
    assertThat(FireweedRun.of("ls", snapshot, "-w", "shop", "--write-out=json").err())
        .contains("warning: --write-out takes one value, but was given several; the last is used")
        .doesNotContain("shop");
  }

  @Test
  void aSelectorThatCannotMeanBothIsRefused() {
    for (String flag : List.of("--etcd-prefix", "--cluster", "--history")) {
      assertThat(FireweedRun.of("ls", snapshot, flag, "a", flag, "b").requireExit(2).err())
          .contains(flag + " takes one value");
    }
  }

  @Test
  void sameTextOrAnotherNumberIsNoReasonToWarn() {
    assertThat(
            FireweedRun.of("ls", snapshot, "-w", "json", "-w", "json", "--limit=1", "--limit=2")
                .requireExit(0)
                .err())
        .doesNotContain("warning");
  }
}
