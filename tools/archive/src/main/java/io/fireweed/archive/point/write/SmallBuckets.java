package io.fireweed.archive.point.write;

import io.fireweed.archive.point.choose.PointRequest;
import io.fireweed.archive.point.replay.ReplayedMetadata;
import io.fireweed.archive.rows.BucketContent;
import io.fireweed.archive.rows.RowLedger;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.schema.LeaseRow;
import io.fireweed.format.schema.MetaKey;
import io.fireweed.format.schema.MetaRows;
import io.fireweed.format.wire.Bytes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// The buckets of a point, without the rows of `key`.
///
/// | bucket | from |
/// |---|---|
/// | `lease`, `alarm`, `members` | the cluster metadata |
/// | `meta` | the base, with the new compact revision |
/// | the others | the base |
public final class SmallBuckets {
  /// The TTL of a lease that was never saved, if the backups have no other lease to go by.
  private static final long FALLBACK_LEASE_SECONDS = 60;

  private final ReplayedMetadata metadata;
  private final long revision;
  private final long compactRevision;
  private final Map<Long, Long> savedLeases;

  /// The leases that keys use at the point, and that the last backup before it did not have.
  private final Map<Long, Long> laterLeases = new HashMap<>();

  private final Optional<Set<Long>> onlyLeases;
  private final SortedMap<Long, Long> guessedLeases = new TreeMap<>();

  SmallBuckets(
      ReplayedMetadata metadata, RowLedger ledger, long revision, PointRequest.Shape shape) {
    this(metadata, ledger, revision, shape, Optional.empty());
  }

  /// {@return the buckets of a db with some of a ledger's rows, and only their leases}
  ///
  /// The db counts as compacted at its revision, so no reader misses the other rows.
  static SmallBuckets ofExcerpt(
      ReplayedMetadata metadata, RowLedger all, RowLedger kept, long revision) {
    return new SmallBuckets(
        metadata, all, revision, PointRequest.Shape.COMPACTED, Optional.of(kept.leases(revision)));
  }

  private SmallBuckets(
      ReplayedMetadata metadata,
      RowLedger ledger,
      long revision,
      PointRequest.Shape shape,
      Optional<Set<Long>> onlyLeases) {
    this.onlyLeases = onlyLeases;
    this.metadata = metadata;
    this.revision = revision;
    this.compactRevision =
        switch (shape) {
          case WITH_HISTORY -> 0;
          case AS_IT_WAS -> Math.min(revision, metadata.compactRevision());
          case COMPACTED -> compactedAt(revision);
        };
    this.savedLeases = metadata.metadata().leases();
    Map<Long, Long> known = metadata.knownLeases();
    long shortest = known.values().stream().min(Long::compare).orElse(FALLBACK_LEASE_SECONDS);
    Map<Long, Long> ended = metadata.endedLeases();
    for (long id : ledger.leases(revision)) {
      if (!savedLeases.containsKey(id)) {
        laterLeases.put(id, known.getOrDefault(id, ended.getOrDefault(id, shortest)));
      }
      if (!known.containsKey(id) && !ended.containsKey(id)) {
        guessedLeases.put(id, shortest);
      }
    }
  }

  /// {@return the compact revision of a point that holds only the keys that live}
  public static long compactedAt(long revision) {
    return revision > 1 ? revision : 0;
  }

  long compactRevision() {
    return compactRevision;
  }

  /// {@return the TTL in seconds that was given to each lease which has keys but was never saved}
  SortedMap<Long, Long> guessedLeases() {
    return guessedLeases;
  }

  /// {@return the names of all buckets in order, including `key`}
  Set<Bytes> names() {
    return metadata.base().buckets().keySet();
  }

  BucketContent content(Bytes name) {
    BucketContent base = Objects.requireNonNull(metadata.base().buckets().get(name));
    SortedMap<Bytes, Bytes> rows = new TreeMap<>(base.rows());
    switch (EtcdBucket.find(name).orElse(null)) {
      // The remaining TTL is dropped: a new leader also gives each lease its full time.
      case LEASE -> addLeases(rows);
      case ALARM ->
          metadata.metadata().alarms().forEach(alarm -> rows.put(alarm.key(), alarm.value()));
      case MEMBERS ->
          metadata.metadata().members().forEach(member -> rows.put(member.key(), member.value()));
      case META -> completeMeta(rows);
      case null, default -> {}
    }
    return new BucketContent(base.sequence(), rows, base.nested());
  }

  private void addLeases(SortedMap<Bytes, Bytes> rows) {
    for (Map<Long, Long> leases : List.of(savedLeases, laterLeases)) {
      for (long id : onlyLeases.orElseGet(leases::keySet)) {
        Long seconds = leases.get(id);
        if (seconds != null) {
          rows.put(Bytes.ofLong(id), new LeaseRow(id, seconds, 0).value());
        }
      }
    }
  }

  private void completeMeta(SortedMap<Bytes, Bytes> rows) {
    if (compactRevision > metadata.base().metadata().compactRevision()) {
      rows.put(MetaKey.SCHEDULED_COMPACT.bytes(), MetaRows.encodeCompact(compactRevision));
      rows.put(MetaKey.FINISHED_COMPACT.bytes(), MetaRows.encodeCompact(compactRevision));
    }
    if (revision > 1) {
      // A cluster that was never written to has no consistent index yet. A restore sets its own.
      rows.putIfAbsent(MetaKey.CONSISTENT_INDEX.bytes(), MetaRows.encodeNumber(1));
    }
  }
}
