package io.fireweed.recovery.evidence;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.catalog.ClusterGenerations;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.format.fault.Advice;
import io.fireweed.recovery.saved.BackupView;
import io.fireweed.recovery.saved.OtherRepository;
import io.fireweed.restore.compare.Lack;
import io.fireweed.restore.compare.Policy;
import io.fireweed.restore.compare.Source;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.Plans;
import io.fireweed.restore.plan.RecoveryPoint;
import io.fireweed.restore.plan.Report;
import io.fireweed.restore.plan.UnusedReport;
import io.fireweed.restore.point.RenamedCluster;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Looks for writes that a recovery's restore point lacks, in the other repository and in backups
/// that are stored under another `cluster.name`.
///
/// The revision bump takes the recovered cluster beyond the revisions of both repositories.
public final class RemoteBackups {
  private final BackupView backups;
  private final Plans plans;
  private final OtherRepository other;

  public RemoteBackups(BackupView backups, Plans plans) {
    this.backups = backups;
    this.plans = plans;
    this.other = backups.other();
  }

  /// Returns the checks that run before a recovery plan is opened. They look for later backups in
  /// the other repository and under other cluster names.
  Map<Source, Policy.Check> checksBeforePlan() {
    return Map.of(
        Source.OTHER_REPOSITORY,
        this::findBeyondBackups,
        Source.OTHER_CLUSTER_NAME,
        () -> findRenamed(0, "unless that is a clone, set cluster.name to that on every machine"));
  }

  /// Returns the checks that compare a plan's restore point with the other repository, and with the
  /// backups under other cluster names.
  public Map<Source, Policy.Check> checksOf(Plan plan, RecoveryPoint recoveryPoint)
      throws IOException {
    long revision = recoveryPoint.reachedRevision();
    Set<Long> ignored = ignoredClusters(plan);
    // Later backups are not looked for elsewhere if the plan has `--at`, or if its own repository
    // is ahead of the restore point, because that loss is either intended or reported already.
    boolean isNewest = plan.definition().at().isEmpty() && !hasBackupsBeyond(revision, ignored);
    return Map.of(
        Source.OTHER_REPOSITORY,
            () -> isNewest ? findBeyondPoint(plan, recoveryPoint, ignored) : Optional.empty(),
        Source.OTHER_CLUSTER_NAME, () -> isNewest ? findRenamed(revision, "") : Optional.empty());
  }

  private boolean hasBackupsBeyond(long revision, Set<Long> ignored) {
    return backups.catalog().wanted().stream()
        .filter(folder -> folder.findClusterId().filter(ignored::contains).isEmpty())
        .anyMatch(folder -> folder.lastRevision() > revision);
  }

  /// {@return the highest revision that a repository has saved or seen}
  static long revisionOf(Catalog catalog) {
    return catalog.wanted().stream().mapToLong(Folder::lastRevision).max().orElse(0);
  }

  /// Returns the clusters whose backups do not count as missing writes: abandoned clusters, and
  /// clusters that the given plan or a later plan has created.
  private Set<Long> ignoredClusters(Plan plan) throws IOException {
    Set<Long> ignored = new HashSet<>(Plans.abandoned(plans.all()).keySet());
    ignored.addAll(Plans.abandoned(other.plans()).keySet());
    for (Plan one : plans.all()) {
      if (one.definition().number() >= plan.definition().number()) {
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
        .map(lack -> new Lack(lack.revision(), lack.message(), Advice.of(advice)));
  }

  private Optional<Lack> findBeyondPoint(Plan plan, RecoveryPoint recoveryPoint, Set<Long> ignored)
      throws IOException {
    Catalog catalog = backups.catalog();
    List<Folder> folders = plan.generationIn(catalog).folders();
    Map<Long, Long> users = OtherRepository.authRevisionsOf(folders);
    users.keySet().removeAll(ignored);
    Report source = plan.reports().get(recoveryPoint.source());
    if (source != null && source.trace().traits().loggedAuthRevision() > 0) {
      users.merge(
          source.trace().cluster(), source.trace().traits().loggedAuthRevision(), Math::max);
    }
    OtherRepository.Contents there = other.contents();
    Optional<Lack> lack = findIn(there, folders, recoveryPoint.reachedRevision(), users, ignored);
    if (lack.isEmpty() && isContestedOnlyIn(there, plan, catalog)) {
      return Optional.of(
          new Lack(
              0,
              "the other repository has histories of this cluster that contradict each other",
              Advice.of("see them with fireweed points, " + other.switching())));
    }
    return lack;
  }

  private static boolean isContestedOnlyIn(OtherRepository.Contents there, Plan plan, Catalog own) {
    return plan.definition().oldClusters().stream().anyMatch(there.contested()::contains)
        && own.folders().stream().noneMatch(own::isContradicted);
  }

  /// Finds writes in the other repository that a restore point lacks. Revisions can be compared
  /// across cluster ids, because every recovery starts its cluster above the earlier revisions.
  ///
  /// @param users the auth revision that the restore point includes, by cluster id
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
              Advice.of("a restore has them " + other.switching())));
    }
    Optional<UnusedReport> reported = there.findReported(folders, revision);
    if (reported.isPresent()) {
      return Optional.of(
          new Lack(
              reported.get().revision(),
              "in the other repository %s, and this point is %d"
                  .formatted(reported.get().told(), revision),
              Advice.of("a recovery has those writes " + other.switching())));
    }
    long furthest = there.revisionOf(id -> !ignored.contains(id));
    if (furthest <= revision) {
      return Optional.empty();
    }
    return Optional.of(
        new Lack(
            furthest,
            "the other repository has revisions up to %d, and this point is %d"
                .formatted(furthest, revision),
            Advice.of("see them with fireweed changes, " + other.switching())));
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
        return Optional.of(
            new Lack(found.get().revision(), found.get().message(), Advice.of(advice)));
      }
    }
    return Optional.empty();
  }
}
