package io.fireweed.restore.repository;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.settings.ControlPlane;
import io.fireweed.settings.KeepSettings;
import io.fireweed.settings.Settings;
import io.fireweed.settings.SettingsFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("restore")
class RetentionNotesTest {
  private static final long GIGABYTE_A_DAY = 30_000_000_000L;

  @TempDir Path root;

  @Test
  void theWindowIsMeasuredWithTheChainBeforeItAndTheDayOfGrace() throws IOException {
    assertThat(notes(KeepSettings.USUAL, GIGABYTE_A_DAY))
        .containsExactly(
            "keeping every moment of 7 days takes about 8.3 GB at the present rate of writes");
    assertThat(notes(KeepSettings.USUAL, 0))
        .singleElement()
        .asString()
        .contains("about 33 compressed full snapshots of each machine");
  }

  @Test
  void lessThanThreeDaysGetANote() throws IOException {
    assertThat(notes("keep: {within: 71h}", 0).getLast())
        .contains("guarantees only 71 hours", "set keep.within to 7d");
    assertThat(notes("keep: {within: 3d}", 0)).noneMatch(note -> note.contains("guarantees"));
    assertThat(notes("keep: {last: 100, daily: 7}", 0))
        .singleElement()
        .asString()
        .contains("guarantees no span of time", "set keep.within to 7d");
  }

  @Test
  void withoutAPolicyTheUsualOneIsAdvised() throws IOException {
    assertThat(notes("", GIGABYTE_A_DAY))
        .singleElement()
        .asString()
        .contains("30 GB a month", "set keep: {within: 7d");
  }

  private List<String> notes(String keep, long monthlyBytes) throws IOException {
    Path file =
        Files.writeString(
            root.resolve("f"), "repository: r\ncluster: {name: a, endpoints: 'h:1'}\n" + keep);
    Settings settings = SettingsFile.read(file, Map.of(), ControlPlane.Reader.NONE);
    MonthlyUse use =
        new MonthlyUse(
            1,
            3,
            monthlyBytes,
            Optional.empty(),
            Optional.empty(),
            new MonthlyUse.Traffic(0, 0, 0),
            Optional.empty());
    return new RetentionNotes(settings, use).all();
  }
}
