package io.fireweed.recovery.directory;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What cannot be read is named, and what is merely absent or unrelated is not.
@Tag("recovery")
class UnreadableSourcesTest {
  private final List<String> skipped = new ArrayList<>();
  private MemberDir place;
  private Directories directories;

  @BeforeEach
  void open(@TempDir Path folder) {
    place = MemberDir.of(folder.resolve("default"));
    directories = new DiskDirectories(new LocalDisk(), place, skipped::add);
  }

  @Test
  void aMissingDirectoryBesideOtherFilesNeedsNoWarning() throws IOException {
    Files.writeString(place.dataDir().resolveSibling("default.log"), "text\n".repeat(10_000));

    assertThat(directories.nearby(List.of())).isEmpty();
    assertThat(directories.findStray(List.of())).isEmpty();
    assertThat(directories.findVoters(place)).isEmpty();
    assertThat(directories.findNote()).isEmpty();
    assertThat(skipped).isEmpty();
  }

  @Test
  void aDamagedDbIsNamed() throws IOException {
    Files.createDirectories(place.snapDir());
    Files.write(place.db(), new byte[32 << 10]);

    assertThat(directories.findVoters(place)).isEmpty();
    assertThat(skipped).singleElement().asString().contains(place.dataDir().toString());
  }

  @Test
  void aDamagedNoteIsNamed() throws IOException {
    Files.createDirectories(place.dataDir());
    Files.writeString(directories.notePath(), "cut");

    assertThat(directories.findNote()).isEmpty();
    assertThat(skipped).singleElement().asString().contains(directories.notePath().toString());
  }

  @Test
  void aFolderThatCannotBeListedIsNamed() throws IOException {
    // Unlike permissions, a loop of links also stops root.
    Files.createSymbolicLink(place.dataDir(), place.dataDir());

    assertThat(directories.nearby(List.of())).isEmpty();
    assertThat(skipped).isNotEmpty().allMatch(text -> text.contains(place.dataDir().toString()));
  }

  @ParameterizedTest
  @CsvSource({
    "., 1",
    "default, 1",
    "default/old, 1",
    "default.bak/member, 1",
    "default/lost+found, 0",
    "defaults, 0",
    "postgresql, 0"
  })
  void aClosedFolderIsNamedOnlyIfItMayBeTheMembers(String name, int warningCount) {
    Path closed = place.dataDir().resolveSibling(name).normalize();

    new FolderSearch(place, skipped::add).report(closed, new AccessDeniedException(name));

    assertThat(skipped).hasSize(warningCount);
  }
}
