package io.fireweed.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.Repository;
import io.fireweed.fixtures.PlayedServer;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `status` and each step of a recovery begin with the same listing, and nothing else that they
/// read depends on the age of the repository.
@Tag("rules")
@Tag("release")
class WeekListingTest {
  private static final ObjectName NEWEST_BASE =
      ObjectName.parse(
              "base-000000999000-000001000000-999999-20270101t000000.000z-abcdef01-%s.zst"
                  .formatted("0".repeat(32)))
          .orElseThrow();

  @TempDir Path folder;

  @Test
  void aWeekOfThreeAgentsIsListedWithFewMoreRequestsThanADay() throws IOException {
    assertThat(requestCount(7)).isLessThanOrEqualTo(requestCount(1) * 13 / 10);
  }

  private long requestCount(int days) throws IOException {
    Path root = folder.resolve("days-" + days);
    GeneratedPast past = new GeneratedPast(NEWEST_BASE, Duration.ofDays(days));
    for (String machine : List.of("m1", "m2", "m3")) {
      Path history = Files.createDirectories(root.resolve("prod/" + machine + "/" + machine));
      past.writeTo(history, List.of());
      String newest = NEWEST_BASE.text().replace("-999999-", "-" + (past.runCount() + 2) + "-");
      Files.write(history.resolve(newest), new byte[1_000]);
    }
    try (SortedBucket bucket = new SortedBucket(root);
        ObjectStore store = Stores.open(bucket.location(), PlayedServer.keys())) {
      assertThat(Catalog.readRecent(new Repository(store, Keys.NONE), "").folders()).hasSize(3);
      return bucket.requestCount();
    }
  }
}
