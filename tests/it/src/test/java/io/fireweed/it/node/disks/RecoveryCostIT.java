package io.fireweed.it.node.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.api.rpc.TxnRequest;
import io.fireweed.client.Rpc;
import io.fireweed.fixtures.DbSizes;
import io.fireweed.format.bbolt.DbFile;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.it.served.Ask;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Counts the bytes that the recovery of one member writes and digests, which unlike its time are
/// the same on every processor. The values compress so well that the stored objects hardly count.
@Tag("recovery")
@Tag("release")
class RecoveryCostIT extends Scenarios {
  private static final int KEYS = 4000;
  private static final int PUTS_A_TXN = 100;

  private final Random random = new Random(1);

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aDefragmentedBaseIsWrittenOnceAndNotDigested(boolean isByHand) throws IOException {
    site.size = 1;
    m1.start();
    fill(KEYS);
    site.write("base");
    m1.compact();
    m1.etcdctl("defrag --command-timeout 4m").requireSuccess();
    site.backup();
    site.write("segment");
    site.backup();
    m1.wipe();
    site.awaitStaleBackup();

    String counts = count(isByHand ? restore("@latest") : "node recover");

    requireAtMost(counts, dbBytes());
    DbSizes.requireAsSmallAsDefragmented(m1.db(), site.folder);
  }

  /// The db takes more than half of the smaller quota.
  @ParameterizedTest
  @ValueSource(ints = {20_000_000, 200_000_000})
  void aBaseWithOldRevisionsIsWrittenAgainOnlyNearTheQuota(int quotaBytes) throws IOException {
    site.size = 1;
    site.etcdFlags = "--quota-backend-bytes=" + quotaBytes;
    m1.startWords = " " + site.etcdFlags;
    m1.start();
    fill(KEYS);
    fill(KEYS / 4);
    site.write("base");
    site.backup();
    long baseBytes = dbBytes();
    fill(KEYS / 10);
    site.write("segment");
    site.backup();
    Map<String, String> keys = m1.keys();
    m1.wipe();
    site.awaitStaleBackup();

    String counts = count("node recover");

    assertThat(m1.keys().equals(keys)).as("the keys are the same").isTrue();
    if (quotaBytes < 2 * baseBytes) {
      requireAtMost(counts, baseBytes + dbBytes());
      DbSizes.requireAsSmallAsDefragmented(m1.db(), site.folder);
    } else {
      assertThat(dbBytes()).isGreaterThanOrEqualTo(baseBytes);
      requireAtMost(counts, dbBytes());
    }
  }

  @Test
  void verifyAndDrillDigestTheBase() throws IOException {
    site.size = 1;
    m1.start();
    fill(KEYS);
    site.write("base");
    site.backup();
    m1.kill();

    for (String words :
        List.of(
            "verify " + site.repository, "drill @latest --etcd " + site.kind.programs().etcd())) {
      assertThat(counted(count(words), "digested")).as(words).isGreaterThan(dbBytes() * 9 / 10);
    }
  }

  @Test
  void theSearchForStaleLocksCostsOneMoreDb() throws IOException {
    site.size = 1;
    m1.start();
    fill(KEYS);
    String lease = m1.etcdctl("lease grant 599").requireSuccess().out().split(" ")[1];
    m1.etcdctl("put lock holder --lease " + lease).requireSuccess();
    long earlier = site.write("base");
    m1.etcdctl("defrag --command-timeout 4m").requireSuccess();
    site.backup();
    m1.delete("lock");
    site.backup();
    m1.wipe();

    String counts = count(restore("@rev:" + earlier));

    assertThat(counts).contains("--drop-stale-locks");
    requireAtMost(counts, 2 * dbBytes());
  }

  private String restore(String point) {
    return "restore %s --members data=%s --output-dir %s"
        .formatted(point, m1.peerUrl, m1.data.getParent());
  }

  private void fill(int keyCount) {
    for (int key = 0; key < keyCount; ) {
      TxnRequest.Builder txn = Ask.txn();
      for (int i = 0; i < PUTS_A_TXN; i++) {
        int size = (int) (1800 * Math.exp(0.8 * random.nextGaussian()));
        txn.addSuccess(Ask.op(Ask.put("filler/" + key++, "v".repeat(size))));
      }
      m1.ask(client -> client.ask(Rpc.TXN, txn.build()));
    }
  }

  private long dbBytes() throws IOException {
    try (DbFile db = DbFile.open(new LocalDisk(), m1.db())) {
      return db.current().sizeBytes();
    }
  }

  private String count(String words) {
    return m1.process(List.of(), CountedFireweed.class, words).ends(0).text();
  }

  /// The lower bound shows that the counter works. Only the rows of segments need a digest.
  private void requireAtMost(String counts, long writtenBytes) throws IOException {
    assertThat(counted(counts, "wchar")).isBetween(dbBytes() * 9 / 10, writtenBytes * 12 / 10);
    assertThat(counted(counts, "digested")).isBetween(1L, dbBytes() / 4);
  }

  private static long counted(String counts, String name) {
    Matcher count = Pattern.compile(name + ": (\\d+)").matcher(counts);
    assertThat(count.find()).as(counts).isTrue();
    return Long.parseLong(count.group(1));
  }
}
