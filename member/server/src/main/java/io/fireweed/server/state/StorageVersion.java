package io.fireweed.server.state;

import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.schema.EtcdRelease;
import io.fireweed.format.schema.EtcdVersion;
import io.fireweed.format.schema.MetaKey;
import io.fireweed.format.wire.Bytes;
import io.fireweed.storage.backend.BucketRows;
import java.util.Optional;

/// Keeps the row `storageVersion` what the cluster's version is, from 3.6 on; below there is none,
/// since some releases of 3.4 end at it. It is no part of the log: whoever lacks it gets it with
/// the next entry.
final class StorageVersion {
  private Optional<EtcdVersion> settled = Optional.empty();

  /// To be called after entries were applied, with the lock held.
  void keep(GuardedStores stores) {
    Optional<EtcdVersion> cluster = stores.tables().members().clusterVersion();
    if (cluster.isEmpty() || cluster.equals(settled)) {
      return;
    }
    settled = cluster;
    BucketRows meta = stores.backend().bucket(EtcdBucket.META);
    Bytes key = MetaKey.STORAGE_VERSION.bytes();
    if (cluster.get().compareTo(EtcdRelease.V3_6.version()) < 0) {
      boolean _ = meta.delete(key);
      return;
    }
    Bytes owed = cluster.get().encode();
    if (!meta.find(key).map(Bytes::of).equals(Optional.of(owed))) {
      meta.put(key, owed);
    }
  }

  /// The stores are others now.
  void forget() {
    settled = Optional.empty();
  }
}
