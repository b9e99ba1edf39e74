package io.fireweed.restore.point;

import io.fireweed.archive.object.RestoreRecord;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.text.Humanize;
import io.fireweed.restore.cluster.Bump;
import io.fireweed.restore.cluster.RestorePlan;
import io.fireweed.restore.locks.DroppedLocks;
import io.fireweed.restore.locks.LockPolicy;
import java.io.IOException;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/// A recorded restore that this call repeats, as it does when each machine builds its own member.
///
/// Both have the same point, members, token and start revision. They must also leave out the same
/// keys: members with one cluster id never find out that their keys differ.
record EarlierRestore(RestoreRecord record, LeftOut leftOut) {
  /// Chooses the bump of this call.
  interface Bumps {
    Bump of(RestorePlan members) throws IOException;
  }

  /// {@return the newest with this call's policy, else the newest with the other policy}
  static Optional<EarlierRestore> find(
      RepositoryPoint point, RestorePlan members, LockPolicy policy, Bumps bumps)
      throws IOException {
    if (members.cluster().members().size() == 1) {
      return Optional.empty();
    }
    RepositoryRestore restore = new RepositoryRestore(point.catalog(), point.built());
    long revision = point.built().revision();
    Optional<EarlierRestore> other = Optional.empty();
    for (RestoreRecord record : point.catalog().restores().sequencedValues().reversed()) {
      if (record.revision() != revision
          || point.built().generation().folders().stream()
              .noneMatch(folder -> folder.history().equals(record.history()))) {
        continue;
      }
      Optional<DroppedLocks> locks = DroppedLocks.find(record);
      LeftOut leftOut =
          locks.isPresent()
              ? new LeftOut(locks.get().rowsIn(point.scratch().disk(), point.built()), locks)
              : LeftOut.NOTHING;
      RestorePlan same = members.leavingOut(leftOut.rows());
      Bump bump = bumps.of(same);
      if (bump.above(revision) == record.startRevision() - revision
          && restore.plan(same, bump).cluster().id().value() == record.clusterId()) {
        Optional<EarlierRestore> found = Optional.of(new EarlierRestore(record, leftOut));
        if (locks.isPresent() == (policy == LockPolicy.DROP)) {
          return found;
        }
        other = other.or(() -> found);
      }
    }
    return other;
  }

  /// {@return what to tell an operator whose call leaves out the same keys}
  String toldAsRepeated() {
    return "leaving out the same %s as %s, so that both make one cluster"
        .formatted(Humanize.count(leftOut.rows().size(), "key"), named());
  }

  /// {@return what to tell an operator whose plan has other keys, and so another cluster id}
  ///
  /// @throws RefusedException if the plan has other keys under the same cluster id
  Optional<String> compareWith(RestorePlan plan) {
    if (plan.leftOut().equals(leftOut.rows())) {
      return Optional.empty();
    }
    String flag = (leftOut.locks().isPresent() ? "with" : "without") + " --drop-stale-locks";
    if (plan.cluster().id().value() == record.clusterId()) {
      throw new RefusedException(
          Code.STALE_LOCKS,
          "cannot restore: %s ran %s, so its members have the same cluster id and other keys; nothing was written"
              .formatted(named(), flag),
          "to join those members, run the command again %s; to replace them, restore every member with another --token"
              .formatted(flag));
    }
    return Optional.of(
        "these members will not form a cluster with those of %s, which ran %s"
            .formatted(named(), flag));
  }

  private String named() {
    return "the restore of " + record.time().truncatedTo(ChronoUnit.SECONDS);
  }
}
