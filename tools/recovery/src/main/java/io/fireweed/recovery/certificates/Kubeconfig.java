package io.fireweed.recovery.certificates;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// Finds the client certificate that kubeadm embeds in a kubeconfig.
final class Kubeconfig {
  private static final Pattern EMBEDDED =
      Pattern.compile("(?m)^[ \\t]*client-certificate-data:[ \\t]*([A-Za-z0-9+/=]+)[ \\t\\r]*$");

  private Kubeconfig() {}

  /// {@return the certificate's PEM text} Nothing is returned if the file has several certificates,
  /// because it is not certain which of them is used.
  static Optional<byte[]> findCertificate(byte[] file) {
    List<String> all =
        EMBEDDED
            .matcher(new String(file, StandardCharsets.UTF_8))
            .results()
            .map(found -> found.group(1))
            .toList();
    try {
      return all.size() == 1
          ? Optional.of(Base64.getDecoder().decode(all.getFirst()))
          : Optional.empty();
    } catch (IllegalArgumentException damaged) {
      return Optional.empty();
    }
  }
}
