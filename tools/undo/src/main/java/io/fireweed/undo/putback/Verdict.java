package io.fireweed.undo.putback;

/// What becomes of one key.
public enum Verdict {
  CREATE,
  OVERWRITE,
  DELETE,
  /// An object that an interrupted call has left without its owners gets them back.
  ATTACH,
  /// It is as it is wanted.
  SAME,
  /// It exists with another value, and may not be overwritten.
  KEPT,
  LEASE_ENDED,
  /// One of the exceptions of Kubernetes.
  LEFT_OUT,
  /// It is no longer as the preview saw it, so it is not written.
  CHANGED,
  /// The cluster does not take a value of that size.
  TOO_LARGE,
  /// Not written, because something that it needs has changed, or its old pod is still stopping.
  HELD_BACK,
  WRITTEN,
  /// Written, and changed by somebody else since.
  CHANGED_SINCE,
  /// Written, and gone when it was read back.
  GONE_AGAIN;

  /// {@return whether the cluster is left without something that a plan wanted}
  public boolean isMiss() {
    return this == CHANGED || this == TOO_LARGE || this == HELD_BACK || this == GONE_AGAIN;
  }
}
