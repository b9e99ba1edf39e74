package io.fireweed.kubernetes.meta;

import io.fireweed.format.wire.Bytes;
import java.util.Optional;

/// How a value is encrypted at rest: it begins with `k8s:enc:PROVIDER:VERSION:KEY:`.
///
/// Source: kube-apiserver 1.34.
public record Encryption(String provider, String keyName) {
  public static final Bytes MAGIC = Bytes.ofUtf8("k8s:enc:");
  /// How much of a value tells its key.
  public static final int MAX_HEAD_BYTES = 512;

  public static Optional<Encryption> find(Bytes value) {
    if (!value.startsWith(MAGIC)) {
      return Optional.empty();
    }
    String[] parts =
        value
            .slice(MAGIC.length(), Math.min(value.length(), MAX_HEAD_BYTES))
            .toUtf8()
            .split(":", 4);
    return parts.length < 4 ? Optional.empty() : Optional.of(new Encryption(parts[0], parts[2]));
  }
}
