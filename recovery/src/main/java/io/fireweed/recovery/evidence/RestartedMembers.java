package io.fireweed.recovery.evidence;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.ClusterGenerations;
import io.fireweed.archive.compare.GracePeriods;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Label;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.recovery.context.Node;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.restore.plan.Offer;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.ReplacedBackups;
import io.fireweed.restore.plan.Report;
import io.fireweed.restore.plan.Step;
import io.fireweed.restore.plan.StoredSentences;
import io.fireweed.restore.plan.Verdict;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Detects old members that have run again after their machines reported them stopped.
///
/// A report never expires, so that machines can arrive hours apart, and the guard keeps the member
/// down. Without a guard, only the member's answer or a new backup shows that it has started.
///
/// The plan is refused if a reported member answers with later revisions, if a backup has read from
/// the old cluster after a report, or if the backups have passed its point.
public record RestartedMembers(Node node, Plan plan) {

  private static final String TIME = "time";
  private static final String READ = "read";

  /// {@return a report with its time, and with the backup runs that had happened by then}
  public Label stamped(Label report) throws IOException {
    return report
        .with(TIME, node.now())
        .withAll(READ, heads().stream().map(ReplacedBackups::readOf).toList());
  }

  /// {@return the heads of the old clusters, in both repositories}
  private List<Head> heads() throws IOException {
    return Stream.concat(
            ofOldClusters(node.backups().heads()).stream(),
            ofOldClusters(node.backups().other().heads()).stream())
        .toList();
  }

  private List<Head> ofOldClusters(Map<String, Head> heads) {
    return heads.values().stream()
        .filter(head -> plan.opening().oldClusters().contains(head.clusterId()))
        .toList();
  }

  /// Refuses a plan whose reports no longer hold.
  ///
  /// @param probe has asked the old members
  public void requireNone(ClientProbe probe) throws IOException {
    // Once a member is in, clients may depend on its cluster; `MissingWrites` tells instead.
    if (plan.having(Step.REPORT).isEmpty() || !plan.having(Step.IN).isEmpty()) {
      return;
    }
    Optional<String> found = findAnswering(probe);
    found = found.isPresent() ? found : findBackedUp();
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
          "what they have written since is in no report. End the plan: fireweed recover cancel REPO; if that cluster is not to go on, stop every member, then run this command on each machine"
              + (plan.hasReplaced() ? ". If it is to go on: " + plan.howToAbandon() : ""));
    }
  }

  private Optional<String> findAnswering(ClientProbe probe) throws IOException {
    List<Peer> voters = plan.opening().oldVoters();
    Set<String> stopped = plan.stoppedBy(Step.REPORT, voters);
    Map<String, Report> reports = plan.reports();
    for (Peer voter : voters) {
      Optional<ClientProbe.Responder> responder =
          probe
              .find(voter.id())
              .filter(one -> plan.opening().oldClusters().contains(one.clusterId()));
      Report report = reports.get(voter.name());
      if (stopped.contains(voter.name())
          && report != null
          && responder
              .filter(one -> one.status().getHeader().getRevision() > report.whole().revision())
              .isPresent()) {
        return Optional.of(
            voter.name()
                + " answers at "
                + responder.orElseThrow().endpoint()
                + " with later revisions");
      }
    }
    return Optional.empty();
  }

  /// {@return what shows that the old cluster was backed up after the reports}
  Optional<String> findBackedUp() throws IOException {
    List<Head> heads = heads();
    for (String name : plan.having(Step.REPORT)) {
      Optional<Label> report =
          plan.find(Step.REPORT, name).filter(label -> label.find(TIME).isPresent());
      for (Head head : report.isPresent() ? heads : List.<Head>of()) {
        if (!report.get().all(READ).contains(ReplacedBackups.readOf(head))
            && head.reached()
                .isAfter(report.get().time(TIME).plus(GracePeriods.LATE_BACKUP_WHILE_FENCING))
            && isOfPlan(head)) {
          return Optional.of("a backup has read from their quorum after " + name + " reported");
        }
      }
    }
    // Whatever the clocks say: what a majority's whole logs lack was committed later.
    List<Report> whole =
        plan.reports().values().stream().filter(report -> report.witness().isPresent()).toList();
    for (Head head :
        whole.size() > plan.opening().oldVoters().size() / 2
            ? ofOldClusters(node.backups().heads())
            : List.<Head>of()) {
      if (whole.stream()
              .allMatch(
                  report ->
                      report.trace().cluster() == head.clusterId()
                          && report.whole().revision() < head.revision())
          && isOfPlan(head)) {
        return Optional.of("the backups have gone on to revision " + head.revision());
      }
    }
    return Optional.empty();
  }

  /// {@return the last revision of the plan's backups, if they have passed its point since}
  ///
  /// This needs no clock, head or log. A point that is behind because of damage lists that among
  /// its losses already.
  public Optional<Long> findSavedBeyondPoint() throws IOException {
    Optional<Verdict> verdict = plan.findVerdict();
    String history = plan.opening().history();
    if (verdict.isEmpty()
        || plan.opening().at().isPresent()
        || node.backups().catalog().folders().stream()
            .noneMatch(folder -> folder.id().equals(history))) {
      return Optional.empty();
    }
    Offer point = verdict.get().offer();
    return Optional.of(node.generationOf(plan).lastRevision())
        .filter(saved -> saved > verdict.get().reachedRevision())
        .filter(_ -> !StoredSentences.mayConcernRevisions(point.losses()));
  }

  /// A clone that the operator has excluded with `--history` may still be backed up. Histories have
  /// other ids in the other repository, so they count only if there was no such choice.
  public boolean isOfPlan(Head head) throws IOException {
    Catalog catalog = node.backups().catalog();
    if (catalog.folders().stream().noneMatch(folder -> folder.history().equals(head.history()))) {
      return new ClusterGenerations(catalog).current().size() == 1;
    }
    return node.generationOf(plan).folders().stream()
        .anyMatch(folder -> folder.history().equals(head.history()));
  }
}
