package io.fireweed.format.wal;

import java.util.Arrays;

/// The search through the zeros that a segment ends with, 64 MB of them at a first start.
final class Zeros {
  /// Short, because the processor's own comparison is used only once it was called often.
  private static final byte[] STEP = new byte[1024];

  private Zeros() {}

  /// {@return how many of the `length` bytes at `from` come before the first that is not zero}
  static int leading(byte[] bytes, int from, int length) {
    for (int done = 0; done < length; done += STEP.length) {
      int step = Math.min(STEP.length, length - done);
      int found = Arrays.mismatch(bytes, from + done, from + done + step, STEP, 0, step);
      if (found >= 0) {
        return done + found;
      }
    }
    return length;
  }
}
