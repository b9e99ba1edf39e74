package io.fireweed.testkit.played;

import io.fireweed.archive.rows.Row;
import io.fireweed.archive.rows.RowSource;
import io.fireweed.format.schema.KeyValue;
import io.fireweed.format.schema.Revision;
import io.fireweed.format.schema.RevisionKey;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The rows that an etcd would write, with the true time of each revision.
public final class PlayedCluster implements RowSource {
  private final NavigableMap<Long, List<Row>> rows = new TreeMap<>();
  private final Map<Long, Instant> times = new HashMap<>();
  private final NavigableMap<String, KeyValue> living = new TreeMap<>();
  private Instant now = Instant.parse("2026-12-01T00:00:00Z");
  private long revision = 1;
  private long compactRevision;

  /// {@return the rows of every revision, also of compacted ones}
  public NavigableMap<Long, List<Row>> rows() {
    return rows;
  }

  /// {@return when each revision was written}
  public Map<Long, Instant> times() {
    return times;
  }

  public NavigableMap<String, KeyValue> living() {
    return living;
  }

  public Instant now() {
    return now;
  }

  public long revision() {
    return revision;
  }

  public long compactRevision() {
    return compactRevision;
  }

  public PlayedCluster pass(Duration time) {
    now = now.plus(time);
    return this;
  }

  public long put(String key, String value) {
    return put(key, value, 0);
  }

  public long put(String key, String value, long lease) {
    KeyValue last = living.get(key);
    long next = revision + 1;
    KeyValue row =
        new KeyValue(
            bytes(key),
            last == null ? next : last.createRevision(),
            next,
            last == null ? 1 : last.version() + 1,
            Bytes.ofUtf8(value),
            lease);
    living.put(key, row);
    return commit(List.of(Row.of(RevisionKey.put(Revision.of(next)), row.encode().toArray())));
  }

  /// Puts an object of Kubernetes, whose uid is its key.
  public long object(String key, String... owners) {
    return put(key, value(key, "", owners));
  }

  /// Sets the deletion timestamp of an object.
  public long mark(String key, String... owners) {
    return put(key, value(key, ",\"deletionTimestamp\":\"2026-12-01T00:00:00Z\"", owners));
  }

  private static String value(String uid, String more, String... owners) {
    return "{\"apiVersion\":\"v1\",\"kind\":\"Thing\",\"metadata\":{\"uid\":\"%s\"%s,\"ownerReferences\":[%s]}}"
        .formatted(
            uid,
            more,
            Stream.of(owners).map("{\"uid\":\"%s\"}"::formatted).collect(Collectors.joining(",")));
  }

  public long delete(String... keys) {
    List<Row> all = new ArrayList<>();
    for (String key : keys) {
      Objects.requireNonNull(living.remove(key), key);
      all.add(
          Row.of(
              RevisionKey.tombstone(new Revision(revision + 1, all.size())),
              KeyValue.tombstone(bytes(key)).encode().toArray()));
    }
    return commit(all);
  }

  /// A character is a byte, so that keys need not be UTF-8.
  private static Bytes bytes(String key) {
    return Bytes.of(key.getBytes(StandardCharsets.ISO_8859_1));
  }

  private long commit(List<Row> written) {
    rows.put(++revision, written);
    times.put(revision, now);
    return revision;
  }

  public PlayedCluster compact() {
    compactRevision = revision;
    return this;
  }

  /// {@return the rows of its db}
  public List<Row> stored() {
    Map<Bytes, Row> kept = new HashMap<>();
    rows.headMap(compactRevision, true).values().stream()
        .flatMap(List::stream)
        .forEach(row -> kept.put(row.userKey(), row));
    return Stream.concat(
            kept.values().stream()
                .filter(row -> !row.isTombstone() || row.main() == compactRevision)
                .sorted(Comparator.comparingLong(Row::main).thenComparingLong(Row::sub)),
            rows.tailMap(compactRevision, false).values().stream().flatMap(List::stream))
        .toList();
  }

  @Override
  public void read(long some, Sink sink) throws IOException {
    for (Row row : rows.getOrDefault(some, List.of())) {
      sink.take(row);
    }
  }
}
