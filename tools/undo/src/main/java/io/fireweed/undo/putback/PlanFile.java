package io.fireweed.undo.putback;

import io.fireweed.format.checksum.Sha256Trailer;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.DiskFile;
import io.fireweed.format.disk.FileKind;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.UnsupportedException;
import io.fireweed.format.text.Printable;
import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.Origin;
import io.fireweed.format.wire.ProtoReader;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Iterator;
import java.util.Optional;

/// A file of wishes: a plan, or what takes one back. `docs/internals/formats.md` has the layout.
///
/// It is mapped, so that it can be read from either end without a copy on the heap.
final class PlanFile implements AutoCloseable {
  static final String TITLE = "fireweed put-back plan ";
  private static final int MAGIC_BYTES = TITLE.length() + 2;
  private static final int DIGEST_BYTES = 32;
  private static final ValueLayout.OfInt LENGTH =
      ValueLayout.JAVA_INT_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);
  static final String HINT = "nothing was written; save a new plan with --output";

  /// In which order the wishes are to be fulfilled.
  enum Order {
    FORWARDS,
    BACKWARDS;

    /// {@return the first line of a new file} Only undo files have the field that format 2 added.
    Bytes magic() {
      return Bytes.ofUtf8(TITLE + (this == FORWARDS ? "1\n" : "2\n"));
    }
  }

  /// @param seenRevision where the cluster was when the preview began
  record Head(long clusterId, long seenRevision, Optional<Landmarks> landmarks, Order order) {}

  private final Arena arena;
  private final MemorySegment records;
  private final Origin where;
  private final long firstWish;
  private final Head head;

  private PlanFile(Arena arena, MemorySegment records, Origin where) {
    this.arena = arena;
    this.records = records;
    this.where = where;
    MemorySegment first = recordAt(0);
    this.firstWish = first.byteSize() + 2 * Integer.BYTES;
    this.head = PlanRecords.head(new ProtoReader(first, where));
  }

  /// @throws CorruptException if it is no plan, or was changed
  static PlanFile open(Disk disk, Path path) throws IOException {
    return open(disk, path, path);
  }

  /// @param name what messages call the file
  @SuppressWarnings("MustBeClosedChecker") // The result closes the arena.
  static PlanFile open(Disk disk, Path path, Path name) throws IOException {
    if (disk.kind(path) != FileKind.REGULAR) {
      throw new NotFoundException(
          path
              + ": cannot read the plan: "
              + (disk.exists(path) ? "not a regular file" : "no such file"),
          HINT);
    }
    Arena arena = Arena.ofConfined();
    try (DiskFile file = disk.openRead(path)) {
      return new PlanFile(
          arena,
          requireWhole(file.map(0, file.size(), arena), name),
          new Origin(name.toString(), MAGIC_BYTES));
    } catch (IOException | RuntimeException refused) {
      arena.close();
      throw refused;
    }
  }

  private static MemorySegment requireWhole(MemorySegment all, Path path) {
    Bytes begin = Bytes.of(all.asSlice(0, Math.min(all.byteSize(), MAGIC_BYTES)));
    if (!begin.toUtf8().matches(TITLE + "[12]\n")) {
      if (begin.toUtf8().matches(TITLE + "[3-9]\n")) {
        throw new UnsupportedException(
            path + ": a later release of Fireweed wrote this plan", "run it with that release");
      }
      throw new CorruptException(
          path
              + ": not a put-back plan: its first line begins with \""
              + Printable.text(begin)
              + "\"",
          HINT);
    }
    long end = all.byteSize() - DIGEST_BYTES;
    MessageDigest sha256 = Sha256Trailer.digest();
    for (long at = 0; at < end; at += 1 << 20) {
      sha256.update(all.asSlice(at, Math.min(1 << 20, end - at)).asByteBuffer());
    }
    if (end < MAGIC_BYTES || !Bytes.of(sha256.digest()).equals(Bytes.of(all.asSlice(end)))) {
      throw new CorruptException(
          path + ": the plan was cut short, edited or damaged: its SHA-256 does not match", HINT);
    }
    return all.asSlice(MAGIC_BYTES, end - MAGIC_BYTES);
  }

  Head head() {
    return head;
  }

  Iterable<Wish> wishes(Order order) {
    return () ->
        new Iterator<>() {
          private long from = firstWish;
          private long to = records.byteSize();

          @Override
          public boolean hasNext() {
            return from < to;
          }

          @Override
          public Wish next() {
            long at =
                order == Order.FORWARDS
                    ? from
                    : to - lengthAt(to - Integer.BYTES) - 2 * Integer.BYTES;
            MemorySegment record = recordAt(at);
            if (order == Order.FORWARDS) {
              from += record.byteSize() + 2 * Integer.BYTES;
            } else {
              to = at;
            }
            return PlanRecords.wish(new ProtoReader(record, where.plus(at)));
          }
        };
  }

  private MemorySegment recordAt(long offset) {
    long length = lengthAt(offset);
    if (lengthAt(offset + Integer.BYTES + length) != length) {
      throw new CorruptException(
          where.at(offset) + ": the plan is damaged: the lengths before and after a record differ",
          HINT);
    }
    return records.asSlice(offset + Integer.BYTES, length);
  }

  private long lengthAt(long offset) {
    if (offset < 0 || offset > records.byteSize() - Integer.BYTES) {
      throw new CorruptException(
          where.at(offset) + ": the plan is damaged: a record reaches beyond the file", HINT);
    }
    return Integer.toUnsignedLong(records.get(LENGTH, offset));
  }

  @Override
  public void close() {
    arena.close();
  }
}
