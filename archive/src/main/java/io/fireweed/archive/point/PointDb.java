package io.fireweed.archive.point;

import io.fireweed.archive.rows.RowLedger;
import io.fireweed.format.bbolt.BulkOptions;
import io.fireweed.format.bbolt.BulkWriter;
import io.fireweed.format.bbolt.Cursor;
import io.fireweed.format.bbolt.Meta;
import io.fireweed.format.checksum.Sha256Trailer;
import io.fireweed.format.disk.DiskFile;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.schema.LeaseRow;
import io.fireweed.format.schema.MetaKey;
import io.fireweed.format.schema.MetaRows;
import io.fireweed.format.schema.RevisionKey;
import io.fireweed.format.schema.SnapshotImage;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.Waiting;
import io.fireweed.host.verify.Examination;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// Writes the snapshot of a replayed route, front to back.
///
/// | bucket | from |
/// |---|---|
/// | `key` | base and segments up to the revision, as far as the ledger has their rows |
/// | `lease`, `alarm`, `members` | the surroundings |
/// | `meta` | the base, with the new compact revision |
/// | the others | the base |
final class PointDb {
  /// For a lease that was never captured, if no lease at all was.
  private static final long FALLBACK_LEASE_SECONDS = 60;

  private final Replay replay;
  private final long revision;
  private final long compactRevision;
  private final SortedMap<Long, Long> leases;
  private final SortedMap<Long, Long> guessedLeases = new TreeMap<>();
  private int writtenCount;

  PointDb(Replay replay, PointRequest.Shape shape) {
    this.replay = replay;
    this.revision = replay.revision();
    this.compactRevision =
        switch (shape) {
          case WITH_HISTORY -> 0;
          case AS_IT_WAS -> Math.min(revision, replay.surroundings().compactRevision());
          case COMPACTED -> revision > 1 ? revision : 0;
        };
    this.leases = new TreeMap<>(replay.surroundings().leases());
    Map<Long, Long> known = replay.knownLeases();
    long shortest = known.values().stream().min(Long::compare).orElse(FALLBACK_LEASE_SECONDS);
    for (long id : replay.ledger().leases(revision)) {
      leases.putIfAbsent(id, known.getOrDefault(id, shortest));
      if (!known.containsKey(id)) {
        guessedLeases.put(id, shortest);
      }
    }
  }

  /// {@return the seconds given to each lease that keys hang on, and that was never captured}
  SortedMap<Long, Long> guessedLeases() {
    return guessedLeases;
  }

  /// Writes the file, and reads it back. {@return what is in it}
  Examination write(Scratch scratch, Path target) throws IOException {
    RowLedger ledger = replay.ledger();
    ledger.compact(compactRevision);
    // Pages are nine tenths full at best, and half empty at worst.
    scratch.requireRoom(ledger.sizeBytes(revision) * 3 / 2 + 32L * ledger.rowCount(), "the db");
    try (DiskFile file = scratch.disk().create(target);
        ExecutorService other = Executors.newSingleThreadExecutor()) {
      BulkWriter writer = new BulkWriter(file, BulkOptions.ETCD);
      for (Bytes name : replay.base().bucketNames()) {
        writer.startBucket(name);
        writeBucket(name, writer);
      }
      Meta meta = writer.finish();
      try (SnapshotImage image = SnapshotImage.open(scratch.disk(), target)) {
        Future<Bytes> digest = other.submit(() -> Sha256Trailer.of(image.db().image()));
        try {
          return Examination.of(image);
        } finally {
          file.write(Waiting.on(digest).buffer(), meta.sizeBytes());
        }
      }
    }
  }

  private void writeBucket(Bytes name, BulkWriter writer) throws IOException {
    Cursor old = replay.base().requireBucket(name).cursor();
    SortedMap<Bytes, Bytes> rows = new TreeMap<>();
    switch (EtcdBucket.find(name).orElse(null)) {
      case KEY -> writeKeys(old, writer);
      // Without what remained of them: a new leader gives each its full time too.
      case LEASE ->
          leases.forEach(
              (id, seconds) -> rows.put(Bytes.ofLong(id), new LeaseRow(id, seconds, 0).value()));
      case ALARM ->
          replay.surroundings().alarms().forEach(alarm -> rows.put(alarm.key(), alarm.value()));
      case MEMBERS ->
          replay.surroundings().members().forEach(member -> rows.put(member.key(), member.value()));
      case null, default -> {
        while (old.next()) {
          rows.put(Bytes.of(old.key()), Bytes.of(old.value()));
        }
      }
    }
    if (name.equals(EtcdBucket.META.bytes())
        && compactRevision > Math.max(0, MetaRows.of(replay.base()).compactMain())) {
      rows.put(MetaKey.SCHEDULED_COMPACT.bytes(), MetaRows.encodeCompact(compactRevision));
      rows.put(MetaKey.FINISHED_COMPACT.bytes(), MetaRows.encodeCompact(compactRevision));
    }
    if (name.equals(EtcdBucket.META.bytes()) && revision > 1) {
      // The base of a cluster that was never written to has none yet. A restore sets its own.
      rows.putIfAbsent(MetaKey.CONSISTENT_INDEX.bytes(), MetaRows.encodeNumber(1));
    }
    for (Map.Entry<Bytes, Bytes> row : rows.entrySet()) {
      writer.add(row.getKey().segment(), row.getValue().segment());
    }
  }

  private void writeKeys(Cursor old, BulkWriter writer) throws IOException {
    while (old.next()) {
      MemorySegment key = old.key();
      if (takes(RevisionKey.mainAt(key, 0), RevisionKey.subAt(key, 0))) {
        writer.add(old.leaf(), old.leafIndex());
      }
    }
    replay.readSegmentsAgain(
        row -> {
          if (takes(row.main(), row.sub())) {
            writer.add(row.key(), row.value());
          }
        });
  }

  /// Rows come in the ledger's order, with those between that a compaction took from it.
  private boolean takes(long main, long sub) {
    boolean isNext = main <= revision && replay.ledger().holdsAt(writtenCount, main, sub);
    writtenCount += isNext ? 1 : 0;
    return isNext;
  }
}
