package io.fireweed.recovery.disks;

import io.fireweed.archive.rows.Ancestry;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.restore.plan.Peer;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Answers whether a directory holds writes that a target lacks. It reads nothing.
///
/// Revisions are compared first. If they show no loss, keys and users are compared, and their
/// [Ancestry] means a loss according to this table:
///
/// | the target | `AHEAD`, `DIFFERS`, `HAS_OTHER_USERS` | `KEYS_GONE` | nothing is shown |
/// |---|---|---|---|
/// | a cluster or a point | yes | no | no |
/// | another directory of the member | yes | yes | no |
/// | may come from `--force-new-cluster` | yes | yes | yes |
///
/// If a member was down for long, compactions leave nothing to compare, which is normal.
public final class WriteComparison {
  private WriteComparison() {}

  /// {@return the first gap of the target in which a directory's last revision lies}
  static Optional<DiskLoss> byRevision(long revision, List<Gap> gaps) {
    return gaps.stream()
        .filter(gap -> gap.contains(revision))
        .findFirst()
        .map(gap -> new DiskLoss.InGap(revision, gap));
  }

  /// @param committed how the directory's committed writes stand to the cluster or point
  static Optional<DiskLoss> withCluster(Ancestry committed) {
    return switch (committed) {
      case AHEAD -> Optional.of(DiskLoss.Kind.AHEAD);
      case DIFFERS -> Optional.of(DiskLoss.Kind.DIFFERS);
      case HAS_OTHER_USERS -> Optional.of(DiskLoss.Kind.USERS);
      case CONTAINED, USERS_UNSHOWN, UNSHOWN, KEYS_GONE -> Optional.empty();
    };
  }

  static Optional<DiskLoss> withDirectory(Ancestry committed) {
    return committed == Ancestry.KEYS_GONE
        ? Optional.of(DiskLoss.Kind.KEYS_GONE)
        : withCluster(committed);
  }

  /// After `--force-new-cluster`, writes count as missing unless they are shown to be present. That
  /// includes the uncommitted end of the log.
  ///
  /// @param whole how the directory stands to the target with that end; nothing if it is damaged
  static Optional<DiskLoss> withForced(Ancestry committed, Optional<Ancestry> whole) {
    if (whole.isEmpty()) {
      return withCluster(committed).or(() -> Optional.of(DiskLoss.Kind.DAMAGED));
    }
    Optional<DiskLoss> doubt =
        switch (whole.get()) {
          case CONTAINED -> Optional.empty();
          case UNSHOWN, KEYS_GONE -> Optional.of(DiskLoss.Kind.COMPACTED);
          case USERS_UNSHOWN -> Optional.of(DiskLoss.Kind.USERS_CHANGED);
          case AHEAD, DIFFERS, HAS_OTHER_USERS -> Optional.of(DiskLoss.Kind.LOGGED);
        };
    return doubt.map(withCluster(committed)::orElse);
  }

  /// Returns whether a cluster has kept at most one of its several earlier voters.
  /// `--force-new-cluster` removes all members but one, and their ids never come back.
  public static boolean mayBeForced(List<Peer> before, List<Peer> after) {
    List<Long> ids = after.stream().map(Peer::id).toList();
    return Set.copyOf(Peer.names(before)).size() > 1
        && before.stream().filter(one -> ids.contains(one.id())).count() < 2;
  }

  /// If a directory's voters cannot be read, a cluster of one other member may have been forced.
  public static boolean mayBeForced(
      Optional<WalMetadata> own, List<Peer> before, List<Peer> after) {
    if (!before.isEmpty()) {
      return mayBeForced(before, after);
    }
    return after.size() == 1 && own.filter(ids -> ids.nodeId() == after.getFirst().id()).isEmpty();
  }
}
