package io.fireweed.agent;

import io.fireweed.format.fault.AdviceSink;
import io.fireweed.restore.repository.OpenRepository;
import io.fireweed.settings.Settings;
import io.fireweed.store.Persistence;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Supplier;

/// One cluster in one repository, with the settings and the log that its [ClusterLoops] share.
///
/// @param workspace the part of the work directory that belongs to this cluster and repository
/// @param setups supplies the newest reading of the cluster's settings
/// @param log receives the lines about this cluster and repository
record LoopContext(
    String cluster,
    Destination destination,
    Path workspace,
    Supplier<ClusterSetup> setups,
    Agent.Host host,
    AdviceSink log) {
  String location() {
    return destination.location();
  }

  ClusterSetup clusterSetup() {
    return setups.get();
  }

  Setup setup() {
    return clusterSetup().shared();
  }

  Settings settings() {
    return setup().settings();
  }

  /// {@return the time from the start of one round to the start of the next} With several clusters,
  /// [Stagger] may shorten it.
  Duration untilNextRound(Duration period, long beganNanos) {
    return settings().configured().areSeveral()
        ? Stagger.pause(cluster, period, beganNanos)
        : period;
  }

  Instant now() {
    return host.clock().instant();
  }

  OpenRepository open(Persistence persistence) throws IOException {
    return setup().open(location(), cluster, persistence);
  }
}
