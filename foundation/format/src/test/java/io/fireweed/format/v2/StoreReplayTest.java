package io.fireweed.format.v2;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.raftlog.ConfChange;
import io.fireweed.format.raftlog.ConfChangeType;
import io.fireweed.format.raftlog.Dialect;
import io.fireweed.format.raftlog.Entry;
import io.fireweed.format.raftlog.EntryType;
import io.fireweed.format.schema.MemberChange;
import io.fireweed.format.schema.MemberId;
import io.fireweed.format.schema.MemberRow;
import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.ProtoWriter;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What a real server cannot easily be brought to write.
@Tag("formats")
class StoreReplayTest {
  private static final long NOW = 1_700_000_000_000_000_000L;

  private final Store store = Store.empty();
  private final StoreReplay replay = new StoreReplay(store);

  @Test
  void aRequestCountsAloneAndWrapped() {
    apply(put("1//a/./x/../b/"));
    apply(new ProtoWriter().varint(1, 7).message(2, put("/../1/c")));

    assertThat(
            store
                .keys()
                .walk()
                .map(node -> node.pathFrom(store.keys()) + " " + node.createdIndex()))
        .containsExactly("/ 0", "/a 1", "/a/b 1", "/c 2");
  }

  @Test
  void aKeyThatOutlivesItsDirectoryTakesNoIndex() {
    apply(put("/1/d").varint(5, 1).varint(9, NOW + 1));
    apply(put("/1/d/early").varint(9, NOW));
    apply(put("/1/d/late").varint(9, NOW + 2));
    apply(put("/1/next").varint(9, NOW + 3));
    sync(NOW + 2);

    assertThat(store.index()).isEqualTo(6);
    assertThat(store.clock()).contains(Instant.EPOCH.plusNanos(NOW + 2));
    sync(NOW + 3);
    assertThat(store.keys().children()).isEmpty();
    assertThat(store.clock()).as("no SYNC follows, so it would go stale").isEmpty();
  }

  @Test
  void promotionVersionAndAttributesTakeAnIndexEach() {
    MemberRow voter = MemberRow.voter(new MemberId(-2), List.of("http://m1:2380"), "m1");
    change(voter.withRole(MemberRow.Role.LEARNER), MemberChange.Intent.SET);
    change(voter, MemberChange.Intent.PROMOTE);
    change(voter, MemberChange.Intent.PROMOTE);
    apply(new ProtoWriter().message(1300, new ProtoWriter().utf8(1, "3.5.0")));
    apply(
        new ProtoWriter()
            .message(
                1301, new ProtoWriter().varint(1, -2).message(2, new ProtoWriter().utf8(1, "m1"))));
    apply(put("/0/members/dead/attributes"));

    assertThat(store.index()).isEqualTo(4);
    assertThat(new StoreMembers(store).rows()).containsExactly(voter);
  }

  @Test
  void theUpdateOfADirectoryEndsWith35() {
    apply(put("/1/d").varint(5, 1));
    apply(put("/1/d").varint(8, 1).varint(9, NOW));
    assertThat(replay.isInDispute()).isFalse();
    apply(put("/0/version").utf8(4, "3.5.0"));
    apply(put("/1/d").varint(8, 1));

    assertThat(store.index()).isEqualTo(3);
    assertThat(store.firstExpiry()).isPresent();
    assertThat(replay.isInDispute()).isTrue();
  }

  @Test
  void aDeepTreeIsWrittenAndRead() throws IOException {
    apply(put("/1" + "/d".repeat(1500)).varint(9, NOW + 1));
    Bytes json = StoreWriter.write(store);

    assertThat(StoreWriter.write(StoreReader.read(json, "deep").store())).isEqualTo(json);
  }

  @Test
  void namesThatAreNoTextAreCountedThoughTheyMerge() throws IOException {
    apply(new ProtoWriter().utf8(2, "PUT").bytes(3, Bytes.fromHex("2f312ffe")));
    apply(new ProtoWriter().utf8(2, "PUT").bytes(3, Bytes.fromHex("2f312fff")));
    StoreReader.Saved saved = StoreReader.read(StoreWriter.write(store), "merged");

    assertThat(saved.garbledCount()).isEqualTo(2);
    assertThat(saved.nodeCount()).isEqualTo(store.root().walk().count());
    assertThat(saved.store().keys().children()).hasSize(1);
  }

  @Test
  void jsonThatIsCutAnywhereIsRefused() {
    apply(put("/1/a/b").varint(9, NOW));
    Bytes json = Bytes.ofUtf8(StoreWriter.write(store).toUtf8().replace("null,", ""));
    for (int length = 1; length < json.length(); length++) {
      Bytes cut = json.slice(0, length);
      assertThatThrownBy(() -> StoreReader.read(cut, "cut")).isInstanceOf(CorruptException.class);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"\0{\0\0", "\0\0{\0", "\0\0\0{"})
  void aBeginningThatLooksLikeAnotherEncodingIsRefused(String text) {
    assertThatThrownBy(() -> StoreReader.read(Bytes.ofUtf8(text), "other"))
        .isInstanceOf(CorruptException.class);
  }

  private static ProtoWriter put(String path) {
    return new ProtoWriter().utf8(2, "PUT").utf8(3, path);
  }

  private void sync(long nanos) {
    apply(new ProtoWriter().utf8(2, "SYNC").varint(15, nanos));
  }

  private void apply(ProtoWriter request) {
    replay.apply(new Entry(2, 1, EntryType.NORMAL, request.toBytes()));
  }

  private void change(MemberRow row, MemberChange.Intent intent) {
    ConfChange change =
        new ConfChange(
            1, ConfChangeType.ADD_NODE, row.id().value(), new MemberChange(row, intent).encode());
    replay.apply(new Entry(2, 1, EntryType.CONF_CHANGE, change.encode(Dialect.EXPLICIT_ZEROS)));
  }
}
