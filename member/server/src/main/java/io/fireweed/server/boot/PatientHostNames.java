package io.fireweed.server.boot;

import io.fireweed.format.peers.HostNames;
import io.fireweed.host.Waiting;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;

/// The operating system's resolver, asked again each second for a while, as etcd does: under an
/// orchestrator the names of members appear after the members.
///
/// The patience is for all names together, from the first one asked for.
final class PatientHostNames implements HostNames {
  /// Waits for a moment, and tells whether to go on.
  interface Pause {
    boolean take(Duration length);
  }

  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  private final HostNames names;
  private final LongSupplier nanoTime;
  private final Pause pause;
  private Optional<Long> until = Optional.empty();

  PatientHostNames(HostNames names, LongSupplier nanoTime, Pause pause) {
    this.names = names;
    this.nanoTime = nanoTime;
    this.pause = pause;
  }

  /// {@return the names that this machine knows}
  static PatientHostNames ofSystem() {
    return new PatientHostNames(PatientHostNames::lookUp, System::nanoTime, Waiting::hasPaused);
  }

  @Override
  public Optional<String> findAddress(String host) {
    long end = until.orElseGet(() -> nanoTime.getAsLong() + PATIENCE.toNanos());
    until = Optional.of(end);
    Optional<String> address = names.findAddress(host);
    while (address.isEmpty() && nanoTime.getAsLong() - end < 0 && pause.take(INTERVAL)) {
      address = names.findAddress(host);
    }
    return address;
  }

  private static Optional<String> lookUp(String host) {
    try {
      return Optional.of(InetAddress.getByName(host).getHostAddress());
    } catch (UnknownHostException e) {
      return Optional.empty();
    }
  }
}
