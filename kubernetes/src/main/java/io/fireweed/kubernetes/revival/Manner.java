package io.fireweed.kubernetes.revival;

/// How a value is written.
public enum Manner {
  PLAIN,
  /// First without its owners. It gets them back when they are all there.
  ORPHANED,
  /// A namespace or a CRD: written only when all before it are. What stands under its key is
  /// removed before anything else is written.
  GATE
}
