package io.fireweed.cli.fireweed.flags;

import io.fireweed.cli.command.Invocation;
import io.fireweed.settings.Settings;
import java.util.Optional;

/// The configured cluster that a file or a point belongs to, for a command that also works without
/// one.
public final class MeantCluster {
  private MeantCluster() {}

  /// {@return the only cluster, or else the one that the backups or `--cluster` name, or else that
  /// of this machine's member}
  ///
  /// @param saved the cluster's name in its backups, if the point is of a repository
  public static Optional<Settings.Cluster> find(
      Invocation call, Settings settings, Optional<String> saved) {
    if (!settings.configured().areSeveral()) {
      return settings.clusters().stream().findFirst();
    }
    return saved
        .or(() -> call.findText(RepositoryFlags.CLUSTER))
        .or(() -> settings.configured().own())
        .flatMap(name ->
            settings.clusters().stream()
                .filter(cluster -> cluster.name().equalsIgnoreCase(name))
                .findFirst());
  }
}
