package io.fireweed.setup.init;

import java.util.List;

/// The keys that the operator wants for a repository that has none yet.
public sealed interface KeyChoice {
  record Unencrypted() implements KeyChoice {}

  /// A new pair of keys is made, and only the recovery kit gets the secret key.
  record NewPair() implements KeyChoice {}

  /// The operator has the secret keys for these public keys of age.
  record Recipients(List<String> publicKeys) implements KeyChoice {
    public Recipients {
      publicKeys = List.copyOf(publicKeys);
    }
  }
}
