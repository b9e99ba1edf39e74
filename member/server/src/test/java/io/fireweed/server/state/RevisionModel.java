package io.fireweed.server.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.api.rpc.RangeRequest;
import io.fireweed.api.rpc.RequestOp;
import io.fireweed.api.rpc.TxnRequest;
import io.fireweed.format.schema.KeyValueView;
import io.fireweed.format.wire.Bytes;
import io.fireweed.storage.apply.Answered;
import io.fireweed.storage.apply.KvAnswer;
import io.fireweed.storage.mvcc.KeyRange;
import io.fireweed.storage.mvcc.RangeQuery;
import io.fireweed.storage.mvcc.RangeRows;
import io.fireweed.storage.watch.Change;
import io.fireweed.storage.watch.ChangeListener;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;

/// The keys as they stood at every revision, told by a state that applies, and reads of a state
/// compared with it. For any number of threads that read.
final class RevisionModel implements ChangeListener {
  private final ConcurrentSkipListMap<Long, Map<Bytes, Bytes>> keys =
      new ConcurrentSkipListMap<>(Map.of(1L, Map.of()));
  private final ConcurrentSkipListMap<Long, List<Change>> history = new ConcurrentSkipListMap<>();

  @Override
  public void changed(long revision, List<Change> changes) {
    Map<Bytes, Bytes> now = new TreeMap<>(keys.lastEntry().getValue());
    for (Change change : changes) {
      switch (change.kind()) {
        case PUT -> now.put(change.key(), change.row());
        case TOMBSTONE -> now.remove(change.key());
      }
    }
    keys.put(revision, now);
    history.put(revision, changes);
  }

  @Override
  public void compacted(long revision) {}

  @Override
  public void installed(long revision, long compactRevision) {}

  /// {@return what that revision changed}
  List<Change> changes(long revision) {
    return Objects.requireNonNull(history.get(revision));
  }

  void range(LiveState state, Random random) {
    long now = state.revision();
    long revision = random.nextInt(3) == 0 ? 0 : Math.max(1, now - random.nextInt(30));
    int first = random.nextInt(40);
    Bytes from = Bytes.of(RandomRequests.key(first).toByteArray());
    Bytes to = Bytes.of(RandomRequests.key(first + random.nextInt(40)).toByteArray());
    RangeRows found;
    try {
      found = state.range(RangeQuery.of(KeyRange.of(from, to), revision));
    } catch (RefusedCall compacted) {
      assertThat(revision).isLessThan(state.compactRevision());
      return;
    }
    Map<Bytes, Bytes> then = keys.get(revision == 0 ? found.revision() : revision);
    List<Bytes> expected =
        from.compareTo(to) < 0
            ? List.copyOf(new TreeMap<>(then).subMap(from, to).values())
            : List.of();
    assertThat(found.rows()).as("at %d of %d", revision, now).isEqualTo(expected);
    assertThat(found.revision()).isGreaterThanOrEqualTo(now);
  }

  /// Several ranges, short and long, that overlap: all are of one revision.
  void txn(LiveState state, Random random) {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    List<Integer> bounds = new ArrayList<>();
    for (int i = 0; i <= random.nextInt(4); i++) {
      int first = random.nextInt(40);
      int end = first + 1 + random.nextInt(40);
      bounds.add(first);
      bounds.add(end);
      txn.addSuccess(
          RequestOp.newBuilder()
              .setRequestRange(
                  RangeRequest.newBuilder()
                      .setKey(RandomRequests.key(first))
                      .setRangeEnd(RandomRequests.key(end))));
    }
    Answered answered;
    try (AnswerRoom.Share share = state.answerRoom().share()) {
      answered = state.read(txn.build(), Permit.GIVEN, share);
    }
    Map<Bytes, Bytes> then = keys.get(answered.revision());
    KvAnswer.Txn told = (KvAnswer.Txn) answered.answer().orElseThrow();
    for (int i = 0; i < told.answers().size(); i++) {
      RangeRows found = ((KvAnswer.Range) told.answers().get(i)).found();
      Bytes from = Bytes.of(RandomRequests.key(bounds.get(2 * i)).toByteArray());
      Bytes to = Bytes.of(RandomRequests.key(bounds.get(2 * i + 1)).toByteArray());
      List<Bytes> expected =
          from.compareTo(to) < 0
              ? List.copyOf(new TreeMap<>(then).subMap(from, to).values())
              : List.of();
      assertThat(found.rows()).isEqualTo(expected);
      assertThat(found.revision()).isEqualTo(answered.revision());
    }
  }

  void history(LiveState state, Random random) {
    long to = state.revision();
    long from = Math.max(2, to - random.nextInt(100));
    List<Long> seen = new ArrayList<>();
    KeyValueView view = new KeyValueView();
    Map<Bytes, Bytes> last = new TreeMap<>();
    state.scan(
        from,
        to,
        (kind, main, row) -> {
          seen.add(main);
          assertThat(view.parse(row, 0, row.byteSize())).isTrue();
          last.put(Bytes.of(view.key()), kind == Change.Kind.PUT ? Bytes.of(row) : Bytes.EMPTY);
          return true;
        });
    assertThat(seen).isSorted();
    if (state.compactRevision() < from) {
      assertThat(seen.stream().distinct().count()).isEqualTo(to - from + 1);
      last.forEach(
          (key, row) -> assertThat(keys.get(to).getOrDefault(key, Bytes.EMPTY)).isEqualTo(row));
      last.keySet().stream().findAny().ifPresent(key -> rowAt(state, key, to));
    }
  }

  private void rowAt(LiveState state, Bytes key, long revision) {
    Optional<Bytes> row = state.rowAt(key, revision);
    if (state.compactRevision() <= revision) {
      assertThat(row).isEqualTo(Optional.ofNullable(keys.get(revision).get(key)));
    }
  }
}
