package io.fireweed.recovery.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.FileOwner;
import io.fireweed.format.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("recovery")
class KeptDirectoryTest {
  private static final String ACCESS = "unix:uid,gid,mode";

  @TempDir Path root;

  @Test
  void keptDirectoriesHaveTheOwnerAndModeOfTheOldOnes() throws IOException {
    assumeTrue(FileOwner.isRoots(root), "only root can give files away");
    MemberDir place = MemberDir.of(root.resolve("data"), root.resolve("log"));
    fill(place);
    Map<String, Object> data = give(place.dataDir(), 61001, 0750);
    Map<String, Object> log = give(place.walDir(), 61002, 0700);
    DiskDirectories directories = new DiskDirectories(new LocalDisk(), place);
    MemberDir stage = directories.clearStage();
    fill(stage);

    List<Path> kept = directories.replace(stage, "join");

    assertThat(kept).hasSize(2);
    assertThat(Files.readAttributes(kept.getFirst(), ACCESS)).isEqualTo(data);
    assertThat(Files.readAttributes(kept.getLast(), ACCESS)).isEqualTo(log);
  }

  @Test
  void lookingAtALogWhoseDataDirectoryIsGoneCreatesNothing() throws IOException {
    MemberDir place = MemberDir.of(root.resolve("data"), root.resolve("log"));
    fill(place);
    new LocalDisk().deleteTree(place.dataDir());

    assertThat(new DiskDirectories(new LocalDisk(), place).findRemains()).contains(place);

    assertThat(place.dataDir()).doesNotExist();

    Files.createSymbolicLink(place.dataDir(), root.resolve("unmounted"));
    assertThatThrownBy(new DiskDirectories(new LocalDisk(), place)::findRemains)
        .hasMessageContaining("is a link to");
  }

  private static void fill(MemberDir place) throws IOException {
    Files.createDirectories(place.snapDir());
    Files.createDirectories(place.walDir());
    Files.createFile(place.db());
    Files.createFile(place.walDir().resolve("0000000000000000-0000000000000000.wal"));
  }

  private static Map<String, Object> give(Path directory, int id, int mode) throws IOException {
    Files.setAttribute(directory, "unix:uid", id);
    Files.setAttribute(directory, "unix:gid", id);
    Files.setAttribute(directory, "unix:mode", mode);
    return Files.readAttributes(directory, ACCESS);
  }
}
