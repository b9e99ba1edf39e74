package io.fireweed.archive.rows;

import io.fireweed.format.checksum.Crc32c;

/// [Crc32c#combine] by tables, for millions of short pieces. For one thread.
///
/// Moving a checksum past `n` bytes is linear in its bits, so four tables of 256 words do it. There
/// is one such set for each hexadecimal digit of `n` at each place, made when it is first needed.
final class CrcJoiner {
  private static final int DIGIT_BITS = 4;
  private static final int DIGIT_MASK = 15;

  private final int[][] tables = new int[(Integer.SIZE / DIGIT_BITS) << DIGIT_BITS][0];

  /// {@return the checksum of two pieces, one after the other}
  int join(int firstCrc, int secondCrc, int secondBytes) {
    int crc = firstCrc;
    for (int place = 0, left = secondBytes; left != 0; place++, left >>>= DIGIT_BITS) {
      int digit = left & DIGIT_MASK;
      int slot = (place << DIGIT_BITS) + digit;
      if (tables[slot].length == 0) {
        tables[slot] = table(digit << (place * DIGIT_BITS));
      }
      int[] table = tables[slot];
      crc =
          table[crc & 0xff]
              ^ table[256 + ((crc >>> 8) & 0xff)]
              ^ table[512 + ((crc >>> 16) & 0xff)]
              ^ table[768 + (crc >>> 24)];
    }
    return crc ^ secondCrc;
  }

  private static int[] table(int lengthBytes) {
    int[] table = new int[Integer.BYTES * 256];
    for (int bit = 0; bit < Integer.SIZE; bit++) {
      int moved = Crc32c.combine(1 << bit, 0, lengthBytes);
      int start = bit / Byte.SIZE * 256;
      int known = 1 << (bit % Byte.SIZE);
      for (int i = 0; i < known; i++) {
        table[start + known + i] = table[start + i] ^ moved;
      }
    }
    return table;
  }
}
