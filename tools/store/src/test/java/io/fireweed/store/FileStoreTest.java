package io.fireweed.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fireweed.format.fault.UnavailableException;
import io.fireweed.store.file.FileStore;
import io.fireweed.store.file.PartFile;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("stores")
class FileStoreTest extends ObjectStoreContract {
  private Path root;

  @Override
  String start() {
    root = scratch.resolve("new/repository");
    return root.toString();
  }

  static String mode(Path path) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
  }

  @Test
  void filesAndFoldersArePrivate() throws IOException {
    store.put("private/a", ONE);
    assertThat(mode(root.resolve("private/a"))).isEqualTo("rw-------");
    assertThat(mode(root.resolve("private"))).isEqualTo("rwx------");
  }

  @Test
  void whatAKilledWriterLeftIsNotListedAndGoesWithTheNextWrite() throws IOException {
    Path folder = Files.createDirectories(root.resolve("left"));
    Path left = Files.createFile(folder.resolve(Names.PART + "-0-1"));
    Files.createFile(Files.createDirectory(folder.resolve("lost+found")).resolve("12"));
    try (PartFile live = PartFile.create(folder)) {
      assertThat(store.list("left/")).isEmpty();
      assertThat(left).exists();
      store.put("left/a", ONE);
      assertThat(left).doesNotExist();
      assertThat(live.path()).exists();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void nothingIsWrittenWhereItsDiskWasMounted(boolean leavesMountPoint, @TempDir Path other)
      throws IOException {
    Path place = other.resolve("mounted");
    try (ObjectStore mounted = Stores.open(place.toString(), Map.of())) {
      mounted.put("mark", ONE);
      assertThat(mounted.exists("mark")).isTrue();
      Path disk = Files.move(place, other.resolve("disk"));
      if (leavesMountPoint) {
        Files.createDirectory(place);
      }

      assertThatThrownBy(() -> mounted.put("a/b", ONE))
          .isInstanceOf(UnavailableException.class)
          .hasMessageContaining("has disappeared");

      assertThat(place.resolve("a")).doesNotExist();
      Files.copy(disk.resolve("mark"), Files.createDirectories(place).resolve("mark"));
      mounted.put("a/b", ONE);
    }
  }

  @Test
  void foldersGoWithTheirLastObjectWhileOthersWriteAndList() throws Exception {
    atOnce(
        3,
        i -> {
          String name = "race/deep/" + i;
          for (int round = 0; round < 60; round++) {
            store.put(name, ONE);
            assertThat(store.list("race/")).contains(new ObjectStore.Entry(name, 3));
            store.delete(name);
            assertThat(store.list("race/")).doesNotContain(new ObjectStore.Entry(name, 3));
          }
          return i;
        });
    assertThat(root.resolve("race")).doesNotExist();
  }

  @Test
  void aLinkedFolderIsFollowedKeptAndMissed(@TempDir Path place) throws IOException {
    Path disk = Files.createDirectory(scratch.resolve("disk"));
    Files.createSymbolicLink(place.resolve("far"), disk);
    Files.createSymbolicLink(place.resolve("loop"), place);
    try (ObjectStore linked = Stores.open("file://" + place, environment)) {
      linked.put("far/a", ONE);
      assertThat(linked.list("")).containsExactly(new ObjectStore.Entry("far/a", 3));
      linked.delete("far/a");
      Files.delete(disk);
      assertThatThrownBy(() -> linked.list("")).isInstanceOf(UnavailableException.class);
      assertThatThrownBy(() -> linked.open("far/a")).isInstanceOf(UnavailableException.class);
    }
  }

  @Test
  void whatRootWritesBelongsToTheOwnerOfTheStore(@TempDir Path place) throws IOException {
    assumeTrue(Files.getAttribute(place, "unix:uid").equals(0), "needs root");
    Files.setAttribute(place, "unix:uid", 4321);
    try (ObjectStore theirs = Stores.open(place.toString(), environment);
        ObjectStore fresh = Stores.open(place + "/fresh", environment)) {
      theirs.put("a/b", ONE);
      fresh.put("c", ONE);
    }
    assertThat(Files.getAttribute(place.resolve("a"), "unix:uid")).isEqualTo(4321);
    assertThat(Files.getAttribute(place.resolve("a/b"), "unix:uid")).isEqualTo(4321);
    assertThat(Files.getAttribute(place.resolve("fresh/c"), "unix:uid")).isEqualTo(0);
  }

  @Test
  void aFailedWriteLeavesTheOldObjectAndNothingElse() throws IOException {
    store.put("failed/a", ONE);
    assertThatThrownBy(() -> store.put("failed/a", scratch)).isInstanceOf(IOException.class);
    assertThat(read(store, "failed/a")).isEqualTo(ONE);
    assertThat(root.resolve("failed").toFile().list()).containsExactly("a");
  }

  @Test
  void aFullDiskIsNamed() {
    assertThatThrownBy(() -> FileStore.explained(root, new IOException("No space left on device")))
        .isInstanceOf(UnavailableException.class)
        .hasMessageContainingAll(root.toString(), "full");
  }
}
