package io.fireweed.net.tls;

import java.util.ArrayList;
import java.util.List;

/// The cipher suites of a connection, as Go chooses them.
public final class SpokenSuites {
  /// Go uses all of these with TLS 1.3, whatever else it is told.
  private static final List<String> OF_TLS_13 =
      List.of("TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256");

  private SpokenSuites() {}

  /// {@return the suites that were chosen, and those of TLS 1.3 if it is among the versions}
  public static List<String> of(List<String> chosen, List<String> versions) {
    List<String> suites = new ArrayList<>(chosen);
    if (versions.contains("TLSv1.3")) {
      OF_TLS_13.stream().filter(suite -> !suites.contains(suite)).forEach(suites::add);
    }
    return List.copyOf(suites);
  }
}
