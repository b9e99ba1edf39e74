package io.fireweed.server.cluster;

import io.fireweed.format.schema.EtcdVersion;
import java.util.Optional;

/// Up to which version this member, when it leads, raises a cluster that has only members of ours.
///
/// What the operator asked for at the start holds until it is reached or a downgrade begins: it
/// must not undo that. A downgrade that is cancelled is taken back. The log tells a cancelled one
/// from a finished one by nothing, so only who led all the while knows; under another leader the
/// version stays low, which shuts nobody out.
final class WantedVersion {
  private Optional<EtcdVersion> asked;
  private Optional<EtcdVersion> beforeDowngrade = Optional.empty();
  private long ledInTerm;

  WantedVersion(Optional<EtcdVersion> asked) {
    this.asked = asked;
  }

  /// Takes note of the cluster's version and of the target of a downgrade, as leader or not.
  void see(Optional<EtcdVersion> cluster, Optional<EtcdVersion> target) {
    boolean isReached =
        asked.isPresent() && cluster.isPresent() && cluster.get().compareTo(asked.get()) >= 0;
    if (isReached || target.isPresent()) {
      asked = Optional.empty();
    }
  }

  /// This member lowers the version, as the leader of `term`.
  void lowering(EtcdVersion target, long term) {
    beforeDowngrade = Optional.of(new EtcdVersion(target.major(), target.minor() + 1, 0));
    ledInTerm = term;
  }

  /// This member is about to end the downgrade.
  void finished() {
    beforeDowngrade = Optional.empty();
  }

  /// {@return the version for the leader of `term` to raise to, once no downgrade is under way}
  Optional<EtcdVersion> find(long term) {
    return beforeDowngrade.filter(_ -> term == ledInTerm).or(() -> asked);
  }
}
