package io.fireweed.recovery.check;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.recovery.disks.WriteComparison;
import io.fireweed.recovery.fence.LoneVoter;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.probe.HashAgreement.Result.Pending;
import io.fireweed.recovery.saved.BackupReads;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.Plans;
import io.fireweed.restore.plan.ReplacedBackups;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Keeps clients waiting while members run outside the serving cluster, or have writes that it
/// lacks.
public record OutsideMembers(WaitContext context) {
  /// Objects while a replaced cluster still serves, because clients that know the same endpoints
  /// would write to both clusters.
  public static Optional<Pending> findReplaced(ClientProbe probe, Map<Long, Plan> replaced) {
    return probe
        .findServing(replaced::containsKey)
        .map(responder -> replaced.get(responder.clusterId()))
        .map(plan ->
            new Pending(
                Code.REPLACED_CLUSTER_RUNNING,
                Advice.of(
                        "for the new cluster alone; the cluster that plan "
                            + plan.id()
                            + " has replaced answers, and does not count: stop it; or, ")
                    .and(plan.howToAbandon())));
  }

  /// Objects to a cluster of one that is known to have had other voters.
  public Optional<Pending> findLoneVoter(ClusterCheck check, ClientProbe.Responder serving)
      throws IOException {
    Catalog catalog = check.lineage().catalog();
    Plans plans = check.plans();
    Instant now = check.now();
    Optional<Finding> lone =
        plans.findOpen(now).isEmpty()
            ? LoneVoter.find(
                serving.clusterId(),
                serving.voters(),
                plans.all(),
                catalog,
                context.waiter()::warnSkipped)
            : Optional.empty();
    return lone.map(WaitReasons::forTheBackups);
  }

  /// Objects while backups of a replaced cluster keep arriving, which shows that it still runs.
  public static Optional<Pending> findStillBackedUp(ClusterCheck check) throws IOException {
    Optional<ReplacedBackups> apart =
        check
            .lineage()
            .other()
            .findRunning(
                check.lineage().catalog(),
                check.plans().all(),
                head -> BackupReads.isFresh(head, check.now()));
    if (apart.isPresent()) {
      return Optional.of(
          new Pending(
              Code.REPLACED_CLUSTER_RUNNING,
              Advice.of(
                      "for the new cluster alone; %s. This ends two runs after you "
                          .formatted(apart.get().text()))
                  .and(apart.get().hint())));
    }
    return Optional.empty();
  }

  /// Objects if `--force-new-cluster` on another member seems to have removed this machine's
  /// member.
  public Optional<Pending> findForcedOut(
      ClientProbe probe, ClientProbe.Responder serving, Instant now) throws IOException {
    return isForcedOut(serving, now) && probe.findSplit(serving.clusterId()).isEmpty()
        ? Optional.of(
            new Pending(
                Code.DATA_DIR_OUTDATED,
                Advice.of(
                        "for %s, which the cluster no longer lists, as after --force-new-cluster; %s may have writes that it lacks. Compare them, and bring it in: "
                            .formatted(
                                context.machine().name(), context.machine().place().dataDir()))
                    .run("fireweed node join")))
        : Optional.empty();
  }

  private boolean isForcedOut(ClientProbe.Responder serving, Instant now) throws IOException {
    MemberDir place = context.machine().place();
    if (serving.members().stream()
            .anyMatch(member -> List.of("", context.machine().name()).contains(member.getName()))
        || !Files.isReadable(place.walDir())) {
      return false;
    }
    Optional<WalMetadata> own = context.directories().findIdentity();
    return own.filter(ids -> ids.clusterId() == serving.clusterId()).isPresent()
        && context.directories().isRecent(place, now)
        && WriteComparison.mayBeForced(
            own, context.directories().findVoters(place), serving.voters());
  }
}
