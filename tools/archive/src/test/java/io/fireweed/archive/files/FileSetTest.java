package io.fireweed.archive.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.Repository;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.wire.Bytes;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("backup")
class FileSetTest {
  @ParameterizedTest
  @CsvSource({
    "/pki/a: b.key: no permission, 1",
    "/pki: no permission, 1",
    "more than 2000 files, 1",
    "/pki/other.key: no such file, 0",
    "/pk: no such file, 0"
  })
  void anEarlierSetFillsInOnlyWhatAStoredLackMayConcern(String stored, int filled) {
    SavedFile.Owner root = new SavedFile.Owner(0, "root");
    SavedFile key =
        new SavedFile(Path.of("/pki/a: b.key"), SavedFile.Type.FILE, 0600, root, root, Bytes.EMPTY);
    FileSet earlier =
        new FileSet(List.of(key), ParentFolders.UNKNOWN, List.of(), FileSource.UNKNOWN);
    FileSet later =
        new FileSet(
            List.of(), ParentFolders.UNKNOWN, List.of(new FileLack(stored)), FileSource.UNKNOWN);

    assertThat(later.over(earlier).files()).hasSize(filled);
  }

  @Test
  void anUnreadableFileIsNamedOnceAndInPlainWords(@TempDir Path folder) throws IOException {
    Path loop = Files.createSymbolicLink(folder.resolve("loop"), folder.resolve("loop"));

    FileSet set =
        FileSet.of(new FileSelection(List.of(loop), List.of(), List.of(), FileSource.UNKNOWN));

    assertThat(set.lacks()).hasSize(1);
    assertThat(set.lacks().getFirst().text()).startsWith(loop + ": ").doesNotContain("Exception");
  }

  @Test
  void whoeverLacksTheLinkKeyCannotOpenTheFoldersOfASet(@TempDir Path folder) throws IOException {
    Path key = Files.writeString(folder.resolve("key"), "private");
    FileSet set =
        FileSet.of(new FileSelection(List.of(key), List.of(), List.of(), FileSource.UNKNOWN));
    Keys.Pair pair = Keys.newPair();
    Keys keys =
        Keys.NONE
            .withSecrets(pair.identity() + "\n" + Keys.newLinkKey(), "kit")
            .withRecipient(pair.recipient(), "kit");
    Label genuine = set.into(Label.of(ObjectKind.FILES, 0, 1, 1, Instant.EPOCH), keys);
    Label forged = genuine.withAll("parent", List.of("directory 777 0 root 0 root 0 " + folder));
    try (ObjectStore store =
        Stores.open(Files.createDirectory(folder.resolve("repo")).toString(), Map.of())) {
      Repository repository = new Repository(store, keys);
      StoredSet sound =
          new StoredSet("a/", repository.put("a/files/", genuine, set.body(), folder).name());
      StoredSet opened =
          new StoredSet("b/", repository.put("b/files/", forged, set.body(), folder).name());

      assertThat(sound.readCompleted(repository, List.of(sound))).isEqualTo(set);
      assertThatThrownBy(() -> opened.verify(repository)).isInstanceOf(CorruptException.class);
    }
  }
}
