package io.fireweed.undo.putback;

/// What may be done beyond creating missing keys in the point's own cluster.
public enum Liberty {
  OVERWRITE,
  DELETE_NEWER,
  OTHER_CLUSTER
}
