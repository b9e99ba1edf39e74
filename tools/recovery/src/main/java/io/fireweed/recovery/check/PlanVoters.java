package io.fireweed.recovery.check;

import io.fireweed.format.schema.MemberId;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.RecoveryPoint;
import io.fireweed.restore.plan.Step;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Lists the voters of the cluster that a plan makes: its first members, and those that have
/// joined.
public final class PlanVoters {
  private PlanVoters() {}

  public static List<Peer> of(Plan plan) throws IOException {
    List<String> starters =
        plan.findRecoveryPoint().map(RecoveryPoint::voters).orElse(plan.starters());
    List<Peer> voters = new ArrayList<>();
    for (Peer member : plan.definition().members()) {
      Optional<Long> joined =
          plan.find(Step.IN, member.name()).map(label -> label.number("member"));
      if (joined.isPresent() || starters.contains(member.name())) {
        voters.add(
            new Peer(
                member.name(),
                joined.orElse(MemberId.atBootstrap(member.peerUrls(), plan.id()).value()),
                member.peerUrls(),
                member.clientUrls()));
      }
    }
    return voters;
  }
}
