package io.fireweed.restore.history;

import io.fireweed.archive.rows.ClusterMetadata;
import io.fireweed.format.bbolt.Bucket;
import io.fireweed.format.bbolt.Cursor;
import io.fireweed.format.bbolt.LeafPage;
import io.fireweed.format.bbolt.MetaSlot;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.DiskFile;
import io.fireweed.format.disk.FileKind;
import io.fireweed.format.disk.LockMode;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.schema.KeyValue;
import io.fireweed.format.schema.KeyValueView;
import io.fireweed.format.schema.MetaRows;
import io.fireweed.format.schema.Revision;
import io.fireweed.format.schema.RevisionKey;
import io.fireweed.format.schema.SnapshotImage;
import io.fireweed.format.schema.hash.HashKv;
import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.Origin;
import io.fireweed.host.verify.Examination;
import io.fireweed.storage.mvcc.KeyRange;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedSet;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;

/// The history that one snapshot or db holds.
///
/// Readable are the revisions from the compaction, or 1, up to the newest, both included. While it
/// is open the file is locked as a reader of bbolt locks it.
public final class History implements AutoCloseable {
  /// What must be right before anything is answered.
  public enum Trust {
    /// The digest, if there is one, and every page and row.
    PROVEN,
    /// Nothing must be right. Damage is reported among the caveats.
    NONE
  }

  private record Findings(Optional<Examination.Contents> contents, List<String> caveats) {}

  private final DiskFile lock;
  private final SnapshotImage image;
  private final ReadTx tx;
  private final Findings findings;
  private final long compactRevision;
  private final long revision;

  private History(DiskFile lock, SnapshotImage image, ReadTx tx, Findings findings) {
    this.lock = lock;
    this.image = image;
    this.tx = tx;
    this.findings = findings;
    this.compactRevision = MetaRows.of(tx).compactMain();
    this.revision = HashKv.currentRevision(tx);
  }

  /// Opens a snapshot or a db.
  ///
  /// @throws NotFoundException if there is no such file
  /// @throws RefusedException if a running program holds the file
  /// @throws io.fireweed.format.fault.CorruptException if it is no sound db
  public static History open(Disk disk, Path file, Trust trust) throws IOException {
    return open(disk, file, Optional.empty(), trust);
  }

  /// Opens a file that this program has just written and read back, without reading it again.
  public static History open(Disk disk, Examination written, Trust trust) throws IOException {
    return open(disk, written.file(), Optional.of(written), trust);
  }

  private static History open(Disk disk, Path file, Optional<Examination> known, Trust trust)
      throws IOException {
    if (disk.kind(file) == FileKind.ABSENT) {
      throw new NotFoundException("open " + file + ": no such file or directory");
    }
    SnapshotImage image = SnapshotImage.open(disk, file);
    try {
      DiskFile lock = disk.openRead(file);
      try {
        lock.lock(LockMode.SHARED);
        Findings findings = examine(image, known, trust);
        return new History(lock, image, image.db().read(), findings);
      } catch (IOException | RuntimeException refused) {
        lock.close();
        throw refused;
      }
    } catch (IOException | RuntimeException refused) {
      image.close();
      throw refused;
    }
  }

  public Path file() {
    return tx.file();
  }

  /// {@return the revision the store stands at}
  public long revision() {
    return revision;
  }

  /// {@return the revision below which nothing can be read, if there was a compaction}
  public OptionalLong compactRevision() {
    return compactRevision < 0 ? OptionalLong.empty() : OptionalLong.of(compactRevision);
  }

  /// {@return its hashes, keys and size, as the examination found them; nothing if it is damaged}
  public Optional<Examination.Contents> contents() {
    return findings.contents();
  }

  /// {@return the ids of the members that it lists}
  public List<Long> memberIds() {
    return ClusterMetadata.of(tx).members().stream().map(member -> member.id().value()).toList();
  }

  /// {@return why what is shown may be wrong, or not the newest state of the file}
  public List<String> caveats() {
    return findings.caveats();
  }

  private static Findings examine(SnapshotImage image, Optional<Examination> known, Trust trust)
      throws IOException {
    List<String> caveats = new ArrayList<>();
    for (MetaSlot slot : image.db().metaSlots()) {
      if (slot instanceof MetaSlot.Invalid invalid) {
        caveats.add(
            image.db().path()
                + ": "
                + invalid.message()
                + "; what is shown may be one commit back");
      }
    }
    Optional<Examination.Contents> contents = Optional.empty();
    try {
      contents =
          Optional.of(known.isPresent() ? known.get().requireSound() : Examination.require(image));
    } catch (CorruptException damage) {
      switch (trust) {
        case PROVEN -> throw damage;
        case NONE ->
            caveats.add(
                "damaged, what is shown may be wrong or incomplete: " + damage.getMessage());
      }
    }
    return new Findings(contents, List.copyOf(caveats));
  }

  /// {@return `wanted`, which is readable}
  ///
  /// @throws RefusedException if it is compacted or still to come
  public long requireReadable(long wanted) {
    return requireReadable(file(), wanted, compactRevision, revision);
  }

  /// {@return `wanted`, which is readable in a file}
  ///
  /// @param compacted -1 if there never was a compaction
  /// @throws RefusedException if it is compacted or still to come
  public static long requireReadable(Path file, long wanted, long compacted, long newest) {
    long first = Math.max(compacted, 1);
    if (wanted < first) {
      throw new RefusedException(
          Code.POINT_UNAVAILABLE,
          "%s does not hold revision %s, only %s to %s%s"
              .formatted(
                  file,
                  wanted,
                  first,
                  newest,
                  compacted < 0 ? "" : "; earlier revisions were compacted away"),
          "an older snapshot may still hold it");
    }
    if (wanted > newest) {
      throw new RefusedException(
          Code.POINT_UNAVAILABLE,
          "%s does not hold revision %s: it ends at %s".formatted(file, wanted, newest),
          "a later snapshot, or the logs of the members (fireweed salvage), may hold it");
    }
    return wanted;
  }

  /// {@return all keys of a range as they stood at a revision, to be closed before this}
  public Moment at(long atRevision, KeyRange range) {
    return Moment.load(tx, requireReadable(atRevision), range);
  }

  /// {@return the key as it stood at a revision; nothing if it did not exist}
  ///
  /// Reads backwards from the revision to the last change of the key.
  public Optional<KeyValue> find(Bytes key, long atRevision) {
    requireReadable(atRevision);
    Optional<Bucket> bucket = tx.findBucket(EtcdBucket.KEY.bytes());
    if (bucket.isEmpty() || key.isEmpty()) {
      return Optional.empty();
    }
    Cursor rows = bucket.get().cursor();
    KeyValueView view = new KeyValueView();
    Origin where = new Origin(file() + ": bucket key", 0);
    for (boolean found = seekLast(rows, atRevision); found; found = rows.previous()) {
      RevisionKey row = RevisionKey.decode(rows.key(), where);
      MemorySegment value = rows.value();
      view.require(value, 0, value.byteSize(), rowOrigin(row.revision()));
      if (isKey(view, value, key)) {
        return row.isTombstone() ? Optional.empty() : Optional.of(view.toKeyValue());
      }
    }
    return Optional.empty();
  }

  private static boolean seekLast(Cursor rows, long atRevision) {
    if (atRevision == Long.MAX_VALUE) {
      return rows.last();
    }
    Bytes behind = RevisionKey.put(Revision.of(atRevision + 1)).encode();
    return rows.seek(behind.segment()) ? rows.previous() : rows.last();
  }

  /// Hands every event of a key up to a revision to `events`, oldest first.
  ///
  /// Events below the compaction are gone, so the first one may not be the first there was.
  public void log(Bytes key, long upTo, Consumer<KeyEvent> events) {
    requireReadable(upTo);
    KeyValueView view = new KeyValueView();
    tx.findBucket(EtcdBucket.KEY.bytes())
        .ifPresent(bucket -> bucket.forEachLeaf(page -> log(page, view, key, upTo, events)));
  }

  private void log(
      LeafPage page, KeyValueView view, Bytes key, long upTo, Consumer<KeyEvent> events) {
    for (int i = 0; i < page.count(); i++) {
      RevisionKey row =
          RevisionKey.decode(page.key(i), new Origin(file() + ": bucket key", page.keyOffset(i)));
      if (row.revision().main() > upTo) {
        return;
      }
      MemorySegment value = page.value(i);
      view.require(value, 0, value.byteSize(), rowOrigin(row.revision()));
      if (isKey(view, value, key)) {
        events.accept(
            row.isTombstone()
                ? new KeyEvent.Tombstone(row.revision(), key)
                : new KeyEvent.Put(row.revision(), view.toKeyValue()));
      }
    }
  }

  /// Hands every row after a revision to `rows`, oldest first, together with its revision.
  public void forEachRowAfter(long after, ObjLongConsumer<KeyValueView> rows) {
    Cursor cursor = tx.requireBucket(EtcdBucket.KEY.bytes()).cursor();
    KeyValueView view = new KeyValueView();
    Origin where = new Origin(file() + ": bucket key", 0);
    Bytes first = RevisionKey.put(Revision.of(after + 1)).encode();
    for (boolean found = cursor.seek(first.segment()); found; found = cursor.next()) {
      view.require(cursor.value(), 0, cursor.value().byteSize(), where);
      rows.accept(view, RevisionKey.mainAt(cursor.key(), 0));
    }
  }

  /// {@return the time to live of each lease, in seconds}
  public Map<Long, Long> leases() {
    return ClusterMetadata.of(tx).leases();
  }

  /// {@return up to `maxCount` keys that pass a test, among those with an event up to a revision}
  public List<Bytes> keys(Predicate<Bytes> test, long upTo, int maxCount) {
    SequencedSet<Bytes> keys = new LinkedHashSet<>();
    Optional<Bucket> bucket = tx.findBucket(EtcdBucket.KEY.bytes());
    if (bucket.isEmpty()) {
      return List.of();
    }
    Cursor rows = bucket.get().cursor();
    KeyValueView view = new KeyValueView();
    Origin where = new Origin(file() + ": bucket key", 0);
    for (boolean found = rows.first(); found && keys.size() < maxCount; found = rows.next()) {
      Revision at = RevisionKey.decode(rows.key(), where).revision();
      if (at.main() > upTo) {
        break;
      }
      view.require(rows.value(), 0, rows.value().byteSize(), where);
      Bytes key = Bytes.of(view.key());
      if (test.test(key)) {
        keys.add(key);
      }
    }
    return List.copyOf(keys);
  }

  private Origin rowOrigin(Revision at) {
    return new Origin(file() + ": row " + at, 0);
  }

  private static boolean isKey(KeyValueView view, MemorySegment value, Bytes key) {
    return view.keyLength() == key.length()
        && MemorySegment.mismatch(
                value,
                view.keyOffset(),
                view.keyOffset() + view.keyLength(),
                key.segment(),
                0,
                key.length())
            < 0;
  }

  @Override
  public void close() throws IOException {
    tx.close();
    image.close();
    lock.close();
  }
}
