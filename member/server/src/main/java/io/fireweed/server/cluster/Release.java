package io.fireweed.server.cluster;

import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.schema.DowngradeRow;
import io.fireweed.format.schema.EtcdRelease;
import io.fireweed.format.schema.EtcdVersion;
import io.fireweed.server.member.Member;
import java.nio.file.Path;
import java.util.Optional;

/// Which etcd a member speaks as, and which release its cluster is on.
public final class Release {
  /// What clients and other members are told as the server's version.
  public static final EtcdVersion SERVER = new EtcdVersion(3, 7, 5);

  /// The first version that is too new.
  static final EtcdVersion NEXT = new EtcdVersion(SERVER.major(), SERVER.minor() + 1, 0);

  private final Member member;

  public Release(Member member) {
    this.member = member;
  }

  /// {@return the cluster's version, once it is decided}
  public Optional<EtcdVersion> cluster() {
    return member.state().look(tables -> tables.members().clusterVersion());
  }

  /// {@return the release whose rows the db may hold, as text; empty while nothing is decided, and
  /// before 3.6, which do not know the word}
  public String storage() {
    return cluster()
        .filter(version -> version.compareTo(EtcdRelease.V3_6.version()) >= 0)
        .map(EtcdVersion::toString)
        .orElse("");
  }

  /// {@return whether a cluster can ever be downgraded to that release}
  public static boolean canBeTarget(EtcdVersion target) {
    return ClusterVersionRule.canBeLoweredTo(target);
  }

  /// Refuses the db of a cluster that is on a later release, whose entries may mean anything.
  ///
  /// @param cluster the version that the db names
  public static void requireNotNewer(Path db, Optional<EtcdVersion> cluster) {
    if (cluster.isPresent() && cluster.get().compareTo(NEXT) >= 0) {
      throw new RefusedException(
          "%s: invalid downgrade; server version is lower than determined cluster version: expected at most %s, found %s"
              .formatted(db, SERVER, cluster.get()),
          Advice.of("start it with the release that wrote it, and lower the version: ")
              .run("etcdctl downgrade enable"));
    }
  }

  /// {@return the version that a downgrade which is under way goes to}
  public Optional<EtcdVersion> downgradeTarget() {
    return downgrade().map(DowngradeRow::targetVersion).flatMap(EtcdVersion::find);
  }

  /// {@return the downgrade that is under way, if one is}
  public Optional<DowngradeRow> downgrade() {
    return member
        .state()
        .look(tables -> tables.members().downgrade())
        .filter(row -> row.state() == DowngradeRow.State.ENABLED);
  }
}
