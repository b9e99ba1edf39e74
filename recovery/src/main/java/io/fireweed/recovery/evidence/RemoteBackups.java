package io.fireweed.recovery.evidence;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.catalog.ClusterGenerations;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.recovery.saved.BackupView;
import io.fireweed.recovery.saved.OtherRepository;
import io.fireweed.restore.compare.Lack;
import io.fireweed.restore.compare.Policy;
import io.fireweed.restore.compare.Source;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.Plans;
import io.fireweed.restore.plan.Report;
import io.fireweed.restore.plan.UnusedReport;
import io.fireweed.restore.plan.Verdict;
import io.fireweed.restore.point.RenamedCluster;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Compares the point of a recovery with the other repository, and with other `cluster.name`s.
///
/// The bump of the new cluster goes beyond the revisions of both repositories.
public final class RemoteBackups {
  private final BackupView backups;
  private final Plans plans;
  private final OtherRepository other;

  public RemoteBackups(BackupView backups, Plans plans) {
    this.backups = backups;
    this.plans = plans;
    this.other = backups.other();
  }

  /// {@return the checks of the newest backups, for which no plan is open yet}
  Map<Source, Policy.Check> checksBeforePlan() {
    return Map.of(
        Source.OTHER_REPOSITORY,
        this::findBeyondBackups,
        Source.OTHER_CLUSTER_NAME,
        () -> findRenamed(0, "unless that is a clone, set cluster.name to that on every machine"));
  }

  /// {@return the checks of the point that a plan has chosen}
  public Map<Source, Policy.Check> checksOf(Plan plan, Verdict verdict) throws IOException {
    long revision = verdict.reachedRevision();
    Set<Long> ignored = ignoredClusters(plan);
    // If the plan's own repository has more, that is intended or is reported already.
    boolean isNewest =
        plan.opening().at().isEmpty()
            && backups.catalog().wanted().stream()
                .filter(folder -> folder.findClusterId().filter(ignored::contains).isEmpty())
                .noneMatch(folder -> folder.lastRevision() > revision);
    return Map.of(
        Source.OTHER_REPOSITORY,
            () -> isNewest ? findBeyondPoint(plan, verdict, ignored) : Optional.empty(),
        Source.OTHER_CLUSTER_NAME, () -> isNewest ? findRenamed(revision, "") : Optional.empty());
  }

  /// {@return the highest revision that a repository has saved or seen}
  static long revisionOf(Catalog catalog) {
    return catalog.wanted().stream().mapToLong(Folder::lastRevision).max().orElse(0);
  }

  /// {@return the clusters that were given up, or were created by this plan or a later one}
  private Set<Long> ignoredClusters(Plan plan) throws IOException {
    Set<Long> ignored = new HashSet<>(Plans.abandoned(plans.all()).keySet());
    ignored.addAll(Plans.abandoned(other.plans()).keySet());
    for (Plan one : plans.all()) {
      if (one.opening().number() >= plan.opening().number()) {
        one.findClusterId().ifPresent(ignored::add);
      }
    }
    return ignored;
  }

  private Optional<Lack> findBeyondBackups() throws IOException {
    List<Folder> current =
        new ClusterGenerations(backups.catalog())
            .current().stream().flatMap(generation -> generation.folders().stream()).toList();
    String advice = "run this command on every machine " + other.switching();
    return findIn(
            other.contents(),
            current,
            revisionOf(backups.catalog()),
            OtherRepository.authRevisionsOf(current),
            Set.of())
        .map(lack -> new Lack(lack.revision(), lack.message(), advice));
  }

  private Optional<Lack> findBeyondPoint(Plan plan, Verdict verdict, Set<Long> ignored)
      throws IOException {
    Catalog catalog = backups.catalog();
    List<Folder> folders = plan.generationIn(catalog).folders();
    Map<Long, Long> users = OtherRepository.authRevisionsOf(folders);
    users.keySet().removeAll(ignored);
    Optional.ofNullable(plan.reports().get(verdict.source()))
        .map(Report::trace)
        .filter(trace -> trace.traits().loggedAuthRevision() > 0)
        .ifPresent(
            trace -> users.merge(trace.cluster(), trace.traits().loggedAuthRevision(), Math::max));
    OtherRepository.Contents there = other.contents();
    Optional<Lack> lack = findIn(there, folders, verdict.reachedRevision(), users, ignored);
    if (lack.isEmpty()
        && plan.opening().oldClusters().stream().anyMatch(there.contested()::contains)
        && catalog.folders().stream().noneMatch(catalog::isContradicted)) {
      return Optional.of(
          new Lack(
              0,
              "the other repository has histories of this cluster that contradict each other",
              "see them with fireweed points, " + other.switching()));
    }
    return lack;
  }

  /// Revisions are compared across cluster ids, because every recovery bumps them.
  ///
  /// @param users the auth revision that the point has of each cluster
  private Optional<Lack> findIn(
      OtherRepository.Contents there,
      List<Folder> folders,
      long revision,
      Map<Long, Long> users,
      Set<Long> ignored) {
    if (there.hasUsersBeyond(users)) {
      return Optional.of(
          new Lack(
              0,
              "the other repository has later changes of users or roles than this point",
              "a restore has them " + other.switching()));
    }
    Optional<UnusedReport> reported = there.findReported(folders, revision);
    if (reported.isPresent()) {
      return Optional.of(
          new Lack(
              reported.get().revision(),
              "in the other repository %s, and this point is %d"
                  .formatted(reported.get().told(), revision),
              "a recovery has those writes " + other.switching()));
    }
    long furthest = there.revisionOf(id -> !ignored.contains(id));
    return furthest > revision
        ? Optional.of(
            new Lack(
                furthest,
                "the other repository has revisions up to %d, and this point is %d"
                    .formatted(furthest, revision),
                "see them with fireweed changes, " + other.switching()))
        : Optional.empty();
  }

  private Optional<Lack> findRenamed(long revision, String advice) throws IOException {
    Catalog all = backups.allClusters();
    List<Folder> further =
        all.folders().stream()
            .filter(one -> one.cluster().equals(plans.cluster()) || one.lastRevision() > revision)
            .toList();
    for (ClusterGeneration generation : new ClusterGenerations(backups.catalog()).current()) {
      Optional<RenamedCluster> found =
          RenamedCluster.find(new Catalog(all.repository(), further, List.of()), generation);
      if (found.isPresent()) {
        return Optional.of(new Lack(found.get().revision(), found.get().message(), advice));
      }
    }
    return Optional.empty();
  }
}
