package io.fireweed.restore.cluster;

/// What a restore may do with a db that this process has built.
public enum SourceUse {
  /// Every member gets a copy.
  COPY,
  /// The file may become the first member's db, and is then gone even if the restore fails.
  MOVE
}
