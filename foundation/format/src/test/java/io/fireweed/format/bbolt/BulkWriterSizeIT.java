package io.fireweed.format.bbolt;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.DbSizes;
import io.fireweed.fixtures.GateCases;
import io.fireweed.fixtures.SeededRandom;
import io.fireweed.fixtures.TestTier;
import io.fireweed.format.schema.RevisionKey;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// For any sizes of keys and values, [BulkWriter] needs no more room than upstream's
/// defragmentation.
@Tag("formats")
@Tag("gate")
class BulkWriterSizeIT {
  private static final int DB_BYTES = 6 << 20;
  private static final int REVISION_KEY_BYTES = 17;

  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6})
  @GateCases({1, 3, 7})
  void valuesOfAnySizeArePackedAsTightlyAsUpstreamDoes(int kind) {
    SeededRandom.check(
        TestTier.rounds(1, 8),
        random -> judge(_ -> REVISION_KEY_BYTES, DbSizes.ofValues(kind, random)));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @GateCases(1)
  void longKeysArePackedAsTightlyAsUpstreamDoes(boolean areEqual) {
    SeededRandom.check(
        TestTier.rounds(1, 14),
        random -> {
          int longest = 1 + random.nextInt(1 << (8 + random.nextInt(6)));
          judge(
              _ -> Long.BYTES + (areEqual ? longest : random.nextInt(longest)),
              DbSizes.ofValues(random.nextInt(DbSizes.KINDS), random));
        });
  }

  private void judge(IntUnaryOperator keySizes, IntUnaryOperator valueSizes) throws IOException {
    SortedMap<Bytes, Bytes> rows = new TreeMap<>();
    for (int row = 0, bytes = 0; bytes < DB_BYTES; row++) {
      Bytes key = Bytes.ofLong(row).plus(Bytes.of(new byte[keySizes.applyAsInt(row) - Long.BYTES]));
      byte[] value = new byte[valueSizes.applyAsInt(row)];
      if (value.length > 0) {
        value[value.length - 1] = (byte) row;
      }
      rows.put(key, Bytes.of(value));
      bytes += TreePage.ELEMENT_SIZE + key.length() + value.length;
    }
    SortedMap<Bytes, SortedMap<Bytes, Bytes>> content = new TreeMap<>();
    content.put(Bytes.ofUtf8("rows"), rows);
    byte[] image = Images.build(BulkOptions.ETCD, content);
    long upstreamBytes =
        DbSizes.requireAsSmallAsDefragmented(Files.write(folder.resolve("db"), image), folder);
    try (DbFile db = Images.open(image);
        ReadTx tx = db.read()) {
      assertThat(Checker.check(tx).findings()).isEmpty();
      assertThat(Images.content(tx).equals(content)).as("the rows are read back").isTrue();
    }
    if (rows.keySet().stream().allMatch(key -> key.length() <= RevisionKey.TOMBSTONE_LENGTH)) {
      DefragmentedSize predicted = new DefragmentedSize();
      rows.forEach((key, value) -> predicted.add(key.length(), value.length()));
      predicted.endBucket();
      // Upstream's last commits leave a few pages free.
      assertThat(upstreamBytes - predicted.bytes()).isBetween(0L, upstreamBytes / 200 + 8 * 4096);
    }
  }
}
