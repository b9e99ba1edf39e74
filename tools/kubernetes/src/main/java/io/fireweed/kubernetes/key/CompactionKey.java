package io.fireweed.kubernetes.key;

import io.fireweed.format.wire.Bytes;

/// The key that an API server writes before each compaction, whatever its `--etcd-prefix` is.
public final class CompactionKey {
  public static final String NAME = "compact_rev_key";
  public static final Bytes BYTES = Bytes.ofUtf8(NAME);

  private CompactionKey() {}
}
