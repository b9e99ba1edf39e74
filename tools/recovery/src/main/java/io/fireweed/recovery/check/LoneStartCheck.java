package io.fireweed.recovery.check;

import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.fence.LoneVoter;
import java.io.IOException;
import java.util.Optional;

/// Refuses to start a member as a cluster of one, if its cluster is known to have other voters.
public record LoneStartCheck(CommandContext context, StoppedMember member) {
  public void requireVotersOfPlan() throws IOException {
    requireNotAlone(
        LoneVoter.find(
            member.cluster(),
            member.voters(),
            context.plans().all(),
            context.backups().catalog(),
            context.waiter()::warnSkipped));
  }

  public void requireVotersOfBackups() throws IOException {
    requireNotAlone(
        LoneVoter.findUnseen(member.cluster(), member.voters(), context.backups().catalog()));
  }

  public void requireNotRestoredApart() throws IOException {
    if (context.plans().findMaker(member.cluster()).isEmpty()
        && context.client().endpoints().size() > 1) {
      requireNotAlone(
          LoneVoter.findRestoredApart(
              member.cluster(), member.voters(), context.backups().catalog()));
    }
  }

  private void requireNotAlone(Optional<Finding> lone) {
    if (lone.isPresent()) {
      throw new Finding(
              Code.FORCED_MEMBER,
              context.machine().place().dataDir()
                  + " would start as a cluster of one: "
                  + lone.get().message(),
              Advice.of(
                      "if the others have a quorum, this replaces it, and loses the writes that only it has: ")
                  .run("fireweed node join --directory ignore")
                  .and(". If not, ")
                  .and(lone.get().hint())
                  .and(". To go on alone, and lose the writes that only the others have: ")
                  .run("fireweed node start --accept-other-history"))
          .refusal();
    }
  }
}
