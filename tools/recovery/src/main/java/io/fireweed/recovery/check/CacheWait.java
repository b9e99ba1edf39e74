package io.fireweed.recovery.check;

import io.fireweed.archive.object.Repository;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.schema.ClusterId;
import io.fireweed.recovery.evidence.BackupLineage;
import io.fireweed.recovery.evidence.OtherRepositoryCheck;
import io.fireweed.recovery.fence.Rivals;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.saved.OtherRepository;
import io.fireweed.restore.compare.RestoreGraph;
import io.fireweed.restore.plan.Plans;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// Keeps clients waiting if the repository does not answer or has no backups. The running cluster
/// is then judged by what this machine has cached, and by the second repository.
public record CacheWait(WaitContext context) {
  /// {@return what to wait for if the cluster contradicts those sources, or another cluster
  /// answers}
  public Optional<WaitReason> findObjection(WaitRound round, ClientProbe.Responder serving)
      throws IOException {
    ClientProbe probe = round.probe();
    Optional<Plans> plans = round.plans();
    OtherRepository second = round.second();
    long revision = serving.status().getHeader().getRevision();
    Optional<String> objection = findWithoutBackups(serving, plans, second);
    if (objection.isPresent()) {
      return Optional.of(
          WaitReason.forTheBackups(
              new Finding(
                  Code.CLUSTER_CONTRADICTS_BACKUPS,
                  "cluster %s at %s is at revision %d, but %s"
                      .formatted(
                          new ClusterId(serving.clusterId()),
                          serving.endpoint(),
                          revision,
                          objection.get()),
                  "stop it, and check the store, repository and cluster.name")));
    }
    serving.connection().unchecked().forEach(context.waiter()::warnSkipped);
    Optional<BackupLineage.Result> there =
        plans.isEmpty() && context.goal().history().isEmpty()
            ? OtherRepositoryCheck.alone(second, context.cached().replaced()).of(serving)
            : Optional.empty();
    if (there.orElse(null) instanceof BackupLineage.Result.Breaks(Finding finding)) {
      return Optional.of(WaitReason.forTheBackups(finding));
    }
    for (ClientProbe.Responder rival :
        probe.others(serving.clusterId(), context.endpoints()).toList()) {
      if (round.allowed().test(rival.clusterId())
          && findWithoutBackups(rival, plans, second).isEmpty()) {
        return Optional.of(
            WaitReason.forOne(
                new Finding(
                    Code.TWO_CLUSTERS, ClientProbe.describeOther(rival), ClientProbe.STOP_ONE)));
      }
    }
    return Rivals.findLater(
            probe
                .peers(context.waiter()::warnSkipped)
                .beyond(revision, id -> id != serving.clusterId()),
            id -> context.cached().replaced().contains(id) || probe.findServing(id).isPresent(),
            List.of())
        .map(WaitReason::forOne)
        .or(() -> there.map(_ -> WaitReason.FOR_QUORUM));
  }

  /// {@return why a cluster without backups may be the wrong one}
  ///
  /// Only a repository that answers can show that the cluster is new. Without a repository or a
  /// cached backup, this objects only to a cluster that seems to have started empty.
  private Optional<String> findWithoutBackups(
      ClientProbe.Responder serving, Optional<Plans> plans, OtherRepository second)
      throws IOException {
    Optional<String> known = context.cached().findObjection(serving);
    long revision = serving.findRevision().orElse(0L);
    if (known.isPresent()
        || context.cached().saved().isPresent()
        || RestoreGraph.isBumpBetween(1, revision)
        || (plans.isPresent()
            ? plans.get().repository().store().exists(Repository.MARK)
            : second.revision() > 0)) {
      return known;
    }
    String blind = "no repository answers that could vouch for it, and it has ";
    if (revision <= 1) {
      return Optional.of(blind + "never taken a write");
    }
    return Optional.of(blind + "fewer members than cluster.endpoints")
        .filter(_ ->
            serving.members().size() == 1
                && context.machine().cluster().client().endpoints().size() > 1);
  }
}
