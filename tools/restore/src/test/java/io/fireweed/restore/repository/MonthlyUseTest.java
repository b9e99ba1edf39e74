package io.fireweed.restore.repository;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.settings.ControlPlane;
import io.fireweed.settings.Settings;
import io.fireweed.settings.SettingsFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("restore")
class MonthlyUseTest {
  @TempDir Path root;

  /// `docs/backup/cost.md` has these figures, for one cluster.
  @ParameterizedTest
  @CsvSource({"500ms, '3,03'", "2s, '1,08'", "10s, 43", "off, 16"})
  void theBillIsThatOfAllClustersTogether(String tick, String firstDigits) throws IOException {
    Path folder = Files.createDirectory(root.resolve("d"));
    for (int i = 0; i < 100; i++) {
      Files.writeString(folder.resolve(i + ".yaml"), "endpoints: h:1");
    }
    Path file =
        Files.writeString(
            root.resolve("f"), "repository: r\nclusters-dir: d\nbackup: {tick: " + tick + "}");
    Settings settings = SettingsFile.read(file, Map.of(), ControlPlane.Reader.NONE);

    assertThat(MonthlyUse.ofNewRepository(settings).describeCost())
        .containsPattern(
            "one agent for all 100 clusters would cost about "
                + firstDigits
                + "\\d\\.\\d0 dollars");
  }
}
