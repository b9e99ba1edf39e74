package io.fireweed.recovery.evidence;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.ClusterGenerations;
import io.fireweed.archive.compare.GracePeriods;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Label;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.RecoveryPoint;
import io.fireweed.restore.plan.ReplacedBackups;
import io.fireweed.restore.plan.Report;
import io.fireweed.restore.plan.Step;
import io.fireweed.restore.plan.StoredSentences;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Detects old members that have run again after their machines reported them stopped.
///
/// A disk report never expires, so that machines can run `node recover` hours apart. Meanwhile the
/// guard keeps the old member down. Without a guard, only the member's answer or a new backup shows
/// that it has started.
///
/// The recovery plan is refused if a reported member answers with later revisions, if a backup has
/// read from the old cluster after a report, or if the backups have passed the plan's restore
/// point.
public record RestartedMembers(CommandContext context, Plan plan) {

  private static final String TIME = "time";
  private static final String READ = "read";

  /// Adds the current time and the latest backup runs to a disk report, so that later backups of
  /// the old cluster can be recognized.
  public Label stamped(Label report) throws IOException {
    return report
        .with(TIME, context.now())
        .withAll(READ, heads().stream().map(ReplacedBackups::readOf).toList());
  }

  /// Returns the backup status files of the clusters that the plan replaces, from both
  /// repositories.
  private List<Head> heads() throws IOException {
    return Stream.concat(
            ofOldClusters(context.backups().heads()).stream(),
            ofOldClusters(context.backups().other().heads()).stream())
        .toList();
  }

  private List<Head> ofOldClusters(Map<String, Head> heads) {
    return heads.values().stream()
        .filter(head -> plan.definition().oldClusters().contains(head.clusterId()))
        .toList();
  }

  /// Refuses a recovery plan if old members have run again since their machines reported them
  /// stopped, unless a member has already joined the new cluster.
  ///
  /// @param probe the current answers of the old members
  public void requireNone(ClientProbe probe) throws IOException {
    // Once a member has joined the new cluster, clients may depend on that cluster. The plan then
    // goes on, and `MissingWrites` reports any later writes of the old cluster.
    if (plan.having(Step.REPORT).isEmpty() || !plan.having(Step.IN).isEmpty()) {
      return;
    }
    Optional<String> found = findAnswering(probe);
    if (found.isEmpty()) {
      found = findBackedUp();
    }
    if (found.isEmpty()) {
      found = findSavedBeyondPoint().map(revision -> "the backups have gone on to " + revision);
    }
    if (found.isPresent()) {
      throw new RefusedException(
          Code.PLAN_OUTDATED,
          "plan "
              + plan.id()
              + " is outdated, because old members have run again since they reported: "
              + found.get(),
          Advice.of("what they have written since is in no report. End the plan: ")
              .run("fireweed recover cancel REPO")
              .and(
                  "; if that cluster is not to go on, stop every member, then run this command on each machine")
              .and(
                  plan.hasReplaced()
                      ? Advice.of(". If it is to go on: ").and(plan.howToAbandon())
                      : Advice.NONE));
    }
  }

  private Optional<String> findAnswering(ClientProbe probe) throws IOException {
    List<Peer> voters = plan.definition().oldVoters();
    Set<String> stopped = plan.stoppedBy(Step.REPORT, voters);
    Map<String, Report> reports = plan.reports();
    for (Peer voter : voters) {
      Optional<ClientProbe.Responder> responder =
          probe
              .find(voter.id())
              .filter(one -> plan.definition().oldClusters().contains(one.clusterId()));
      Report report = reports.get(voter.name());
      if (!stopped.contains(voter.name()) || report == null || responder.isEmpty()) {
        continue;
      }
      if (responder.get().status().getHeader().getRevision() > report.whole().revision()) {
        return Optional.of(
            voter.name()
                + " answers at "
                + responder.orElseThrow().endpoint()
                + " with later revisions");
      }
    }
    return Optional.empty();
  }

  /// Finds evidence that the old cluster was backed up after its members were reported as stopped.
  public Optional<String> findBackedUp() throws IOException {
    Optional<String> byTime = findBackupAfterReport();
    return byTime.isPresent() ? byTime : findBackupBeyondLogs();
  }

  private Optional<String> findBackupAfterReport() throws IOException {
    List<Head> heads = heads();
    for (String name : plan.having(Step.REPORT)) {
      Optional<Label> report =
          plan.find(Step.REPORT, name).filter(label -> label.find(TIME).isPresent());
      if (report.isEmpty()) {
        continue;
      }
      for (Head head : heads) {
        if (isWrittenAfter(head, report.get()) && isOfPlan(head)) {
          return Optional.of("a backup has read from their quorum after " + name + " reported");
        }
      }
    }
    return Optional.empty();
  }

  private static boolean isWrittenAfter(Head head, Label report) {
    if (report.all(READ).contains(ReplacedBackups.readOf(head))) {
      return false;
    }
    return head.reached().isAfter(report.time(TIME).plus(GracePeriods.LATE_BACKUP_WHILE_FENCING));
  }

  /// Finds a backed-up revision beyond all reported intact logs. If those logs are a majority, the
  /// old cluster must have committed it after the disk reports. This evidence does not depend on
  /// any clock.
  private Optional<String> findBackupBeyondLogs() throws IOException {
    List<Report> whole =
        plan.reports().values().stream().filter(report -> report.witness().isPresent()).toList();
    if (whole.size() <= plan.definition().oldVoters().size() / 2) {
      return Optional.empty();
    }
    for (Head head : ofOldClusters(context.backups().heads())) {
      if (whole.stream().allMatch(report -> endsBefore(report, head)) && isOfPlan(head)) {
        return Optional.of("the backups have gone on to revision " + head.revision());
      }
    }
    return Optional.empty();
  }

  private static boolean endsBefore(Report report, Head head) {
    return report.trace().cluster() == head.clusterId()
        && report.whole().revision() < head.revision();
  }

  /// Finds the last backed-up revision of the old cluster, if the backups have passed the plan's
  /// restore point since the point was chosen.
  ///
  /// This check needs no clock, status file or log. It ignores a restore point that is behind
  /// because of damaged backups, since such a point lists the loss already.
  public Optional<Long> findSavedBeyondPoint() throws IOException {
    Optional<RecoveryPoint> recoveryPoint = plan.findRecoveryPoint();
    String history = plan.definition().history();
    if (recoveryPoint.isEmpty() || plan.definition().at().isPresent()) {
      return Optional.empty();
    }
    if (context.backups().catalog().folders().stream()
        .noneMatch(folder -> folder.id().equals(history))) {
      return Optional.empty();
    }
    long saved = context.generationOf(plan).lastRevision();
    if (saved <= recoveryPoint.get().reachedRevision()) {
      return Optional.empty();
    }
    boolean isListedAsLoss =
        StoredSentences.mayConcernRevisions(recoveryPoint.get().candidate().losses());
    return isListedAsLoss ? Optional.empty() : Optional.of(saved);
  }

  /// Returns whether a backup status file belongs to the cluster that the plan recovers, rather
  /// than to a clone that the operator has excluded with `--history`. Histories have different ids
  /// in the other repository, so its status files count only if there is a single generation to
  /// choose from.
  public boolean isOfPlan(Head head) throws IOException {
    Catalog catalog = context.backups().catalog();
    if (catalog.folders().stream().noneMatch(folder -> folder.history().equals(head.history()))) {
      return new ClusterGenerations(catalog).current().size() == 1;
    }
    return context.generationOf(plan).folders().stream()
        .anyMatch(folder -> folder.history().equals(head.history()));
  }
}
