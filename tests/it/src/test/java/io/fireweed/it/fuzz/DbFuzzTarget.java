package io.fireweed.it.fuzz;

import io.fireweed.archive.rows.BaseRest;
import io.fireweed.archive.rows.ClusterMetadata;
import io.fireweed.fixtures.FuzzTarget;
import io.fireweed.format.bbolt.Cursor;
import io.fireweed.format.bbolt.DbFile;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.checksum.Fnv1a64;
import io.fireweed.format.schema.MetaRows;
import io.fireweed.format.schema.hash.HashKv;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.verify.Examination;
import io.fireweed.host.verify.Verification;
import io.fireweed.it.hostile.MemoryDisk;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// The pages of bbolt, and etcd's rows in them. Each part of an input is a page without the zeros
/// at its end. Both metas get their checksums.
public final class DbFuzzTarget implements FuzzTarget {
  private static final Path FILE = Path.of("db");
  private static final int PAGE_BYTES = 4096;
  private static final int MAX_PAGES = 32;
  private static final int META_AT = 16;
  private static final int SUMMED_BYTES = 56;

  private interface TxReader {
    void read(ReadTx tx) throws Exception;
  }

  @Override
  public List<byte[]> seeds() {
    return Seeds.ofEtcd("(?!v34-segments).*[/.]db", MAX_PAGES * PAGE_BYTES).stream()
        .map(DbFuzzTarget::inputOf)
        .toList();
  }

  @Override
  public List<Reader> readers() {
    return List.of(
        input -> Verification.of(new MemoryDisk(FILE, fileOf(input)), FILE),
        strictly(DbFuzzTarget::walk),
        strictly(HashKv::computeCurrent),
        strictly(DbFuzzTarget::readExamined));
  }

  private static Reader strictly(TxReader reader) {
    return input -> {
      try (DbFile db = DbFile.of(FILE, MemorySegment.ofArray(fileOf(input)));
          ReadTx tx = db.read()) {
        reader.read(tx);
      }
    };
  }

  private static void walk(ReadTx tx) {
    for (Bytes name : tx.bucketNames()) {
      Cursor cursor = tx.requireBucket(name).cursor();
      for (boolean isThere = cursor.first(); isThere; isThere = cursor.next()) {
        tx.requireBucket(name).find(cursor.key());
      }
      for (boolean isThere = cursor.last(); isThere; isThere = cursor.previous()) {
        cursor.value();
      }
    }
  }

  private static void readExamined(ReadTx tx) throws Exception {
    Examination.of(tx).requireSound();
    MetaRows.findNewerRelease(tx);
    ClusterMetadata.of(tx);
    BaseRest.bucketsOf(tx);
  }

  private static byte[] inputOf(byte[] file) {
    List<byte[]> pages = new ArrayList<>();
    for (int at = 0; at + PAGE_BYTES <= file.length; at += PAGE_BYTES) {
      int end = at + PAGE_BYTES;
      while (end > at && file[end - 1] == 0) {
        end--;
      }
      pages.add(Arrays.copyOfRange(file, at, end));
    }
    while (pages.getLast().length == 0) {
      pages.removeLast();
    }
    return Parts.join(pages);
  }

  private static byte[] fileOf(byte[] input) {
    List<byte[]> pages = Parts.split(input, MAX_PAGES);
    ByteBuffer file =
        ByteBuffer.allocate(Math.max(2, pages.size()) * PAGE_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    for (int i = 0; i < pages.size(); i++) {
      file.put(i * PAGE_BYTES, pages.get(i), 0, Math.min(PAGE_BYTES, pages.get(i).length));
    }
    for (int at : new int[] {META_AT, PAGE_BYTES + META_AT}) {
      file.putLong(at + SUMMED_BYTES, Fnv1a64.of(file.array(), at, SUMMED_BYTES));
    }
    return file.array();
  }
}
