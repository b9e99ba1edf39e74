package io.fireweed.format.schema;

import io.fireweed.format.bbolt.Bucket;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.Origin;
import java.lang.foreign.MemorySegment;
import java.util.Comparator;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/// The rows of the `meta` bucket, each decoded strictly when it is asked for.
///
/// A db without the bucket reads as one whose bucket is empty. [MetaKey] has the table.
public final class MetaRows {
  private final String file;
  private final Optional<Bucket> bucket;
  private final Optional<Bucket> cluster;

  private MetaRows(String file, Optional<Bucket> bucket, Optional<Bucket> cluster) {
    this.file = file;
    this.bucket = bucket;
    this.cluster = cluster;
  }

  /// {@return the rows as `tx` sees them, usable while it is open}
  public static MetaRows of(ReadTx tx) {
    return new MetaRows(
        tx.file().toString(),
        tx.findBucket(EtcdBucket.META.bytes()),
        tx.findBucket(EtcdBucket.CLUSTER.bytes()));
  }

  /// {@return the index of the last raft entry this db reflects}
  public OptionalLong consistentIndex() {
    return number(MetaKey.CONSISTENT_INDEX);
  }

  /// {@return the row with a raft term, since 3.5; [#termOfIndex] says whether it can count}
  public OptionalLong term() {
    return number(MetaKey.TERM);
  }

  /// {@return the raft term of the entry at [#consistentIndex], if the db says so}
  ///
  /// Etcd 3.4 moves the index and leaves the term as a newer release wrote it, perhaps that of
  /// another log: it counts only where 3.4 cannot have run since.
  public OptionalLong termOfIndex() {
    boolean mayBeStale =
        clusterVersion()
            .filter(version -> version.compareTo(EtcdRelease.V3_5.version()) < 0)
            .isPresent();
    return mayBeStale ? OptionalLong.empty() : term();
  }

  /// {@return the version that the members have agreed on, if the db has a readable one}
  public Optional<EtcdVersion> clusterVersion() {
    return cluster
        .flatMap(rows -> rows.find(ClusterKey.CLUSTER_VERSION.bytes()))
        .flatMap(version -> EtcdVersion.find(Bytes.of(version).toUtf8()));
  }

  public Optional<ConfStateRow> confState() {
    return find(MetaKey.CONF_STATE, ConfStateRow::decode);
  }

  public Optional<Revision> scheduledCompact() {
    return find(MetaKey.SCHEDULED_COMPACT, MetaRows::decodeCompact);
  }

  public Optional<Revision> finishedCompact() {
    return find(MetaKey.FINISHED_COMPACT, MetaRows::decodeCompact);
  }

  public Optional<EtcdVersion> storageVersion() {
    return find(
        MetaKey.STORAGE_VERSION,
        (value, where) -> EtcdVersion.decode(value, "storage version", where));
  }

  /// {@return the main revision that readers count as compacted, -1 if there never was a
  /// compaction}
  public long compactMain() {
    long scheduled = scheduledCompact().map(Revision::main).orElse(-1L);
    long finished = finishedCompact().map(Revision::main).orElse(-1L);
    return Math.max(scheduled, finished);
  }

  /// {@return [#compactMain()], or -1 if `meta` cannot be read} For those who walk a whole db: the
  /// damage is told by the check of its rows.
  public static long compactMainIfReadable(ReadTx tx) {
    try {
      return of(tx).compactMain();
    } catch (CorruptException | NotFoundException unreadable) {
      return -1;
    }
  }

  /// {@return the schema this db follows: its storage version if it has a readable one, else 3.5 if
  /// it has a term; nothing for older ones}
  public Optional<EtcdVersion> schemaVersion() {
    Optional<EtcdVersion> stored =
        find(MetaKey.STORAGE_VERSION, (value, where) -> EtcdVersion.find(Bytes.of(value).toUtf8()))
            .flatMap(version -> version);
    return stored.isPresent() || term().orElse(0) == 0
        ? stored
        : Optional.of(EtcdRelease.V3_5.version());
  }

  /// {@return the release that wrote a db, if it is newer than all known ones} Nothing if the
  /// versions cannot be read: the check of the rows reports that.
  public static Optional<EtcdRelease> findNewerRelease(ReadTx tx) {
    try {
      MetaRows rows = of(tx);
      return Stream.of(
              rows.bucket.flatMap(meta -> meta.find(MetaKey.STORAGE_VERSION.bytes())),
              rows.cluster.flatMap(cluster -> cluster.find(ClusterKey.CLUSTER_VERSION.bytes())))
          .flatMap(Optional::stream)
          .map(row -> EtcdVersion.decode(row, "version", new Origin(rows.file, 0)))
          .flatMap(version -> EtcdRelease.of(version).stream())
          .filter(EtcdRelease::isNewerThanKnown)
          .max(Comparator.naturalOrder());
    } catch (CorruptException | NotFoundException unreadable) {
      return Optional.empty();
    }
  }

  /// {@return eight bytes, big endian, as the value of an index or term row}
  public static Bytes encodeNumber(long value) {
    return Bytes.ofLong(value);
  }

  public static long decodeNumber(MemorySegment value, Origin where) {
    if (value.byteSize() != Long.BYTES) {
      throw Refusal.of(where, "length of the number", "8 bytes", value.byteSize() + " bytes");
    }
    return Bytes.of(value).longAt(0);
  }

  /// {@return 17 bytes, the value of `scheduledCompactRev` and `finishedCompactRev`}
  public static Bytes encodeCompact(long main) {
    return RevisionKey.put(Revision.of(main)).encode();
  }

  public static Revision decodeCompact(MemorySegment value, Origin where) {
    RevisionKey key = RevisionKey.decode(value, where);
    if (key.isTombstone() || key.revision().sub() != 0) {
      throw Refusal.of(where, "compact revision", "17 bytes with sub 0", Bytes.of(value).toHex());
    }
    return key.revision();
  }

  private OptionalLong number(MetaKey key) {
    Optional<Long> value = find(key, MetaRows::decodeNumber);
    return value.isPresent() ? OptionalLong.of(value.get()) : OptionalLong.empty();
  }

  private <T> Optional<T> find(MetaKey key, BiFunction<MemorySegment, Origin, T> decode) {
    Origin where = new Origin(file + ": bucket meta: " + key.label(), 0);
    return bucket.flatMap(rows -> rows.find(key.bytes())).map(v -> decode.apply(v, where));
  }
}
