package io.fireweed.bench.member;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/// What a load is aimed at: one server, or some members of a cluster.
interface Target {
  String name();

  /// {@return host and port of each server that clients call}
  List<String> addresses();

  /// {@return what clients connect with, unless they speak in the clear}
  Optional<SSLContext> tls();

  /// {@return user and system time so far of all who do the work, in microseconds; 10 ms fine}
  long cpuMicros() throws IOException;
}
