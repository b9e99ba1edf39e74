package io.fireweed.kubernetes.revival;

/// How a value is written.
public enum Manner {
  PLAIN,
  /// First without its owners. It gets them back when they are all there.
  ORPHANED,
  /// A namespace or a CRD: written only when all before it are. What stands under its key is
  /// removed before anything else is written.
  GATE,
  /// An object that still exists in a namespace whose deletion is being stopped. Until then the
  /// deletion may change or remove it, so it is read again just before it is written.
  RESCUED,
  /// A pod whose kubelet is still stopping its containers: written last, when the old pod is gone.
  AFTER_SHUTDOWN
}
