package io.fireweed.archive.rows;

import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Keys;
import io.fireweed.format.wire.Bytes;
import java.util.Optional;

/// A digest of all keys and values at a head's revision, which stays the same through compactions.
///
/// The last revision alone does not tell two clusters apart: a heartbeat reads alike in both.
public final class LivingRows {
  private LivingRows() {}

  /// {@return the head with the digest of a ledger that ends at its revision}
  public static Head into(Head head, Keys keys, RowLedger ledger) {
    return findDigest(keys, ledger, head.revision()).map(head::withLiving).orElse(head);
  }

  /// {@return whether a ledger that has reached the head's revision had other rows then}
  public static boolean differ(Head head, Keys keys, RowLedger ledger) {
    return head.findLiving()
        .flatMap(saved -> findDigest(keys, ledger, head.revision()).map(now -> !now.equals(saved)))
        .orElse(false);
  }

  private static Optional<String> findDigest(Keys keys, RowLedger ledger, long revision) {
    return ledger.livingChecksum(revision).stream()
        .mapToObj(crc -> keys.digest("living", Bytes.ofLong(Integer.toUnsignedLong(crc))))
        .map(digest -> digest.slice(0, Long.BYTES).toHex())
        .findFirst();
  }
}
