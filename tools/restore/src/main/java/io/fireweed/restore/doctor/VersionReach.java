package io.fireweed.restore.doctor;

import io.fireweed.format.schema.EtcdRelease;
import io.fireweed.format.schema.EtcdVersion;
import java.util.List;

/// Which releases of etcd a cluster's version shuts out: a member ends at a version above its own.
///
/// @param cluster the version, as a db names it
public record VersionReach(EtcdVersion cluster) {
  /// {@return the releases that can neither start on the directory nor join the cluster}
  public List<EtcdRelease> shutOut() {
    return EtcdRelease.known().stream()
        .filter(release -> release.version().compareTo(cluster) < 0)
        .toList();
  }

  /// {@return the releases that the version can still be raised to}
  public List<EtcdRelease> raises() {
    return EtcdRelease.known().stream()
        .filter(release -> release.version().compareTo(cluster) > 0)
        .toList();
  }

  /// {@return the releases that are let in now, and no longer after a raise}
  public List<EtcdRelease> shutOutBy(EtcdRelease raise) {
    return EtcdRelease.known().stream()
        .filter(release -> !release.isAtLeast(raise) && !shutOut().contains(release))
        .toList();
  }
}
