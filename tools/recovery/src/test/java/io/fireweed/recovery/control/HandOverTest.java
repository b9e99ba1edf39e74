package io.fireweed.recovery.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.FileOwner;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.recovery.process.EtcdUser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("recovery")
class HandOverTest {
  private static final int USER = 61001;

  @TempDir Path root;
  private MemberDir place;

  @BeforeEach
  void buildAsRoot() throws IOException {
    assumeTrue(FileOwner.isRoots(root), "only root can give files away");
    Files.createFile(root.resolve("another"));
    place = MemberDir.of(root.resolve("etcd/default"));
    new LocalDisk().createDirectories(place.snapDir());
    new LocalDisk().createDirectories(place.walDir());
    Files.createFile(place.db());
  }

  private List<Path> handOver() throws IOException {
    EtcdUser user = new EtcdUser(List.of("nosuchuser", "" + USER), List.of("nosuchgroup", "61002"));
    return new HandOver(new LocalDisk(), place, user.findAccount().orElseThrow()).run();
  }

  private static Object owner(Path path) throws IOException {
    return Files.getAttribute(path, "unix:uid");
  }

  @Test
  void onlyDirectoriesWithNothingButTheMemberAreGivenAway() throws IOException {
    Path kept = Files.createDirectory(root.resolve("etcd/default.before-1"));

    assertThat(handOver()).isEmpty();
    for (Path given : List.of(place.db(), place.walDir(), place.dataDir(), root.resolve("etcd"))) {
      assertThat(owner(given)).as(given.toString()).isEqualTo(USER);
    }
    assertThat(Files.getAttribute(place.db(), "unix:gid")).isEqualTo(61002);
    assertThat(List.of(owner(root), owner(kept))).containsOnly(0);
  }

  @Test
  void aDataDirectoryWithOtherFilesIsReportedAndALinkIsNotFollowed() throws IOException {
    Files.createFile(place.dataDir().resolve("notes.txt"));
    Files.createSymbolicLink(place.snapDir().resolve("link"), root.resolve("another"));

    assertThat(handOver()).containsExactly(place.dataDir().toRealPath());
    assertThat(List.of(owner(place.dataDir()), owner(root.resolve("another")))).containsOnly(0);
  }
}
