package io.fireweed.archive.standby;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.InheritedVolume;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("backup")
class StandbyFolderTest {
  static void main(String[] arguments) throws IOException {
    new StandbyFolder(Path.of(arguments[0]), "prod").occupy().close();
  }

  @Test
  void anAgentTakesOverTheFolderOfAnotherUserUnlessEveryoneCanEnterIt(@TempDir Path volume)
      throws IOException {
    StandbyFolder folder = new StandbyFolder(volume, "prod");
    folder.occupy().close();
    InheritedVolume.giveAway(volume);
    InheritedVolume.run(StandbyFolderTest.class, volume, Map.of()).requireSuccess();

    Files.setPosixFilePermissions(folder.path(), PosixFilePermissions.fromString("rwxrwx--x"));

    assertThat(InheritedVolume.run(StandbyFolderTest.class, volume, Map.of()).requireExit(1).err())
        .contains("cannot use standby.dir");
  }
}
