package io.fireweed.restore.locks;

/// What becomes of the [StaleLocks] of a point.
public enum LockPolicy {
  /// They are restored, with a warning.
  KEEP,
  /// They are left out, as `--drop-stale-locks` asks.
  DROP
}
