package io.fireweed.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("backup")
class MaintenanceSectionTest {
  @TempDir Path folder;

  @Test
  void itIsOffUnlessSetAndAGivenAgeOrOffDecidesAboutCompaction() throws IOException {
    assertThat(read("")).isEqualTo(MaintenanceSettings.OFF);
    assertThat(read("off")).isEqualTo(MaintenanceSettings.OFF);
    assertThat(read("on"))
        .isEqualTo(
            new MaintenanceSettings(
                Optional.of(MaintenanceSettings.Defragment.USUAL), Optional.empty(), true, true));
    assertThat(read("{defrag: no, compactAfter: 5 min, disarm: false}"))
        .isEqualTo(
            new MaintenanceSettings(
                Optional.empty(), Optional.of(Duration.ofMinutes(5)), false, false));
    assertThat(read("{compact-after: off}").compactsKubernetes()).isFalse();
    assertThat(read("{defragment: off, disarm: off}")).isEqualTo(MaintenanceSettings.OFF);
  }

  @ParameterizedTest
  @CsvSource({"8589934592, 8589934592", "8GiB, 8589934592", "8Gi, 8589934592", "2 gb, 2000000000"})
  void aQuotaIsANumberOfBytesOrASize(String text, long bytes) throws IOException {
    assertThat(readQuota(text)).contains(bytes);
  }

  @ParameterizedTest
  @ValueSource(strings = {"8", "0", "-1", "much"})
  void aQuotaThatCannotBeMeantIsRefused(String text) {
    assertThatThrownBy(() -> readQuota(text)).hasMessageContaining("line 2: cluster.quota");
  }

  private Optional<Long> readQuota(String text) throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("fireweed.yaml"),
            "repository: backups\ncluster: {name: a, endpoints: ['a:1'], quota: " + text + "}");
    return SettingsFile.read(file, Map.of(), ControlPlane.Reader.NONE)
        .clusters()
        .getFirst()
        .quotaBytes();
  }

  /// The first of January 2027 is a Friday.
  @ParameterizedTest
  @CsvSource({
    "02:00-04:00, 01T01:59, false",
    "02:00-04:00, 01T02:00, true",
    "2:00 - 4:00 utc, 01T04:00, false",
    "00:00-24:00, 01T23:59, true",
    "Fri 22:00-04:00, 02T03:59, true",
    "Fri 22:00-04:00, 01T03:00, false",
    "sat-monday 02:00-04:00, 03T03:00, true",
    "'Sat, Sun 02:00-04:00', 01T03:00, false",
    "02:00-04:00 europe/BERLIN, 01T01:00, true",
    "02:00-04:00 America/New York, 01T07:00, true",
    "02:00-04:00 utc+2, 01T00:00, true",
    "02:00-04:00 Europe/Berlin, 01T01:00, true"
  })
  void aWindowHasDaysHoursAndAZone(String window, String time, boolean isOpen) throws IOException {
    assertThat(
            read("{defragment: {window: '" + window + "'}}")
                .defragment()
                .orElseThrow()
                .window()
                .orElseThrow()
                .contains(Instant.parse("2027-01-" + time + ":00Z")))
        .isEqualTo(isOpen);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "window: 2-4",
        "window: 02:00-02:00",
        "window: 24:00-01:00",
        "window: 02:00-24:01",
        "window: 2:00-4:00 pm",
        "window: So 02:00-04:00",
        "rule: 0.8",
        "rule: dbSizeFree > 100MB",
        "rule: dbQuotaUsage > 80%",
        "every: 5"
      })
  void aMistakeIsRefusedWithItsLine(String setting) {
    assertThatThrownBy(() -> read("{defragment: {" + setting + "}}"))
        .hasMessageContaining("line 3: maintenance.defragment.");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          02:00-04:00 Europe/Berlim | the time zone 'Europe/Berlim' is unknown; did you mean 'Europe/Berlin'?
          02:00-04:00 Tokyo | the time zone 'Tokyo' is unknown; did you mean 'Asia/Tokyo'?
          2:00-4:00 pm | the time zone 'pm' is unknown; write one such as Europe/Berlin or UTC
          So 02:00-04:00 | found 'So 02:00-04:00'
          """)
  void aWrongWindowIsNamedAsItWasTyped(String window, String words) {
    assertThatThrownBy(() -> read("{defragment: {window: '" + window + "'}}"))
        .hasMessageEndingWith(words);
  }

  private MaintenanceSettings read(String section) throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("fireweed.yaml"),
            "repository: backups\ncluster: {name: a, endpoints: ['a:1']}\nmaintenance: " + section);
    return SettingsFile.read(file, Map.of(), ControlPlane.Reader.NONE).agent().maintenance();
  }
}
