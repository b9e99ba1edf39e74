package io.fireweed.restore.point;

import io.fireweed.archive.object.RestoreRecord;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.schema.AuthRows;
import io.fireweed.format.text.Humanize;
import io.fireweed.restore.cluster.Bump;
import io.fireweed.restore.cluster.RestorePlan;
import io.fireweed.restore.compare.RestoreGraph;
import io.fireweed.restore.later.UsersDecision;
import io.fireweed.restore.locks.DroppedLocks;
import java.io.IOException;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/// A recorded restore that this call repeats, as it does when each machine builds its own member.
///
/// Both have the same point, members, token and start revision. They must also leave out the same
/// keys and have the same users: members with one cluster id never find out that those differ.
record EarlierRestore(RestoreRecord record, BackDecisions decisions) {
  /// Chooses the bump of this call.
  interface Bumps {
    Bump of(RestorePlan members) throws IOException;
  }

  /// {@return the newest matching restore with this call's options, or else the newest with other
  /// options}
  static Optional<EarlierRestore> find(
      RepositoryPoint point, RestorePlan members, BackOptions options, Bumps bumps)
      throws IOException {
    if (members.cluster().members().size() == 1) {
      return Optional.empty();
    }
    RepositoryRestore restore = new RepositoryRestore(point.catalog(), point.built());
    long revision = point.built().revision();
    Optional<EarlierRestore> other = Optional.empty();
    for (RestoreRecord record : RestoreGraph.of(point.catalog()).all().reversed()) {
      if (record.revision() != revision
          || point.built().generation().folders().stream()
              .noneMatch(folder -> folder.history().equals(record.history()))) {
        continue;
      }
      Optional<EarlierRestore> found = findUsable(record, point);
      if (found.isEmpty()) {
        continue;
      }
      RestorePlan same = members.amended(found.get().decisions().amendment());
      Bump bump = bumps.of(same);
      if (bump.above(revision) == record.startRevision() - revision
          && restore.plan(same, bump).cluster().id().value() == record.clusterId()) {
        if (found.get().had(options)) {
          return found;
        }
        other = other.or(() -> found);
      }
    }
    return other;
  }

  /// A restore whose users have expired cannot be repeated, and must not block other restores.
  private static Optional<EarlierRestore> findUsable(RestoreRecord record, RepositoryPoint point)
      throws IOException {
    Optional<UsersDecision> users = UsersDecision.find(record);
    if (users.isPresent() && !users.get().isIn(point.catalog())) {
      return Optional.empty();
    }
    return Optional.of(
        new EarlierRestore(
            record,
            BackDecisions.fixed(
                DroppedLocks.find(record),
                users,
                point.catalog(),
                point.built(),
                point.scratch())));
  }

  private boolean had(BackOptions options) {
    return decisions.locks().isPresent() == options.locks().drops()
        && decisions.users().stream()
            .allMatch(one -> options.users().equals(Optional.of(one.choice())));
  }

  boolean hasUsersLike(AuthRows others) {
    return decisions.amendment().users().filter(others::hasSameChanges).isPresent();
  }

  /// {@return what to tell an operator whose call leaves out the same keys, if there are any}
  Optional<String> findToldAsRepeated() {
    int count = decisions.amendment().leftOut().size();
    return count == 0
        ? Optional.empty()
        : Optional.of(
            "leaving out the same %s as %s, so that both make one cluster"
                .formatted(Humanize.count(count, "key"), named()));
  }

  /// {@return what to tell an operator whose plan has other data, and so another cluster id}
  ///
  /// @throws RefusedException if the plan has other data under the same cluster id
  Optional<String> compareWith(RestorePlan plan) {
    if (plan.amendment().equals(decisions.amendment())) {
      return Optional.empty();
    }
    boolean hasOtherKeys = !plan.amendment().leftOut().equals(decisions.amendment().leftOut());
    Optional<String> flag =
        hasOtherKeys
            ? Optional.of("--drop-stale-locks=" + decisions.locks().isPresent())
            : findUsersFlag(plan);
    if (plan.cluster().id().value() == record.clusterId()) {
      throw new RefusedException(
          hasOtherKeys ? Code.STALE_LOCKS : Code.USERS_DIFFER,
          "cannot restore: the members of %s have the same cluster id and other %s; nothing was written"
              .formatted(named(), hasOtherKeys ? "keys" : "users"),
          flag.map(one -> "to join those members, run the command again with " + one + "; ")
                  .orElse("")
              + "to replace those members, restore every member with another --token");
    }
    return Optional.of(
        "these members will not form a cluster with those of "
            + named()
            + flag.map(one -> "; for that, run the command again with " + one).orElse(""));
  }

  /// {@return the value of `--users` that gives a call the users of this restore} There is none
  /// once the newest users have changed.
  private Optional<String> findUsersFlag(RestorePlan plan) {
    if (decisions.amendment().users().isEmpty()) {
      return Optional.of("--users then");
    }
    return plan.amendment().users().isEmpty() ? Optional.of("--users newest") : Optional.empty();
  }

  private String named() {
    return "the restore of " + record.time().truncatedTo(ChronoUnit.SECONDS);
  }
}
