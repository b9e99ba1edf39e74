package io.fireweed.recovery.check;

import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.context.NodeOptions;
import io.fireweed.recovery.directory.Directories;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.RecoveryPoint;
import io.fireweed.restore.plan.Step;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Makes sure that a plan builds each of its first members only once. A second build would have the
/// same member id, but not the votes and writes of the first.
public record FirstMemberCheck(CommandContext context) {
  /// {@return whether no member with the planned id can ever have started}
  public boolean isUnbuilt(Plan plan) throws IOException {
    Optional<String> recorded =
        plan.find(Step.BUILT, context.machine().name()).map(label -> label.text("build"));
    boolean isOurs =
        recorded.isEmpty()
            || recorded.equals(context.directories().findNote().map(Directories.Note::unstarted));
    // A copy of the repository may lack what an earlier call recorded, so only a new id is safe.
    return isOurs
        && !plan.has(Step.IN, context.machine().name())
        && context.options().access() == NodeOptions.Access.SHARED;
  }

  /// Refuses to replace a first member by a learner if the other voters cannot form a quorum.
  public void requireQuorumWithoutThisMember(Plan plan, RecoveryPoint recoveryPoint) {
    List<String> voters =
        Stream.concat(recoveryPoint.voters().stream(), plan.having(Step.IN).stream())
            .distinct()
            .toList();
    if (voters.contains(context.machine().name()) && voters.size() < 3) {
      throw new RefusedException(
          Code.PLAN_OUTDATED,
          "cannot build %s from plan %s: that is done only once, and only where the repository records it. Its directory is not here, and it cannot join because the others have no quorum without it"
              .formatted(context.machine().name(), plan.id()),
          Advice.of("on a copy of that machine, correct member.name and run: ")
              .run("fireweed node join")
              .and(". If its disk is lost: ")
              .run("fireweed recover cancel REPO")
              .and(", then a new plan"));
    }
  }
}
