package io.fireweed.restore.drill;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.client.RangeQuery;
import io.fireweed.format.bbolt.Cursor;
import io.fireweed.format.bbolt.DbFile;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.schema.KeyValue;
import io.fireweed.format.schema.Revision;
import io.fireweed.format.schema.RevisionKey;
import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.Origin;
import io.fireweed.restore.cluster.Placement;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Every kind of difference in what a server sends back is found.
@Tag("restore")
class LiveKeysTest {
  @TempDir Path temporary;
  private Rehearsal rehearsal;
  private TreeMap<Bytes, KeyValue> live;

  @BeforeEach
  void readTheSourceAnotherWay() throws IOException {
    rehearsal = new Rehearsal(temporary, TrialSockets.onPaper());
    live = new TreeMap<>();
    Origin where = new Origin("test", 0);
    Cursor rows = rehearsal.source.requireBucket(EtcdBucket.KEY.bytes()).cursor();
    while (rows.next()) {
      KeyValue row = KeyValue.decode(rows.value(), where);
      if (RevisionKey.decode(rows.key(), where).isTombstone()) {
        live.remove(row.key());
      } else {
        live.put(row.key(), row);
      }
    }
  }

  @AfterEach
  void close() {
    rehearsal.close();
  }

  private List<String> found() {
    Differences differences = new Differences();
    try (LiveKeys keys = LiveKeys.load(rehearsal.source)) {
      KeyComparison comparison = new KeyComparison(keys, differences);
      live.values().forEach(row -> comparison.add(row.encode()));
      comparison.finish();
    }
    return differences.kept().stream().map(Difference::message).toList();
  }

  @Test
  void theKeysOfTheSourceAreEqual() {
    assertThat(live).hasSize(64);
    assertThat(found()).isEmpty();
  }

  @Test
  void aDifferenceShowsNothingOfASecret() {
    Bytes key = Bytes.ofUtf8("counter");
    Bytes secret = Bytes.ofUtf8("{\"kind\":\"Secret\",\"apiVersion\":\"v1\",\"data\":{}}");
    live.put(key, new KeyValue(key, 60, 69, 10, secret, 0));
    assertThat(found()).singleElement().asString().contains("found value (hidden, 45 bytes)");
  }

  @Test
  void aMissingKeyIsFound() {
    live.remove(Bytes.ofUtf8("counter"));
    assertThat(found()).containsExactly("key counter: expected revision 69, found none");
  }

  @Test
  void theLastKeyIsMissedAndAKeyBeyondItIsFound() {
    KeyValue last = live.pollLastEntry().getValue();
    String missing = "key " + last.key() + ": expected revision " + last.modRevision();
    assertThat(found()).singleElement().asString().startsWith(missing);
    Bytes beyond = Bytes.fromHex("ffffffff");
    live.put(beyond, new KeyValue(beyond, 2, 2, 1, last.value(), 0));
    assertThat(found()).hasSize(2).anyMatch(line -> line.endsWith("none, found revision 2"));
  }

  @Test
  void thePagesCoverEveryPossibleKeyAndStaySmall() throws IOException {
    rehearsal.restore();
    Placement member = rehearsal.plan.placements().getFirst();
    rehearsal.change(
        member.member().name(),
        tx -> {
          for (int i = 0; i < 9_000; i++) {
            Bytes key = Bytes.ofUtf8("page/%04d".formatted(i));
            Bytes value = Bytes.of(new byte[i < 5 ? 1 << 20 : 10]);
            KeyValue row = new KeyValue(key, 100 + i, 100 + i, 1, value, 0);
            live.put(key, row);
            tx.requireBucket(EtcdBucket.KEY.bytes())
                .put(RevisionKey.put(Revision.of(100 + i)).encode(), row.encode());
          }
        });
    try (DbFile db = DbFile.open(rehearsal.disk, member.places().db());
        ReadTx tx = db.read();
        LiveKeys keys = LiveKeys.load(tx)) {
      List<LiveKeys.Page> pages = keys.pages();
      Bytes from = RangeQuery.everything().key();
      for (LiveKeys.Page page : pages) {
        assertThat(page.range().key()).isEqualTo(from);
        Bytes end = page.range().rangeEnd();
        var rows = page.equals(pages.getLast()) ? live.tailMap(from) : live.subMap(from, end);
        assertThat(page.keyCount()).isEqualTo(rows.size()).isBetween(1, 4_096);
        assertThat(rows.values().stream().mapToInt(row -> row.value().length()).sum())
            .isLessThan(3 << 20);
        from = end;
      }
      assertThat(from).isEqualTo(RangeQuery.everything().rangeEnd());
    }
  }

  @Test
  void anUnknownOrDeletedKeyIsFound() {
    KeyValue any = live.firstEntry().getValue();
    Bytes gone = Bytes.ofUtf8("orders/01/1");
    live.put(gone, new KeyValue(gone, 2, 2, 1, any.value(), 0));
    assertThat(found()).containsExactly("key orders/01/1: expected none, found revision 2");
  }

  @Test
  void anotherValueVersionRevisionOrLeaseIsFound() {
    Bytes key = Bytes.ofUtf8("counter");
    KeyValue row = Optional.ofNullable(live.get(key)).orElseThrow();
    List<KeyValue> others =
        List.of(
            new KeyValue(key, row.createRevision(), row.modRevision(), row.version(), key, 0),
            new KeyValue(key, row.createRevision() - 1, row.modRevision(), 10, row.value(), 0),
            new KeyValue(key, row.createRevision(), row.modRevision() - 1, 10, row.value(), 0),
            new KeyValue(key, row.createRevision(), row.modRevision(), 9, row.value(), 0),
            new KeyValue(key, row.createRevision(), row.modRevision(), 10, row.value(), 5));
    for (KeyValue other : others) {
      live.put(key, other);
      assertThat(found()).hasSize(1).allMatch(line -> line.startsWith("key counter: expected "));
    }
  }

  @Test
  void keysThatDoNotAscendAreFound() {
    Differences differences = new Differences();
    try (LiveKeys keys = LiveKeys.load(rehearsal.source)) {
      KeyComparison comparison = new KeyComparison(keys, differences);
      comparison.add(live.lastEntry().getValue().encode());
      comparison.add(live.lastEntry().getValue().encode());
      comparison.add(live.firstEntry().getValue().encode());
    }
    assertThat(differences.kept())
        .hasSize(2)
        .allMatch(difference -> difference.message().contains("out of order, or twice"));
  }
}
