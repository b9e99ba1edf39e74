package io.fireweed.recovery.pod;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.compare.GracePeriods;
import io.fireweed.archive.object.Head;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.recovery.pod.PodFacts.Recovery;
import io.fireweed.recovery.settings.PlanRole;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.Step;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Decides whether an operator wants this pod to follow an open plan now.
///
/// On a machine, the operator consents by typing `fireweed node recover`. In a pod, an open plan
/// alone is no consent: it may have been written while the cluster was healthy and then forgotten,
/// and must not run at the next short outage.
record PlanConsent(Plan plan, Peer pod, PodSurvey.Local local) {
  /// @param serving the id of the cluster that has a quorum
  Recovery judge(Optional<Long> serving, Optional<Catalog> catalog) throws IOException {
    if (!hasPartLeft()
        || (serving.isPresent() && !serving.equals(plan.findClusterId()))
        || catalog.isEmpty()
        || !hasBegun(catalog.get())) {
      return Recovery.DORMANT;
    }
    return PlanRole.maySpeakForOldMember(plan, pod, local.member())
        ? Recovery.BEGUN
        : Recovery.NOT_CALLED_LOST;
  }

  private boolean hasPartLeft() throws IOException {
    Optional<Long> cluster = local.member().map(WalMetadata::clusterId);
    if (isThisPod(plan.definition().findMember(pod.name()))) {
      return !(plan.has(Step.IN, pod.name())
          && local.volume().isStartable()
          && cluster.equals(plan.findClusterId()));
    }
    // The plan may need this member's report even if the new cluster drops the member, or if the
    // plan does not know the member yet.
    return !plan.has(Step.POINT, "")
        && cluster.filter(plan.definition().oldClusters()::contains).isPresent();
  }

  private boolean isThisPod(Optional<Peer> member) {
    return member.filter(found -> found.peerUrls().equals(pod.peerUrls())).isPresent();
  }

  /// {@return whether a `fireweed node` command has worked on the plan since a backup last saw a
  /// quorum}
  ///
  /// The time of a report is not checked, because the recovery itself refuses a plan if the old
  /// cluster has had a quorum since a report.
  private boolean hasBegun(Catalog catalog) throws IOException {
    if (!plan.having(Step.REPORT).isEmpty()) {
      return true;
    }
    List<Instant> signs = new ArrayList<>();
    if (plan.find(Step.OPEN, "").flatMap(step -> step.find("by")).isPresent()) {
      signs.add(plan.definition().time());
    }
    for (String name : plan.having(Step.DOWN)) {
      plan.findRenewed(Step.DOWN, name)
          .filter(step -> step.find("time").isPresent())
          .ifPresent(step -> signs.add(step.time("time")));
    }
    Instant lastQuorum =
        PodSurvey.findLastHead(catalog, plan.definition().cluster())
            .map(Head::reached)
            .orElse(Instant.EPOCH);
    return signs.stream().anyMatch(lastQuorum.minus(GracePeriods.LATE_BACKUP)::isBefore);
  }
}
