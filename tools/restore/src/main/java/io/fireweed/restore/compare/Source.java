package io.fireweed.restore.compare;

/// A place that may hold later backups than the repository of a command.
public enum Source {
  /// The configured repository that the command does not use.
  OTHER_REPOSITORY,
  /// The heads and spools that this machine's backup runs have left.
  WORK_DIRECTORY,
  /// The same repository under another `cluster.name`.
  OTHER_CLUSTER_NAME,
  /// The db that this machine's agent keeps up to date.
  STANDBY
}
