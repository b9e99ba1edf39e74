package io.fireweed.archive.point.choose;

import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.ObjectName;

/// How the unpacked db of a base is compared with its label. The stored bytes get their SHA-256 in
/// either case.
public enum BaseCheck {
  /// By the CRC-32C where that shows as much as the SHA-256, which takes many times as long.
  FAST,
  /// By the SHA-256, as `etcdutl` would check the snapshot.
  FULL;

  /// {@return whether the CRC-32C is enough for a base}
  ///
  /// Anybody can make other bytes with the same CRC-32C. So a sealed label vouches for a body only
  /// if encryption binds the two together. A label without a seal can be forged as a whole.
  public boolean acceptsChecksumOf(ObjectName name, Label label) {
    return this == FAST
        && label.find("crc32c").isPresent()
        && (name.isEncrypted() || label.findKeyId().isEmpty());
  }
}
