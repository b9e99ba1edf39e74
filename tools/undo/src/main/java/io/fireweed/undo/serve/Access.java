package io.fireweed.undo.serve;

/// What clients may do with a point that is served.
public enum Access {
  /// Every write is refused, and no lease ends.
  READ_ONLY,
  /// Everything, to a copy that is thrown away. Leases end as usual.
  SCRATCH
}
