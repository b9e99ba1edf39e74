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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// `date` is the judge.
class LocalZoneTest {
  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "GMT+3",
        "UTC-5:30",
        "UTC0",
        "UTC",
        "",
        "Etc/GMT+3",
        "EST",
        "Europe/Berlin",
        ":Europe/Berlin",
        "posix/Asia/Tokyo",
        ":/etc/localtime",
        "/usr/share/zoneinfo/Asia/Kolkata",
        "PST",
        "+03:00",
        "Nowhere/Land",
        "CET-1CEST,M3.5.0,M10.5.0/3",
        "AEST-10AEDT,M10.1.0,M4.1.0/3",
        "<-03>3<-02>,M3.5.0/-2,M10.5.0/-1",
        "<+1030>-10:30<+11>-11,M10.1.0,M4.1.0",
        "IST-1GMT0,M10.5.0,M3.5.0/1",
        "ABC4DEF,J60/0,J300/25",
        "ABC4DEF,59,300"
      })
  void everyHourHasTheOffsetThatDateGivesIt(String setting) throws IOException {
    assumeTrue(
        Files.exists(Path.of("/usr/share/zoneinfo/Europe/Berlin")), "tzdata is not installed");
    assumeTrue(
        !setting.startsWith("posix/") || Files.exists(Path.of("/usr/share/zoneinfo", setting)));
    requireAsDate(setting);
  }

  @Test
  void aCopyOfAZonesFileIsReadByItsRule() throws IOException {
    Path berlin = Path.of("/usr/share/zoneinfo/Europe/Berlin");
    assumeTrue(Files.exists(berlin), "tzdata is not installed");
    requireAsDate(Files.copy(berlin, folder.resolve("localtime")).toString());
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
    ZoneRules rules = LocalZone.rules(setting);
    assertThat(times.stream().map(time -> rules.getOffset(Instant.ofEpochSecond(time))).toList())
        .isEqualTo(date.requireSuccess().out().lines().map(ZoneOffset::of).toList());
  }
}
