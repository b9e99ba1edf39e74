package io.fireweed.it.node.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.wire.Bytes;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Scenarios;
import java.io.IOException;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Recoveries of clusters that were near their quota, or had reached it.
@Tag("recovery")
@Tag("release")
class FullClustersIT extends Scenarios {
  private static final String NEAR_QUOTA = "[db-near-quota]";
  private static final int QUOTA_BYTES = 1_000_000;

  /// Two rows with such values fill a page.
  private static final int VALUE_BYTES = 1900;

  private static final int ROW_BYTES = 2048;

  private final Random random = new Random(1);

  /// etcd learns the size of its db only at a commit, so writes can go far beyond the quota.
  @BeforeEach
  void startWithASmallQuota() {
    site.etcdFlags = "--quota-backend-bytes=" + QUOTA_BYTES + " --backend-batch-interval=10m";
    site.all().forEach(Box::start);
    site.write("first");
  }

  @Test
  void clusterThatOldRevisionsHadFilledTakesWritesAgain() throws IOException {
    fill(60);
    fill(60);
    raiseAlarm();
    site.all().forEach(site::backup);
    assertThat(m1.fireweed("doctor").ends(0).text()).doesNotContain(NEAR_QUOTA);

    assertThat(loseAndRecover(0))
        .contains("the NOSPACE alarm of the old cluster is not restored")
        .doesNotContain(NEAR_QUOTA);

    m1.etcdctl("put after recovery").requireSuccess();
  }

  @Test
  void nearlyFullClusterIsWarnedOfAndTakesWrites() throws IOException {
    fill(85);
    site.all().forEach(site::backup);
    m1.fireweed("doctor").ends(0, NEAR_QUOTA, "at 100 %");

    assertThat(loseAndRecover(0)).contains(NEAR_QUOTA, "at 100 %", "raise --quota-backend-bytes");

    m1.etcdctl("put after recovery").requireSuccess();
  }

  @Test
  void keysThatDoNotFitFailTheDoctorAndAreRecoveredWithTheRemedy() throws IOException {
    fill(120);
    raiseAlarm();
    site.all().forEach(site::backup);
    m1.fireweed("doctor").ends(3, NEAR_QUOTA, "with that quota etcd refuses new writes");

    assertThat(loseAndRecover(3))
        .contains(NEAR_QUOTA, "m1 runs, but refuses writes", "raise --quota-backend-bytes");

    site.all().forEach(Box::kill);
    site.etcdFlags = "--quota-backend-bytes=" + 2 * QUOTA_BYTES;
    site.all().forEach(Box::start);
    m1.put("after");
  }

  /// Writes the same keys each time, up to a share of the quota.
  private void fill(int percent) {
    m1.ask(client -> {
      for (int i = 0; i < QUOTA_BYTES / 100 * percent / ROW_BYTES; i++) {
        byte[] value = new byte[VALUE_BYTES];
        random.nextBytes(value);
        client.put(Bytes.ofUtf8("key" + i), Bytes.of(value));
      }
      return percent;
    });
  }

  /// A snapshot commits the db, and the next write finds it full.
  private void raiseAlarm() {
    m1.etcdctl("snapshot save " + site.folder.resolve("full.db")).requireSuccess();
    assertThat(m1.etcdctl("put one more").err()).contains("database space exceeded");
  }

  private String loseAndRecover(int exitCode) throws IOException {
    site.lose(m1, m2, m3);
    site.awaitStaleBackup();
    return site.onEach(site.all(), "recover", exitCode);
  }
}
