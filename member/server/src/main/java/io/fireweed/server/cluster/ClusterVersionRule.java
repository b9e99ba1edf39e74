package io.fireweed.server.cluster;

import io.fireweed.format.schema.EtcdRelease;
import io.fireweed.format.schema.EtcdVersion;
import java.util.List;
import java.util.Optional;

/// Which version a cluster gets from a leader of ours.
///
/// | cluster | members | version |
/// |---|---|---|
/// | has none, or 3.0 | all answer, some are etcd's own | the lowest release among those |
/// | has none, or 3.0 | all answer, all are ours | the one it was founded with |
/// | has none | some are silent | 3.0, as from etcd's leaders: no release is above it |
/// | is being downgraded, to 3.5 or newer | | the target |
/// | has one | all answer, some are etcd's own | raised to the lowest release among those |
/// | has one | all answer, all are ours | raised to what is wanted, if anything |
/// | has one | some are silent | stays |
///
/// Without members of etcd's own nobody needs a newer version, and an older etcd could not take the
/// cluster back.
///
/// @param founded what a new cluster of ours begins with
/// @param wanted up to which version a cluster of ours is raised
record ClusterVersionRule(EtcdVersion founded, Optional<EtcdVersion> wanted) {
  private static final EtcdVersion FIRST = new EtcdVersion(3, 0, 0);

  /// {@return whether a version only says that nobody knew better at the time}
  static boolean isFirst(EtcdVersion version) {
    return version.compareTo(EtcdRelease.V3_4.version()) < 0;
  }

  /// {@return whether members of that release can read what a newer cluster has in its log} 3.4
  /// cannot, and would end at the first such entry.
  static boolean canBeLoweredTo(EtcdVersion target) {
    return target.compareTo(EtcdRelease.V3_5.version()) >= 0;
  }

  /// {@return the version to set now, nothing if it is right}
  ///
  /// @param downgrade the target, while the cluster is being downgraded
  Optional<EtcdVersion> next(
      Optional<EtcdVersion> cluster,
      Optional<EtcdVersion> downgrade,
      VersionSurvey.Outcome others) {
    if (cluster.isPresent() && downgrade.isPresent()) {
      return downgrade
          .filter(ClusterVersionRule::canBeLoweredTo)
          .filter(target -> target.compareTo(cluster.get()) < 0);
    }
    if (!others.isComplete()) {
      return cluster.isPresent() ? Optional.empty() : Optional.of(FIRST);
    }
    List<EtcdVersion> releases = others.ofGo();
    if (!releases.isEmpty()) {
      EtcdVersion lowest = minor(releases.getFirst());
      EtcdVersion ours = minor(Release.SERVER);
      return raised(cluster, lowest.compareTo(ours) < 0 ? lowest : ours);
    }
    boolean isUndecided = cluster.filter(version -> !isFirst(version)).isEmpty();
    return isUndecided
        ? raised(cluster, founded)
        : wanted.flatMap(version -> raised(cluster, version));
  }

  private static Optional<EtcdVersion> raised(Optional<EtcdVersion> cluster, EtcdVersion to) {
    return cluster.isEmpty() || cluster.get().compareTo(to) < 0
        ? Optional.of(to)
        : Optional.empty();
  }

  private static EtcdVersion minor(EtcdVersion version) {
    return new EtcdVersion(version.major(), version.minor(), 0);
  }
}
