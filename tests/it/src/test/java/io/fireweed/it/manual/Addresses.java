package io.fireweed.it.manual;

import io.fireweed.fixtures.FreePorts;
import java.net.URI;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/// Moves the addresses of the manual to loopback, and each of its ports to a free one.
final class Addresses {
  private static final Pattern PORT = Pattern.compile("(?<!@rev):(\\d{4,5})\\b");

  private final Map<String, Integer> ports = new ConcurrentHashMap<>();

  String here(String written) {
    return PORT.matcher(written.replace("10.0.0.", "127.0.0.").replace("0.0.0.0", "127.0.0.1"))
        .replaceAll(found -> ":" + port(found.group(1)));
  }

  int port(String written) {
    return ports.computeIfAbsent(written, _ -> FreePorts.one());
  }

  /// Leaves the port of a server that the test has started as it is.
  void keep(String url) {
    int port = URI.create(url).getPort();
    ports.put(String.valueOf(port), port);
  }
}
