package io.fireweed.recovery.check;

import io.fireweed.archive.object.Label;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.context.DbOperations;
import io.fireweed.recovery.probe.HashAgreement;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.RecoveryPoint;
import io.fireweed.restore.plan.Step;
import java.io.IOException;
import java.util.Optional;
import java.util.OptionalLong;

/// Compares the db that this machine has built with what the plan has recorded about the builds.
public record BuiltDbCheck(CommandContext context, Plan plan, RecoveryPoint recoveryPoint) {
  /// The field of the step `BUILT` that holds a digest of the db's users and leases.
  public static final String USERS_AND_LEASES = "users-and-leases";

  public void requireSameContent(DbOperations.Staged stage) throws IOException {
    requireEqual("content", stage.content(), "the db that this machine built");
  }

  public void requireUnchanged(DbOperations.Staged stage) throws IOException {
    context
        .dbOperations()
        .requireUnchanged(recoveryPoint, stage.hash(), OptionalLong.of(stage.usersAndLeases()));
  }

  /// Checks a db that an earlier call has built. That call may have refused to start the member.
  public void requireAsRecorded() throws IOException {
    Optional<Label> built = plan.find(Step.BUILT, context.machine().name());
    if (built.isPresent()) {
      context
          .dbOperations()
          .requireUnchanged(
              recoveryPoint,
              built.get().number("hash"),
              built.get().find(USERS_AND_LEASES).isPresent()
                  ? OptionalLong.of(built.get().number(USERS_AND_LEASES))
                  : OptionalLong.empty());
    }
  }

  /// Until the first write, the running members must have the hash of the db that was built.
  public void requireAsBuilt(HashAgreement agreement) throws IOException {
    if (agreement.revision() == recoveryPoint.startRevision()) {
      requireEqual("hash", agreement.hash(), "HashKV of the running members");
    }
  }

  private void requireEqual(String field, long found, String what) throws IOException {
    for (String other : plan.having(Step.BUILT)) {
      long expected = plan.find(Step.BUILT, other).map(label -> label.number(field)).orElse(found);
      if (expected != found) {
        throw new CorruptException(
            Code.MEMBERS_DIFFER,
            "%s differs from what %s built: expected hash %d, found %d"
                .formatted(what, other, expected, found),
            Advice.of("keep clients out; use one release of fireweed everywhere, and a new plan: ")
                .run("fireweed recover cancel REPO"));
      }
    }
  }
}
