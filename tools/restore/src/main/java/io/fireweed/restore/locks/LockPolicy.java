package io.fireweed.restore.locks;

/// What becomes of the [StaleLocks] of a point.
public enum LockPolicy {
  /// They are restored with a warning, as `--drop-stale-locks=false` and `--bump none` ask.
  KEEP,
  /// They are left out. This is the default.
  DROP
}
