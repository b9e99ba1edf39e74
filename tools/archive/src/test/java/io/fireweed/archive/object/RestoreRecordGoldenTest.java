package io.fireweed.archive.object;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The optional fields of a restore record in format 1, which every later release must read.
@Tag("backup")
class RestoreRecordGoldenTest {
  private static final Label OLDEST =
      Label.of(ObjectKind.RESTORE, 20, 1_000_020, 0, Instant.EPOCH)
          .with("history", "00000000000000aa")
          .with("cluster-id", "7");

  @Test
  void howFarTheOldClusterHadComeIsRead() {
    RestoreRecord record = RestoreRecord.of(OLDEST.with("reached", "25").with("reached-auth", "4"));
    assertThat(record.reached()).isEqualTo(25);
    assertThat(record.reachedAuth()).isEqualTo(4);
  }

  @Test
  void whatTellsOfLaterUsersIsRead() {
    assertThat(RestoreRecord.of(OLDEST.with("saw-accounts", "revision:4:off")).sawAccounts())
        .containsExactly("revision:4:off");
    Label history =
        Label.of(ObjectKind.HISTORY, 1_000_020, 1_000_020, 0, Instant.EPOCH)
            .with("history", "00000000000000bb")
            .with("cluster-id", "7")
            .with("cause", "it was restored");
    assertThat(HistoryRecord.of(history).laterUsers()).isEmpty();
    assertThat(HistoryRecord.of(history.with("later-users", "00000000000000aa")).laterUsers())
        .containsExactly("00000000000000aa");
  }

  @Test
  void withoutThemNothingCountsAsWrittenSince() {
    assertThat(RestoreRecord.of(OLDEST).lacks(1000)).isFalse();
    assertThat(RestoreRecord.of(OLDEST).reachedAuth()).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void theLocksThatWereLeftOutAreReadAndKept() {
    assertThat(RestoreRecord.of(OLDEST).label(0).find("dropped-locks")).isEmpty();
    RestoreRecord record = RestoreRecord.of(OLDEST.with("dropped-locks", "0502"));
    assertThat(record.droppedLocks().toArray()).containsExactly(5, 2);
    Label copy = record.claimedBy(8, record.startRevision()).label(0);
    assertThat(copy.text("dropped-locks")).isEqualTo("0502");
    assertThat(copy.format()).isEqualTo(1);
  }

  @Test
  void theAddressesOfTheNewMembersAreRead() {
    assertThat(RestoreRecord.of(OLDEST).peerUrls()).isEmpty();
    assertThat(RestoreRecord.of(OLDEST.with("peer-url", "http://h4:2380")).peerUrls())
        .containsExactly("http://h4:2380");
  }
}
