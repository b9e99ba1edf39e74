package io.fireweed.it.fuzz;

import io.fireweed.fixtures.FuzzTarget;
import io.fireweed.format.checksum.Crc32c;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.raftlog.ConfChange;
import io.fireweed.format.raftlog.ConfChangeV2;
import io.fireweed.format.raftlog.Entry;
import io.fireweed.format.wal.EntryCursor;
import io.fireweed.format.wal.LenientWal;
import io.fireweed.format.wal.LogPiece;
import io.fireweed.format.wal.RecordType;
import io.fireweed.format.wal.SegmentName;
import io.fireweed.format.wal.SnapshotPoint;
import io.fireweed.format.wal.StrictWal;
import io.fireweed.format.wal.WalSurvey;
import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.Origin;
import io.fireweed.format.wire.ProtoReader;
import io.fireweed.format.wire.ProtoWriter;
import io.fireweed.it.hostile.MemoryDisk;
import io.fireweed.restore.inspect.EntryWords;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// A WAL segment, read strictly and leniently. A part of an input that begins with the code of a
/// record's type is the data of such a record, and gets its frame and checksum. Any other part goes
/// into the file as it is, so that frames are damaged too.
public final class WalFuzzTarget implements FuzzTarget {
  private static final Path FOLDER = Path.of("wal");
  private static final Path FILE = FOLDER.resolve(SegmentName.FIRST.fileName());
  private static final int SEED_BYTES = 2048;
  private static final int ENTRIES_BYTES = 16 << 10;
  private static final String FIRST_SEGMENTS = ".*-0{16}\\.wal";
  private static final int MAX_RECORDS = 1000;
  private static final Origin ENTRY = new Origin("entry", 0);

  @Override
  public List<byte[]> seeds() {
    List<byte[]> files = Seeds.ofEtcd(FIRST_SEGMENTS, SEED_BYTES);
    return Stream.concat(files.stream().map(WalFuzzTarget::inputOf), files.stream().limit(2))
        .toList();
  }

  @Override
  public List<Reader> readers() {
    return List.of(WalFuzzTarget::readStrictly, WalFuzzTarget::readLeniently);
  }

  /// {@return the entries at the beginnings of the recorded files}
  static List<Entry> recordedEntries() throws IOException {
    List<Entry> entries = new ArrayList<>();
    for (byte[] file : Seeds.ofEtcd(FIRST_SEGMENTS, ENTRIES_BYTES)) {
      Disk disk = new MemoryDisk(FILE, file);
      for (LogPiece piece : LenientWal.scan(disk, FOLDER).pieces()) {
        try (EntryCursor cursor = piece.read(disk)) {
          while (cursor.next()) {
            entries.add(cursor.entry());
          }
        }
      }
    }
    return entries;
  }

  private static void readStrictly(byte[] input) throws IOException {
    Disk disk = new MemoryDisk(FILE, fileOf(input));
    readEntries(StrictWal.read(disk, FOLDER, SnapshotPoint.START).contents().entries(disk));
  }

  private static void readLeniently(byte[] input) throws IOException {
    Disk disk = new MemoryDisk(FILE, fileOf(input));
    WalSurvey survey = LenientWal.scan(disk, FOLDER);
    survey.worstFirst();
    survey.committedIndex();
    survey.end();
    for (LogPiece piece : survey.pieces()) {
      readEntries(piece.read(disk));
    }
    if (!survey.validSnapshots().isEmpty()) {
      readEntries(
          StrictWal.read(disk, FOLDER, survey.validSnapshots().getLast()).contents().entries(disk));
    }
  }

  private static void readEntries(EntryCursor cursor) throws IOException {
    try (cursor) {
      while (cursor.next()) {
        Entry entry = cursor.entry();
        EntryWords.of(entry);
        switch (entry.type()) {
          case NORMAL -> {}
          case CONF_CHANGE -> ConfChange.decode(entry.data().segment(), ENTRY);
          case CONF_CHANGE_V2 -> ConfChangeV2.decode(entry.data().segment(), ENTRY);
        }
      }
    }
  }

  private static byte[] inputOf(byte[] file) {
    List<byte[]> records = new ArrayList<>();
    ByteBuffer frames = ByteBuffer.wrap(file).order(ByteOrder.LITTLE_ENDIAN);
    for (int at = 0; at + Long.BYTES <= file.length; ) {
      int length = frames.getInt(at);
      at += Long.BYTES;
      if (length == 0 || at + length > file.length) {
        break;
      }
      Bytes part = Bytes.EMPTY;
      ProtoReader fields = new ProtoReader(Bytes.of(file).slice(at, at + length), "seed");
      while (fields.next()) {
        switch (fields.field()) {
          case 1 -> part = Bytes.of((byte) fields.varint());
          case 3 -> part = part.plus(fields.bytes());
          default -> fields.skip();
        }
      }
      records.add(part.toArray());
      at += length + padding(length);
    }
    return Parts.join(records);
  }

  private static byte[] fileOf(byte[] input) {
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    int crc = 0;
    for (byte[] part : Parts.split(input, MAX_RECORDS)) {
      if (!isRecord(part)) {
        file.writeBytes(part);
        continue;
      }
      Bytes data = Bytes.of(part).slice(1, part.length);
      crc = Crc32c.update(crc, data.segment());
      file.writeBytes(
          frameOf(
              new ProtoWriter()
                  .varint(1, part[0])
                  .varint(2, Integer.toUnsignedLong(crc))
                  .bytesUnlessEmpty(3, data)));
    }
    return file.toByteArray();
  }

  /// A recorded file begins with a length of 4, which is also a type, and then with a zero.
  private static boolean isRecord(byte[] part) {
    return part.length > 0
        && part[0] >= 1
        && part[0] <= RecordType.values().length
        && (part[0] != RecordType.CRC.code() || part.length == 1 || part[1] != 0);
  }

  private static byte[] frameOf(ProtoWriter record) {
    int padding = padding(record.length());
    return ByteBuffer.allocate(Long.BYTES + record.length() + padding)
        .order(ByteOrder.LITTLE_ENDIAN)
        .putLong(record.length() | (padding == 0 ? 0 : (0x80L | padding) << 56))
        .put(record.buffer())
        .array();
  }

  private static int padding(int length) {
    return -length & 7;
  }
}
