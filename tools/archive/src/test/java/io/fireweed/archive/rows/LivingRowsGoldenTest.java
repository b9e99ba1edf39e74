package io.fireweed.archive.rows;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.object.Alarm;
import io.fireweed.archive.object.BaseUsers;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.Position;
import io.fireweed.format.schema.KeyValue;
import io.fireweed.format.schema.Revision;
import io.fireweed.format.schema.RevisionKey;
import io.fireweed.format.wire.Bytes;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The fields `living` and `base-users` of a head in format 1. If a later release read or computed
/// them otherwise, it would take every cluster for another one after a compaction.
@Tag("backup")
class LivingRowsGoldenTest {
  private static final String NAME =
      "base-000000000001-000000000004-1-0-00000000-" + "0".repeat(32) + ".zst";
  private static final Label HEAD =
      new Position(4, Bytes.EMPTY, Bytes.EMPTY, Bytes.EMPTY)
          .into(Head.begin("00000000000000aa", 1).label(Instant.EPOCH, ""))
          .with("base", NAME)
          .with("newest", NAME);

  @Test
  void rowsGiveTheRecordedDigestBeforeAndAfterACompaction() {
    Head recorded = Head.of(HEAD.with("living", "4 104a95171cbd3a76"));
    try (RowLedger ledger = ledgerWith("paid")) {
      assertThat(LivingRows.into(Head.of(HEAD), Keys.NONE, ledger).findLiving())
          .isEqualTo(recorded.findLiving());
      ledger.compact(4);
      assertThat(LivingRows.differ(recorded, Keys.NONE, ledger)).isFalse();
    }
    try (RowLedger other = ledgerWith("open")) {
      assertThat(LivingRows.differ(recorded, Keys.NONE, other)).isTrue();
    }
  }

  @Test
  void aDigestThatAnEarlierReleaseHasLeftBehindDoesNotCount() {
    assertThat(Head.of(HEAD.with("living", "3 0123456789abcdef")).findLiving()).isEmpty();
  }

  @Test
  void theUsersOfTheBaseAreRead() {
    assertThat(Head.of(HEAD.with("base-users", "7 120")).findBaseUsers())
        .contains(new BaseUsers(7, 120));
    assertThat(Head.of(HEAD.with("base-users", "7")).findBaseUsers()).isEmpty();
  }

  @Test
  void aLockOutLastsUntilARunOfAnyReleaseSucceeds() {
    Label refused = HEAD.with("reached", 7).with("locked-out", "7");
    assertThat(Head.of(refused).isLockedOut()).isTrue();
    assertThat(Head.of(refused.with("reached", 8)).isLockedOut()).isFalse();
  }

  @Test
  void aBaseIsOpenOnlyIfItIsTheOneThatWasNoted() {
    Label lists = HEAD.with("accounts", "lists:00").with("base-users", "7 120");
    assertThat(Head.of(lists.with("open-base", NAME)).hasOpenBase()).isTrue();
    assertThat(Head.of(lists.with("open-base", "base-earlier")).hasOpenBase()).isFalse();
  }

  @Test
  void theAlarmOfASecondClusterIsRead() {
    assertThat(Head.of(HEAD.with("alarm", "beside also cluster 7")).alarms())
        .containsExactly(new Alarm(Alarm.Kind.BESIDE, "also cluster 7"));
  }

  @Test
  void theTermIsRead() {
    assertThat(Head.of(HEAD).term()).isZero();
    assertThat(Head.of(HEAD.with("term", "6")).term()).isEqualTo(6);
  }

  @Test
  void certainRivalsAreRead() {
    assertThat(Head.of(HEAD.with("certain-rival", "00000000000000bb")).hasCertainRivals()).isTrue();
    assertThat(Head.of(HEAD).hasCertainRivals()).isFalse();
  }

  private static RowLedger ledgerWith(String order) {
    RowLedger ledger = new RowLedger();
    ledger.add(put(2, "beat", "1"));
    ledger.add(put(3, "order", order));
    ledger.add(put(4, "beat", "2"));
    return ledger;
  }

  private static Row put(long revision, String key, String value) {
    return Row.of(
        RevisionKey.put(Revision.of(revision)),
        new KeyValue(Bytes.ofUtf8(key), 2, revision, 1, Bytes.ofUtf8(value), 0).encode().toArray());
  }
}
