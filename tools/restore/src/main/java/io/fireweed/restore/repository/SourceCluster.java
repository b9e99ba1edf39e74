package io.fireweed.restore.repository;

import io.fireweed.client.ClientOptions;
import io.fireweed.settings.Settings;
import java.util.List;
import java.util.Optional;

/// The running cluster from which a repository gets its backups.
///
/// @param mayWait the prefixes of keys whose writes an agent does not save at once
public record SourceCluster(ClientOptions client, List<String> mayWait) {
  public SourceCluster {
    mayWait = List.copyOf(mayWait);
  }

  /// {@return the cluster of a name, if the settings back it up into a location} A copy of a
  /// repository has none, since it is meant to lag.
  public static Optional<SourceCluster> find(Settings settings, String location, String name) {
    return settings.clusters().stream()
        .filter(cluster -> cluster.name().equalsIgnoreCase(name))
        .filter(_ -> settings.agent().watch().isEmpty() && settings.hasRepository(location))
        .findFirst()
        .map(cluster -> new SourceCluster(cluster.client(), settings.agent().mayWait()));
  }
}
