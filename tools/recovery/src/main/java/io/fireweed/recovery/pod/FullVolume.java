package io.fireweed.recovery.pod;

import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import java.util.Optional;

/// Recognizes a volume that is too full for etcd to run. The symptoms look like a lost quorum or
/// broken connections, but neither a recovery nor another certificate would help.
final class FullVolume {
  /// etcd exits if it cannot reserve this much for its next WAL segment. The backup spool stops
  /// growing before so little is free.
  private static final long SEGMENT_BYTES = 64_000_000;

  private static final long MEGABYTE = 1_000_000;

  private FullVolume() {}

  static Optional<Finding> find(String pod, long freeBytes) {
    if (freeBytes >= SEGMENT_BYTES) {
      return Optional.empty();
    }
    return Optional.of(
        new Finding(
            Code.NOT_ENOUGH_SPACE,
            "the volume of %s is full: %s MB are free, and etcd needs %s MB for the next file of its log"
                .formatted(pod, freeBytes / MEGABYTE, SEGMENT_BYTES / MEGABYTE),
            "keep the volume, and raise spec.resources.requests.storage of its claim data-%s; the member then goes on with its data. See \"Enlarge the volumes\" in docs/helm/operate.md"
                .formatted(pod)));
  }
}
