package io.fireweed.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.retention.Keep;
import io.fireweed.it.cluster.Kind;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// One of two machines stops for good, and the other has `keep`.
@Tag("backup")
@Tag("release")
class RetiredMachineIT {
  @TempDir Path folder;

  @Test
  void itsOldChainsGoOnceTheOtherMachineCoversTheRules() throws IOException {
    try (Site site = new Site(folder, Kind.GO, 1)) {
      Saver retired = new Saver(folder, site.urls());
      Saver heir = new Saver(folder, site.urls());
      heir.id = "two";
      heir.keep = Optional.of(new Keep(0, 0, 2, 0, 0, 0));
      saveOn(site, retired, 30, 29, 28, 27);
      retired.read("pin", "@rev:2", "--name", "first").requireSuccess();
      List<ObjectName> bases = retired.current().all(ObjectKind.BASE);

      saveOn(site, heir, 26, 24, 22);
      assertThat(retired.current().all(ObjectKind.EXPIRY)).as("it may come back").isEmpty();
      heir.keep = Optional.of(new Keep(0, 0, 30, 0, 0, 0));
      saveOn(site, heir, 10);
      assertThat(retired.current().all(ObjectKind.EXPIRY)).as("the rules need it").isEmpty();
      heir.keep = Optional.of(new Keep(0, 0, 2, 0, 0, 0));
      saveOn(site, heir, 2);
      assertThat(retired.current().all(ObjectKind.BASE)).as("only marked").isEqualTo(bases);
      saveOn(site, heir, 0);

      assertThat(retired.current().all(ObjectKind.BASE))
          .containsExactly(bases.getFirst(), bases.getLast());
      assertThat(heir.contents("@pin:first").pairs()).containsExactly("day=30");
      assertThat(heir.contents("@latest").pairs()).containsExactly("day=0");
      heir.read("verify", "").requireSuccess();
      assertThat(heir.read("status", "").requireSuccess().out()).contains("0 holes");
    }
  }

  private static void saveOn(Site site, Saver saver, int... daysAgo) throws IOException {
    for (int days : daysAgo) {
      site.client().put("day", Integer.toString(days));
      saver.ahead = Duration.ofDays(-days);
      saver.backup();
    }
  }
}
