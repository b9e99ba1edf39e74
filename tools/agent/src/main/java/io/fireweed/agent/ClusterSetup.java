package io.fireweed.agent;

import io.fireweed.backup.fetch.watch.SharedWatch;
import io.fireweed.net.tls.TlsFiles;
import io.fireweed.recovery.backup.MachineBackup;
import io.fireweed.settings.Settings;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// One reading of a cluster's settings, with the etcd watch that uses them. Each loop switches to a
/// newer reading between two rounds, which is how it picks up new certificates and credentials.
final class ClusterSetup {
  private final Setup shared;
  private final Settings.Cluster cluster;
  private final FileContents certificates;
  private final SharedWatch watch;
  private final Agent.Host host;

  ClusterSetup(Setup shared, Settings.Cluster cluster, SharedWatch watch, Agent.Host host) {
    this.shared = shared;
    this.cluster = cluster;
    this.certificates = FileContents.of(certificatesOf(cluster));
    this.watch = watch;
    this.host = host;
  }

  /// {@return whether the given settings, and the contents of their certificate files, equal these}
  boolean isSameAs(Setup otherShared, Settings.Cluster other) {
    return shared.equals(otherShared)
        && cluster.equals(other)
        && certificates.equals(FileContents.of(certificatesOf(other)));
  }

  private static List<Path> certificatesOf(Settings.Cluster cluster) {
    TlsFiles tls = cluster.client().tls();
    return Stream.concat(
            tls.authority().stream(),
            tls.identity().stream().flatMap(own -> Stream.of(own.certificate(), own.key())))
        .toList();
  }

  Setup shared() {
    return shared;
  }

  Settings.Cluster cluster() {
    return cluster;
  }

  SharedWatch watch() {
    return watch;
  }

  /// The backup gets no log for its alarms about settings. It records them in the repository, from
  /// where the agent reads and announces them.
  MachineBackup backup() {
    return new MachineBackup(
        shared.settings(), cluster, host.machine(), host.environment(), _ -> {});
  }
}
