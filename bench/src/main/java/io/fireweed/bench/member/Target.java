package io.fireweed.bench.member;

import java.io.IOException;
import java.util.List;

/// What a load is aimed at: one server, or some members of a cluster.
interface Target {
  String name();

  /// {@return host and port of each server that clients call}
  List<String> addresses();

  /// {@return user and system time so far of all who do the work, in microseconds; 10 ms fine}
  long cpuMicros() throws IOException;
}
