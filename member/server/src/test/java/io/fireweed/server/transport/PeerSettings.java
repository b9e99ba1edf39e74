package io.fireweed.server.transport;

import io.fireweed.server.config.MemberConfig;
import java.io.IOException;
import java.io.UncheckedIOException;

/// TLS of members as their flags say it.
final class PeerSettings {
  private PeerSettings() {}

  static PeerTls plain() {
    return of();
  }

  static PeerTls of(String... flags) {
    try {
      return PeerTls.open(MemberConfig.of(flags).security());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
