package io.fireweed.format.schema.hash;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.SeededRandom;
import io.fireweed.fixtures.TestTier;
import io.fireweed.format.bbolt.DbFile;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.schema.check.SchemaCheck;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("formats")
class HashKvPropertyTest {
  private static final int ROUNDS = TestTier.rounds(40, 150);

  @Test
  void hashKvIsThatOfANaiveReading() {
    SeededRandom.check(
        ROUNDS,
        random -> {
          RandomHistory history = new RandomHistory(random);
          history.grow(random.nextInt(150));
          try (DbFile db = history.db().open();
              ReadTx tx = db.read()) {
            long current = HashKv.currentRevision(tx);
            for (long at = Math.max(history.compactMain(), 1); at <= current; at++) {
              assertThat(HashKv.compute(tx, at))
                  .isEqualTo(new HashKv(history.naiveHash(at), at, history.compactMain()));
            }
          }
        });
  }

  @Test
  void liveKeysAreThoseOfANaiveReading() {
    SeededRandom.check(
        ROUNDS,
        random -> {
          RandomHistory history = new RandomHistory(random);
          history.grow(random.nextInt(300));
          try (DbFile db = history.db().open();
              ReadTx tx = db.read()) {
            assertThat(StatusHash.compute(tx).liveKeyCount()).isEqualTo(history.liveCount());
          }
        });
  }

  @Test
  void noHistoryThatEtcdCanWriteHasAnError() {
    SeededRandom.check(
        ROUNDS,
        random -> {
          RandomHistory history = new RandomHistory(random);
          history.grow(random.nextInt(300));
          try (DbFile db = history.db().open();
              ReadTx tx = db.read()) {
            assertThat(SchemaCheck.check(tx).isSound())
                .as(() -> SchemaCheck.check(tx).findings().toString())
                .isTrue();
          }
        });
  }

  @Test
  @Tag("release")
  void keysOfOneHashAreToldApart() {
    assertThat(KeyHash.of(twin(1).segment(), 0, 16))
        .isEqualTo(KeyHash.of(twin(2).segment(), 0, 16));
    SeededRandom.check(
        10 * ROUNDS,
        random -> {
          RandomHistory history = new RandomHistory(random, () -> twin(random.nextInt(4)));
          history.grow(random.nextInt(80));
          requireNaiveAnswers(history);
        });
  }

  @Test
  @Tag("release")
  void partitionsThatAreFoldedManyTimesLoseNoKey() {
    SeededRandom.check(
        3,
        random -> {
          RandomHistory history =
              new RandomHistory(random, () -> Bytes.ofUtf8("key/" + random.nextInt(2000)));
          history.grow(2000);
          requireNaiveAnswers(history);
        });
  }

  /// {@return a key whose second half makes a factor of the hash zero}
  private static Bytes twin(long number) {
    ByteBuffer key = ByteBuffer.allocate(16).order(ByteOrder.nativeOrder());
    return Bytes.of(key.putLong(number).putLong(0xd1b54a32d192ed03L).array());
  }

  private static void requireNaiveAnswers(RandomHistory history) throws IOException {
    try (DbFile db = history.db().open();
        ReadTx tx = db.read();
        StatusVisitor status = new StatusVisitor(tx)) {
      tx.visit(status);
      assertThat(status.isSuspicious()).isFalse();
      assertThat(status.finish(0).liveKeyCount()).isEqualTo(history.liveCount());
      assertThat(status.hashKv(tx).hash()).isEqualTo(history.naiveHash(HashKv.currentRevision(tx)));
    }
  }
}
