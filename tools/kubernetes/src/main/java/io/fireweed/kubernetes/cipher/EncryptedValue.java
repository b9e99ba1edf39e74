package io.fireweed.kubernetes.cipher;

import io.fireweed.format.wire.Bytes;
import io.fireweed.kubernetes.key.ObjectKey;
import io.fireweed.kubernetes.meta.Encryption;
import java.util.Optional;

/// A value that an API server has encrypted, and the etcd key under which it is stored.
public record EncryptedValue(Bytes key, Bytes value, Encryption encryption) {
  public static Optional<EncryptedValue> find(Bytes key, Bytes value) {
    return Encryption.find(value).map(found -> new EncryptedValue(key, value, found));
  }

  public Optional<ObjectKey> findName() {
    return ObjectKey.findUnderAnyRoot(key);
  }

  /// {@return whether its key is in a file, and not in a KMS}
  public boolean canBeTried() {
    return Provider.find(encryption.provider()).isPresent();
  }

  /// {@return whether it lies under the prefix that an API server uses by default}
  public boolean hasDefaultRoot() {
    return key.startsWith(Bytes.ofUtf8(ObjectKey.DEFAULT_ROOT));
  }

  @Override
  public String toString() {
    return key + ", encrypted with " + encryption.told();
  }
}
