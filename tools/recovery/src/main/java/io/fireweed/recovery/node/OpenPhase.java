package io.fireweed.recovery.node;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.catalog.Predecessor;
import io.fireweed.archive.object.HistoryRecord;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.RestoreRecord;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.recovery.evidence.BackupLineage;
import io.fireweed.recovery.evidence.SuccessorSearch;
import io.fireweed.recovery.safety.OpeningChecks;
import io.fireweed.recovery.saved.BackupView;
import io.fireweed.restore.compare.RestoreGraph;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.PlanDefinition;
import io.fireweed.restore.plan.Plans;
import io.fireweed.restore.plan.Rewind;
import io.fireweed.restore.point.BackDecisions;
import java.io.IOException;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Drafts a plan from what the backups know of the cluster. It also builds the restore point, so
/// that no plan is written for backups that cannot be restored.
public record OpenPhase(BackupView backups, Plans plans) {
  /// A plan that is not written yet.
  ///
  /// @param revision that the repository alone gives
  public record Draft(PlanDefinition definition, long revision, long dbBytes, List<Advice> losses) {
    /// {@return this draft of a plan that goes back, with its locks and users decided}
    public Draft with(BackDecisions decided) {
      Rewind rewind =
          definition
              .rewind()
              .orElseThrow()
              .with(decided.locks(), decided.users(), decided.losses());
      return new Draft(definition.withRewind(rewind), revision, dbBytes, losses);
    }
  }

  /// @param members the new members; empty to keep those of the lost cluster
  public Draft draft(
      Moment moment,
      Optional<String> history,
      Optional<List<Peer>> members,
      Optional<String> founder,
      Instant now)
      throws IOException {
    OpeningChecks.beforeReadingTheBackups(backups, plans, now);
    BackupView.Saved newest = readNewest(moment, history);
    OpeningChecks.afterReadingTheBackups(backups, plans, newest, history);
    BackupView.Saved point =
        moment instanceof Moment.Latest ? newest : backups.read(moment, history);
    OldMemberSearch.OldMembers oldMembers =
        new OldMemberSearch(backups, plans).find(newest, history);
    // The cluster of an earlier plan may have run, or still run, without a backup.
    Set<Long> clusters =
        new LinkedHashSet<>(BackupLineage.clustersOf(backups.catalog(), plans.all()));
    findExtracted(newest).ifPresent(clusters::add);
    PlanDefinition definition =
        new PlanDefinition(
            HistoryRecord.newId(),
            plans.cluster(),
            plans.nextNumber(),
            now,
            point.history(),
            moment instanceof Moment.Latest && history.isEmpty()
                ? PlanDefinition.Scope.WHOLE_CLUSTER
                : PlanDefinition.Scope.NAMED_HISTORY,
            moment instanceof Moment.Latest
                ? Optional.empty()
                : Optional.of(
                    new Rewind(
                        point.revision(),
                        moment.word(),
                        point.ends().stream().map(ObjectName::digest).toList(),
                        point.losses().stream().map(Advice::text).toList())),
            List.copyOf(clusters),
            oldMembers.voters(),
            Peer.names(oldMembers.learners()),
            oldMembers.learners().stream()
                .flatMap(learner -> learner.clientUrls().stream())
                .toList(),
            Peer.toBeMade(members.orElse(oldMembers.usual())),
            members.isPresent() ? PlanDefinition.Choice.GIVEN : PlanDefinition.Choice.AS_THEY_WERE,
            founder,
            Optional.of(new SuccessorSearch(backups, plans).seenRestores()));
    OpeningChecks.afterDrafting(backups, plans, definition);
    return new Draft(definition, point.revision(), point.dbBytes(), point.losses());
  }

  /// The newest backup names the old members. If it is damaged, an earlier point must do that.
  private BackupView.Saved readNewest(Moment moment, Optional<String> history) throws IOException {
    try {
      return backups.read(new Moment.Latest(), history);
    } catch (CorruptException damaged) {
      if (moment instanceof Moment.Latest) {
        throw damaged;
      }
      return backups.read(moment, history);
    }
  }

  /// {@return the cluster that was restored from an extract of all that the backups have}
  ///
  /// Its disks count even before its first backup. After an extract of an earlier point, the
  /// operator has to choose between them and the backups.
  private Optional<Long> findExtracted(BackupView.Saved newest) throws IOException {
    Catalog catalog = backups.catalog();
    List<RestoreRecord> extracts = catalog.extracts();
    return RestoreGraph.of(catalog).all().reversed().stream()
        .findFirst()
        .filter(last -> extracts.stream().anyMatch(last::isSameCall))
        .filter(last ->
            newest.generation().contains(last.history()) && last.revision() >= newest.revision())
        .filter(last ->
            Predecessor.of(catalog, last).stream().allMatch(old -> old.findLaterWrites().isEmpty()))
        .map(RestoreRecord::clusterId);
  }
}
