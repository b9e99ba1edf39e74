package io.fireweed.store;

import java.time.Duration;

/// The rate below which a store counts as not answering.
public final class SlowestTransfer {
  private static final long BYTES_PER_SECOND = 32 << 10;

  private SlowestTransfer() {}

  /// {@return the time that so many bytes may take, beyond the limit for a small request}
  public static Duration timeFor(long sizeBytes) {
    return Duration.ofSeconds(sizeBytes / BYTES_PER_SECOND);
  }
}
