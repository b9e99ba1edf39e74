package io.fireweed.host.time;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fireweed.fixtures.ProgramRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.zone.ZoneRules;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// `date` is the judge.
@Tag("formats")
class LocalZoneTest {
  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "UTC",
        "",
        "Etc/GMT+3",
        "Europe/Berlin",
        ":Europe/Berlin",
        "posix/Asia/Tokyo",
        "/usr/share/zoneinfo/Asia/Kolkata"
      })
  void everyHourHasTheOffsetThatDateGivesIt(String setting) throws IOException {
    assumeTrue(
        Files.exists(Path.of("/usr/share/zoneinfo/Europe/Berlin")), "tzdata is not installed");
    assumeTrue(
        !setting.startsWith("posix/") || Files.exists(Path.of("/usr/share/zoneinfo", setting)));
    requireAsDate(setting);
  }

  @ParameterizedTest
  @ValueSource(strings = {"GMT+3", "UTC-5:30", "+03:00", "PST", "Nowhere/Land", "CET-1CEST"})
  void whatIsNoNameOfAZoneIsNotGuessed(String setting) {
    assertThat(LocalZone.find(setting)).isEmpty();
  }

  @Test
  void aLinkToAZonesFileNamesTheZone() throws IOException {
    Path berlin = Path.of("/usr/share/zoneinfo/Europe/Berlin");
    assumeTrue(Files.exists(berlin), "tzdata is not installed");
    requireAsDate(":" + Files.createSymbolicLink(folder.resolve("localtime"), berlin));
  }

  private void requireAsDate(String setting) throws IOException {
    long first = Instant.parse("2024-01-01T00:00:00Z").getEpochSecond();
    List<Long> times =
        LongStream.range(0, 2 * 366 * 24).map(hour -> first + hour * 3600).boxed().toList();
    Path asked =
        Files.write(folder.resolve("times"), times.stream().map(time -> "@" + time).toList());
    ProgramRun date =
        ProgramRun.of(
            List.of("date", "-f", asked.toString(), "+%:z"),
            Map.of("TZ", setting),
            Duration.ofMinutes(5));
    ZoneRules rules = LocalZone.find(setting).orElseThrow();
    assertThat(times.stream().map(time -> rules.getOffset(Instant.ofEpochSecond(time))).toList())
        .isEqualTo(date.requireSuccess().out().lines().map(ZoneOffset::of).toList());
  }
}
