package io.fireweed.restore.locks;

/// What becomes of the [StaleLocks] of a point.
public enum LockPolicy {
  /// They are restored with a warning, as `--drop-stale-locks=false` and `--bump none` ask.
  KEEP,
  /// They are left out, as `--drop-stale-locks` asks.
  DROP,
  /// They are left out, but the operator must choose if one of them may be data. This is the
  /// default.
  DROP_OR_ASK;

  public boolean drops() {
    return this != KEEP;
  }
}
