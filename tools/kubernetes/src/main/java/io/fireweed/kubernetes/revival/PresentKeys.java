package io.fireweed.kubernetes.revival;

import io.fireweed.format.fault.Advice;
import io.fireweed.kubernetes.cipher.EncryptedValue;
import io.fireweed.kubernetes.key.ObjectKey;
import io.fireweed.kubernetes.value.ObjectVersions;
import java.util.List;
import java.util.Optional;

/// Knows something about the keys that the API servers of a living cluster have.
public interface PresentKeys {
  /// Whether the API servers can read some values.
  sealed interface Answer {
    record Readable() implements Answer {}

    /// @param remedy how to get the key, if that is known
    record Unreadable(String evidence, Optional<Advice> remedy) implements Answer {}

    record Unknown(Optional<Advice> remedy) implements Answer {}
  }

  /// @param written a sample of what is to be written to one resource, under one key's name
  /// @param living a sample of the encrypted values that this resource has now
  Answer examine(List<EncryptedValue> written, List<EncryptedValue> living);

  /// The same for an object that is not encrypted.
  Answer examinePlain(ObjectKey object, List<EncryptedValue> living);

  /// {@return the API versions that an encrypted object names, if any known key decrypts it}
  Optional<ObjectVersions> findVersions(EncryptedValue value);
}
