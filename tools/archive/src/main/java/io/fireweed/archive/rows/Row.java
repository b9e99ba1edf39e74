package io.fireweed.archive.rows;

import io.fireweed.api.rpc.mvcc.Event;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.UnsupportedException;
import io.fireweed.format.schema.KeyValue;
import io.fireweed.format.schema.KeyValueView;
import io.fireweed.format.schema.Revision;
import io.fireweed.format.schema.RevisionKey;
import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.Origin;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.zip.CRC32C;

/// One row of etcd's `key` bucket, in the form in which a segment holds it.
///
/// | offset | size | field | unit | meaning |
/// |---|---|---|---|---|
/// | 0 | 1 | k | bytes | 17 for a put, 18 for a tombstone |
/// | 1 | k | key | | a [RevisionKey] |
/// | 1 + k | 4 | v | bytes | big endian |
/// | 5 + k | v | value | | an encoded `KeyValue` |
///
/// Source: `docs/internals/repository.md`, format 1.
public final class Row {
  /// Ten times what etcd advises as the largest request.
  private static final int MAX_VALUE_BYTES = 100 << 20;

  private final byte[] frame;
  private final long main;
  private final long sub;

  private Row(byte[] frame) {
    this.frame = frame;
    ByteBuffer view = ByteBuffer.wrap(frame);
    this.main = view.getLong(1);
    this.sub = view.getLong(2 + Long.BYTES);
  }

  public static Row of(RevisionKey key, byte[] value) {
    return of(key.encode().toArray(), value);
  }

  /// {@return the row of which a watch has told}
  public static Row of(Event event, Revision revision) {
    return event.getType() == Event.EventType.DELETE
        ? of(
            RevisionKey.tombstone(revision),
            event.getKv().newBuilderForType().setKey(event.getKv().getKey()).build().toByteArray())
        : of(RevisionKey.put(revision), event.getKv().toByteArray());
  }

  static Row of(byte[] key, byte[] value) {
    return new Row(
        ByteBuffer.allocate(1 + key.length + Integer.BYTES + requireFit(value.length))
            .put((byte) key.length)
            .put(key)
            .putInt(value.length)
            .put(value)
            .array());
  }

  /// {@return the length of a value, which a segment can hold}
  static int requireFit(long valueBytes) {
    if (valueBytes > MAX_VALUE_BYTES) {
      throw new UnsupportedException(
          "a key and its value take %s bytes, but an incremental backup allows at most %s"
              .formatted(valueBytes, MAX_VALUE_BYTES),
          Advice.of("back this cluster up with: ").run("fireweed save FILE"));
    }
    return (int) valueBytes;
  }

  /// {@return the next row of a stream}
  ///
  /// @param leftBytes of rows, by the label
  static Row read(DataInputStream in, long leftBytes, String where) throws IOException {
    int keyBytes = in.readUnsignedByte();
    byte[] start = new byte[1 + keyBytes + Integer.BYTES];
    start[0] = (byte) keyBytes;
    in.readFully(start, 1, start.length - 1);
    int valueBytes = ByteBuffer.wrap(start).getInt(1 + keyBytes);
    if (!RevisionKey.isWellFormed(MemorySegment.ofArray(start), 1, keyBytes)
        || valueBytes < 0
        || valueBytes > Math.min(MAX_VALUE_BYTES, leftBytes - start.length)) {
      throw new CorruptException(
          where + ": the data is damaged " + leftBytes + " bytes before its end");
    }
    byte[] frame = Arrays.copyOf(start, start.length + valueBytes);
    in.readFully(frame, start.length, valueBytes);
    return new Row(frame);
  }

  public long main() {
    return main;
  }

  public long sub() {
    return sub;
  }

  public boolean isTombstone() {
    return frame[0] == RevisionKey.TOMBSTONE_LENGTH;
  }

  public MemorySegment key() {
    return MemorySegment.ofArray(frame).asSlice(1, frame[0]);
  }

  public MemorySegment value() {
    return MemorySegment.ofArray(frame).asSlice(valueOffset());
  }

  /// {@return the key that a client would name}
  public Bytes userKey() {
    return KeyValue.decode(value(), new Origin("revision " + main, 0)).key();
  }

  /// {@return the lease that its key hangs on; 0 for none}
  public long lease(KeyValueView view) {
    MemorySegment value = value();
    return view.parse(value, 0, value.byteSize()) ? view.lease() : 0;
  }

  public int sizeBytes() {
    return frame.length;
  }

  public void writeTo(OutputStream out) throws IOException {
    out.write(frame);
  }

  public void writeTo(ByteBuffer out) {
    out.put(frame);
  }

  void feed(MessageDigest digest) {
    digest.update(frame);
  }

  /// Feeds key and value, as HashKV does. {@return how many bytes those are}
  int feed(CRC32C checksum) {
    checksum.update(frame, 1, frame[0]);
    checksum.update(frame, valueOffset(), frame.length - valueOffset());
    return frame.length - 1 - Integer.BYTES;
  }

  /// {@return its own bytes, which must not be changed}
  byte[] frame() {
    return frame;
  }

  int valueOffset() {
    return 1 + frame[0] + Integer.BYTES;
  }
}
