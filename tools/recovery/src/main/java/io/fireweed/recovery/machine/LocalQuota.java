package io.fireweed.recovery.machine;

import io.fireweed.client.defrag.DbSizes;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.recovery.directory.DiskDirectories;
import io.fireweed.recovery.process.EtcdFlags;
import io.fireweed.recovery.process.RunningMember;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// Reads the quota of this machine's member from its flags, for an etcd that does not report it.
public record LocalQuota(MemberDir place) {
  /// {@return the quota, if that member runs on this directory; negative if it has none}
  public Optional<Long> findBytes(long clusterId, long member) {
    try {
      return new DiskDirectories(new LocalDisk(), place)
          .findIdentity()
          .filter(own -> own.clusterId() == clusterId && own.nodeId() == member)
          .flatMap(_ -> findInProcess().or(this::findInDataDirectory));
    } catch (IOException unreadable) {
      return Optional.empty();
    }
  }

  private Optional<Long> findInProcess() {
    return RunningMember.all().stream()
        .filter(process -> process.runsOn(place))
        .flatMap(process -> findIn(process.flags()).stream())
        .findFirst();
  }

  /// Reads the file with etcd's settings that k3s and RKE2 write into the data directory at each
  /// start.
  Optional<Long> findInDataDirectory() {
    return findIn(
        new EtcdFlags(List.of(), List.of(), name -> EtcdFlags.text(Path.of(name)))
            .withConfigFile(place.dataDir().resolve("config")));
  }

  /// Returns the quota that some flags give. Flags without a client address were unreadable or are
  /// not etcd's, so the default quota is not assumed for them.
  public static Optional<Long> findIn(EtcdFlags flags) {
    Optional<String> given = flags.find(EtcdFlags.QUOTA);
    if (given.isEmpty()) {
      return flags.find("listen-client-urls").map(_ -> DbSizes.USUAL_QUOTA_BYTES);
    }
    try {
      // A flag may be hexadecimal, and Go writes large numbers into YAML with an exponent.
      String text = given.get().replace("_", "");
      long bytes =
          text.matches("[\\d.]+[eE]\\+?\\d{1,2}")
              ? new BigDecimal(text).longValueExact()
              : Long.decode(text);
      return Optional.of(bytes == 0 ? DbSizes.USUAL_QUOTA_BYTES : bytes);
    } catch (NumberFormatException | ArithmeticException odd) {
      return Optional.empty();
    }
  }
}
