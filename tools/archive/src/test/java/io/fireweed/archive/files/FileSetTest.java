package io.fireweed.archive.files;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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
    FileSet earlier = new FileSet(List.of(key), List.of(), FileSource.UNKNOWN);
    FileSet later = new FileSet(List.of(), List.of(new FileLack(stored)), FileSource.UNKNOWN);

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
}
