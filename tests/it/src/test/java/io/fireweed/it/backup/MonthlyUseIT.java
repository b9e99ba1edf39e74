package io.fireweed.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.StoreServer;
import io.fireweed.format.text.Humanize;
import io.fireweed.it.cluster.Kind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What `doctor` says of growth and requests follows the settings that it names.
@Tag("backup")
@Tag("release")
class MonthlyUseIT {
  @TempDir Path folder;

  @Test
  void eachNamedSettingLowersItsEstimate() throws IOException {
    try (StoreServer server = StoreServer.s3Proxy(folder.resolve("store"));
        Site site = new Site(folder, Kind.GO, 1)) {
      Saver saver = new Saver(folder, site.urls());
      saver.location = server.location("repo");
      saver.environment = server.environment();
      saver.backup();
      String growth = Humanize.bytes(120 * saver.current().sizeBytes(List.of(saver.head().base())));
      String member =
          "member: {name: m1, data-dir: '%s', start: 'true', stop: 'true'}\n"
              .formatted(site.member(0).directory());
      saver.settings = member + "standby: {dir: standby}";
      assertThat(doctor(saver))
          .contains(
              "grow by about " + growth,
              "temporary increments in a busy month: about 5,700,000 ",
              "runs in a busy month: about 270,000 ",
              "listings in a busy month: about 2,600,000 ");

      saver.backupSettings = ", may-wait: [/registry/leases/]";
      saver.settings = member;
      assertThat(doctor(saver))
          .contains("one agent would cost about 29.40 dollars", "or 5.20 if only")
          .doesNotContain("list keys in");
      assertThat(saver.read("init", "").requireSuccess().err())
          .contains("3 agents would cost about 33.70 dollars", "or 9.50 if only");

      saver.backupSettings = ", tick: off, every: 5m";
      saver.settings = member + "standby: {dir: standby, every: 1m}\nkeep: {last: 1}";
      assertThat(doctor(saver))
          .contains(
              "runs in a busy month: about 35,000 ", "listings in a busy month: about 43,000 ")
          .contains("keep guarantees no span of time")
          .doesNotContain("grow by", "temporary increments in");

      saver.settings = member + "keep: {within: 7d}";
      long baseBytes = saver.current().sizeBytes(List.of(saver.head().base()));
      assertThat(doctor(saver))
          .contains("every moment of 7 days takes about " + Humanize.bytes(33 * baseBytes))
          .doesNotContain("keep guarantees");
      assertThat(saver.read("init", "").requireSuccess().err())
          .contains("about 33 compressed full snapshots");
    }
  }

  private static String doctor(Saver saver) throws IOException {
    return saver.fireweed("doctor", "-c", saver.configuration()).out();
  }
}
