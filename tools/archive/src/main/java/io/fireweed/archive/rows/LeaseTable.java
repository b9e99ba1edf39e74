package io.fireweed.archive.rows;

import io.fireweed.format.schema.LeaseRow;
import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.ProtoReader;
import io.fireweed.format.wire.ProtoWriter;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongUnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// The granted seconds of leases by id, in the order of the ids. Immutable.
///
/// A cluster can have millions, and each backup run compares and encodes them. Two sorted arrays
/// make that a few passes over memory.
///
/// A table can also describe changes: a lease with [#ENDED] seconds is then one that has ended.
public final class LeaseTable extends AbstractMap<Long, Long> {
  public static final LeaseTable EMPTY = new LeaseTable(new long[0], new long[0]);

  /// No lease is granted for so short a time.
  public static final long ENDED = 0;

  /// The field of the cluster metadata that holds a lease.
  private static final int FIELD = 1;

  private final long[] ids;
  private final long[] seconds;
  private volatile @Nullable Bytes encoded;

  private LeaseTable(long[] ids, long[] seconds) {
    this.ids = ids;
    this.seconds = seconds;
  }

  public static LeaseTable of(Map<Long, Long> leases) {
    return leases instanceof LeaseTable table
        ? table
        : of(
            leases.keySet().stream().mapToLong(Long::longValue),
            id -> leases.getOrDefault(id, ENDED));
  }

  /// @param ids none of them twice
  public static LeaseTable of(LongStream ids, LongUnaryOperator seconds) {
    long[] sorted = ids.sorted().toArray();
    return new LeaseTable(sorted, Arrays.stream(sorted).map(seconds).toArray());
  }

  /// {@return the leases in encoded cluster metadata} Of several with one id, the last counts.
  public static LeaseTable decode(Bytes metadata, String name) {
    LongStream.Builder ids = LongStream.builder();
    LongStream.Builder seconds = LongStream.builder();
    for (ProtoReader reader = new ProtoReader(metadata, name); reader.next(); ) {
      if (reader.field() != FIELD) {
        reader.skip();
        continue;
      }
      long id = 0;
      long granted = ENDED;
      for (ProtoReader lease = reader.message(); lease.next(); ) {
        switch (lease.field()) {
          case 1 -> id = lease.varint();
          case 2 -> granted = lease.varint();
          default -> lease.skip();
        }
      }
      ids.add(id);
      seconds.add(granted);
    }
    return inOrder(ids.build().toArray(), seconds.build().toArray());
  }

  private static LeaseTable inOrder(long[] ids, long[] seconds) {
    if (IntStream.range(1, ids.length).allMatch(i -> ids[i - 1] < ids[i])) {
      return new LeaseTable(ids, seconds);
    }
    Map<Long, Long> leases = new TreeMap<>();
    IntStream.range(0, ids.length).forEach(i -> leases.put(ids[i], seconds[i]));
    return of(leases);
  }

  /// {@return the leases as fields of the cluster metadata}
  public Bytes encode() {
    Bytes bytes = encoded;
    if (bytes == null) {
      ProtoWriter out = new ProtoWriter();
      for (int i = 0; i < ids.length; i++) {
        out.bytes(FIELD, new LeaseRow(ids[i], seconds[i], 0).value());
      }
      bytes = out.toBytes();
      encoded = bytes;
    }
    return bytes;
  }

  /// {@return the ids in order}
  public LongStream ids() {
    return Arrays.stream(ids);
  }

  /// {@return the granted seconds of a lease; [#ENDED] if this table lacks it}
  public long secondsOf(long id) {
    int index = Arrays.binarySearch(ids, id);
    return index < 0 ? ENDED : seconds[index];
  }

  /// {@return the leases after some changes, without any that have ended}
  public LeaseTable with(Map<Long, Long> changes) {
    LeaseTable changed = of(changes);
    if (changed.ids().allMatch(id -> changed.secondsOf(id) == secondsOf(id))
        && Arrays.stream(seconds).noneMatch(granted -> granted == ENDED)) {
      // This table may have been encoded already.
      return this;
    }
    LongStream.Builder keptIds = LongStream.builder();
    LongStream.Builder keptSeconds = LongStream.builder();
    pairWith(
        changed,
        (id, own, other, isChanged) -> {
          long granted = isChanged ? other : own;
          if (granted != ENDED) {
            keptIds.add(id);
            keptSeconds.add(granted);
          }
        });
    return new LeaseTable(keptIds.build().toArray(), keptSeconds.build().toArray());
  }

  /// {@return the ids of the leases that only one table has, or that the two have with different
  /// times}
  public LongStream differences(LeaseTable other) {
    LongStream.Builder differing = LongStream.builder();
    pairWith(
        other,
        (id, own, others, _) -> {
          if (own != others) {
            differing.add(id);
          }
        });
    return differing.build();
  }

  private interface Pairs {
    void take(long id, long ownSeconds, long otherSeconds, boolean isInOther);
  }

  /// Hands over each id of either table in order, with [#ENDED] for a table that lacks it.
  private void pairWith(LeaseTable other, Pairs pairs) {
    for (int i = 0, k = 0; i < ids.length || k < other.ids.length; ) {
      boolean isOwn = i < ids.length && (k == other.ids.length || ids[i] <= other.ids[k]);
      long id = isOwn ? ids[i] : other.ids[k];
      boolean isInOther = k < other.ids.length && other.ids[k] == id;
      pairs.take(id, isOwn ? seconds[i] : ENDED, isInOther ? other.seconds[k] : ENDED, isInOther);
      i += isOwn ? 1 : 0;
      k += isInOther ? 1 : 0;
    }
  }

  @Override
  public int size() {
    return ids.length;
  }

  @Override
  public boolean containsKey(Object id) {
    return get(id) != null;
  }

  @Override
  public @Nullable Long get(Object id) {
    int index = id instanceof Long number ? Arrays.binarySearch(ids, number) : -1;
    return index < 0 ? null : seconds[index];
  }

  @Override
  public Set<Entry<Long, Long>> entrySet() {
    return new AbstractSet<>() {
      @Override
      public int size() {
        return ids.length;
      }

      @Override
      public Iterator<Entry<Long, Long>> iterator() {
        return IntStream.range(0, ids.length)
            .mapToObj(i -> Map.entry(ids[i], seconds[i]))
            .iterator();
      }
    };
  }
}
