package io.fireweed.agent.page;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.object.DbUsage;
import io.fireweed.format.fault.Advice;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("backup")
class ClusterViewTest {
  @Test
  void theOverviewKeepsTheReleasedWarningOfANearlyFullDb() {
    assertThat(db(79).warning()).isEmpty();
    ClusterView.Db.Quota warning = db(80).warning().orElseThrow();
    assertThat(warning.kind()).isEqualTo("quota");
    assertThat(warning.command().orElseThrow()).startsWith("etcdctl defrag --cluster");
  }

  private static ClusterView.Db db(long percent) {
    return ClusterView.Db.of(
        new DbUsage(1, percent, percent, 100, Instant.EPOCH), List.of(), Advice::text);
  }
}
