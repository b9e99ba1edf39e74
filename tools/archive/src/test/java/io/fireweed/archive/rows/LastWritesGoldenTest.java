package io.fireweed.archive.rows;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Keys;
import io.fireweed.format.schema.KeyValue;
import io.fireweed.format.schema.Revision;
import io.fireweed.format.schema.RevisionKey;
import io.fireweed.format.wire.Bytes;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The field `written` of a head in format 1. If a later release computed its digests otherwise, it
/// would take every cluster for another one after a hole.
@Tag("backup")
class LastWritesGoldenTest {
  private static final Head EMPTY = Head.begin("00000000000000aa", 1);
  private static final List<String> RECORDED =
      List.of("1 4", "4 e8dda436f983e203 -", "3 c75d589c3192eb49 61ac7b3c");

  @Test
  void rowsGiveTheRecordedLines() {
    Bytes kept = Bytes.ofUtf8("kept");
    Bytes gone = Bytes.ofUtf8("gone");
    try (RowLedger ledger = new RowLedger()) {
      ledger.add(put(2, gone));
      ledger.add(put(3, kept));
      ledger.add(
          Row.of(
              RevisionKey.tombstone(Revision.of(4)), KeyValue.tombstone(gone).encode().toArray()));
      LastWrites written = LastWrites.of(Keys.NONE, ledger, 1, 4);

      assertThat(written.into(EMPTY).lastWrites()).isEqualTo(RECORDED);
      assertThat(LastWrites.find(EMPTY.withLastWrites(RECORDED))).contains(written);
    }
  }

  /// One that is left out would seem not to have been written.
  @Test
  void aLineOfAnotherFormVoidsAll() {
    assertThat(LastWrites.find(EMPTY.withLastWrites(List.of("1 4", RECORDED.getLast(), "2 zz -"))))
        .isEmpty();
  }

  @Test
  void thoseThatAnEarlierReleaseHasLeftBehindAreNotContinued() {
    LastWrites later = new LastWrites(7, 9, Map.of());
    assertThat(LastWrites.find(later.into(EMPTY.withLastWrites(RECORDED)))).contains(later);
  }

  private static Row put(long revision, Bytes key) {
    return Row.of(
        RevisionKey.put(Revision.of(revision)),
        new KeyValue(key, revision, revision, 1, Bytes.ofUtf8("v"), 0).encode().toArray());
  }
}
