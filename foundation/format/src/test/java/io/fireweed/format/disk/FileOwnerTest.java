package io.fireweed.format.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("formats")
class FileOwnerTest {
  private static final int USER = 4321;
  @TempDir Path folder;
  private Path theirs;
  private Path secret;

  @BeforeEach
  void makeFolders() throws IOException {
    assumeTrue(FileOwner.isRoots(folder), "needs root");
    theirs = Files.setAttribute(Files.createDirectory(folder.resolve("theirs")), "unix:uid", USER);
    Files.setAttribute(theirs, "unix:gid", USER + 1);
    secret = Files.createFile(Files.createDirectory(folder.resolve("private")).resolve("secret"));
  }

  @Test
  void onlyRootsFilesAtThePathAreGivenAway() throws IOException {
    Path file = Files.createFile(Files.createDirectories(theirs.resolve("a/b")).resolve("c"));
    Path ofThird = Files.setAttribute(Files.createFile(theirs.resolve("a/d")), "unix:uid", 7);
    Path beside = Files.createFile(theirs.resolve("beside"));
    FileOwner.inherit(theirs.resolve("a"));
    FileOwner.inherit(theirs.resolve("absent"));
    assertThat(Files.readAttributes(file, "unix:uid,gid"))
        .isEqualTo(Map.of("uid", USER, "gid", USER + 1));
    assertThat(Files.getAttribute(ofThird, "unix:uid")).isEqualTo(7);
    assertThat(FileOwner.isRoots(beside)).isTrue();
  }

  @Test
  void noLinkLeadsToOtherFiles() throws IOException {
    Path second = Files.createFile(folder.resolve("second"));
    for (Path link :
        List.of(
            Files.createSymbolicLink(theirs.resolve("secret"), secret),
            Files.createSymbolicLink(theirs.resolve("private"), folder.resolve("private")),
            Files.createLink(theirs.resolve("hard"), second))) {
      FileOwner.inherit(link);
      assertThatThrownBy(() -> FileOwner.copy(theirs, link)).hasMessageContaining("is a link");
    }
    FileOwner.inherit(theirs);
    FileOwner.inherit(theirs.resolve("private/secret"));
    for (Path other : List.of(secret, second, folder.resolve("private"))) {
      assertThat(FileOwner.isRoots(other)).as(other.toString()).isTrue();
    }
  }

  @Test
  void aLinkThatIsRemovedOnceItIsPinnedIsNoEntry() throws IOException {
    Path link = Files.createLink(theirs.resolve("hard"), secret);
    try (PinnedPath directory = new PinnedPath(theirs);
        PinnedPath entry = new PinnedPath(link)) {
      Files.delete(link);
      Files.createFile(link);
      assertThat(entry.isEntry(directory, Path.of("hard"))).isFalse();
    }
  }

  @Test
  void ownerGroupAndModeAreCopied() throws IOException {
    Files.setAttribute(theirs, "unix:mode", 02750);
    Path fresh = Files.createDirectory(folder.resolve("fresh"));
    FileOwner.copyWithMode(theirs, fresh);
    assertThat(Files.readAttributes(fresh, "unix:uid,gid,mode"))
        .isEqualTo(Files.readAttributes(theirs, "unix:uid,gid,mode"));
  }
}
