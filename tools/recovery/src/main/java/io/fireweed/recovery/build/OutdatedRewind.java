package io.fireweed.recovery.build;

import io.fireweed.archive.catalog.Clocks;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.point.write.BuiltPoint;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.schema.AuthRows;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.saved.Backups;
import io.fireweed.restore.later.LaterBackups;
import io.fireweed.restore.later.UsersDecision;
import io.fireweed.restore.later.UsersDifference;
import io.fireweed.restore.locks.StaleLocks;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.Rewind;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;

/// Refuses a plan that goes back if locks or users have changed since it was written. A new plan
/// takes those changes into account.
record OutdatedRewind(CommandContext context, Backups backups, Plan plan, Rewind rewind) {
  void requireNone() throws IOException {
    requireSameLocks();
    if (!rewind.users().equals(Optional.of(new UsersDecision.Then()))) {
      requireSameUsers();
    }
  }

  private void requireSameLocks() throws IOException {
    StaleLocks stale = backups.recentStaleLocks(plan.definition());
    Optional<Finding> found =
        rewind
            .dropped()
            .map(stale::beyond)
            .orElse(stale)
            .findWarning(
                Advice.of("keep the former holders stopped until those leases have expired"));
    if (rewind.dropped().isPresent()
        && found.filter(one -> one.code() == Code.STALE_LOCKS).isPresent()) {
      throw found
          .orElseThrow()
          .withHint(Advice.of("that happened after the plan was written; ").and(newPlan()))
          .refusal();
    }
    found.ifPresent(context.waiter()::warn);
  }

  /// Each change of users causes a base.
  private boolean hasLaterBase() {
    Instant written = plan.definition().time().minus(Clocks.SAME_TIME);
    return backups.catalog().folders().stream()
        .flatMap(folder -> folder.all(ObjectKind.BASE).stream())
        .anyMatch(base -> base.isAfter(written));
  }

  private void requireSameUsers() throws IOException {
    BuiltPoint point = backups.build(plan.definition());
    boolean haveChanged;
    try (LaterBackups later =
        new LaterBackups(backups.catalog(), point, backups.scratch(), backups.progress())) {
      // A plan that could not compare the users has said so, and ends with that loss.
      haveChanged =
          (rewind.losses().isEmpty() && later.lackNewestUsers())
              || (hasLaterBase() && differFromPlan(later));
    } catch (Fault | IOException failure) {
      context
          .waiter()
          .warnSkipped(
              "users may have changed since the plan was written: "
                  + LaterBackups.whyUnread(failure));
      return;
    }
    if (haveChanged) {
      throw new Finding(
              Code.USERS_DIFFER,
              "plan %s would undo changes of users or roles that were made after it was written"
                  .formatted(plan.id()),
              newPlan())
          .refusal();
    }
  }

  private boolean differFromPlan(LaterBackups later) throws IOException {
    Optional<AuthRows> planned = backups.amendment(plan.definition(), later.point()).users();
    return UsersDifference.find(later)
        .map(difference -> planned.filter(difference.newest()::hasSameChanges).isEmpty())
        .orElse(planned.isPresent());
  }

  private Advice newPlan() throws IOException {
    return Advice.of("write the plan again: ")
        .run("fireweed recover cancel REPO")
        .and("; ")
        .run(
            "fireweed recover REPO --at "
                + rewind.word(context.generationOf(plan))
                + rewind.flags())
        .and(". Then this command on each machine");
  }
}
