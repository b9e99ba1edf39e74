package io.fireweed.restore.plan;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.compare.Agreement;
import io.fireweed.archive.compare.GracePeriods;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.Position;
import io.fireweed.archive.object.Repository;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.RefusedException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// What a disk has added to the backups for a plan that made no cluster. It lies in the repository,
/// and the disk may have died since.
///
/// If old copies pass those writes, monitoring, `restore @latest` and `node wait` report that for a
/// day, provided that a segment holds their revisions.
public record UnusedReport(Plan plan, String nameInPlan, Report report) {
  /// {@return those of some plans, the furthest first}
  public static List<UnusedReport> all(List<Plan> plans) throws IOException {
    List<UnusedReport> found = new ArrayList<>();
    for (Plan plan : plans) {
      if (!plan.hasReplaced()) {
        plan.reports()
            .forEach((nameInPlan, report) -> found.add(new UnusedReport(plan, nameInPlan, report)));
      }
    }
    found.removeIf(one -> one.report.committed().tail().isEmpty());
    found.sort(Comparator.comparingLong(UnusedReport::revision).reversed());
    return found;
  }

  /// {@return the last that the disk knew to be committed}
  public long revision() {
    return report.committed().revision();
  }

  /// {@return whether its plan was for those backups, in the same repository}
  public boolean isFor(ClusterGeneration generation) {
    return generation.folders().stream()
        .anyMatch(folder -> folder.id().equals(plan.definition().history()));
  }

  /// {@return whether its disk was of the cluster of some backups} Histories have other ids in the
  /// other repository.
  public boolean isOf(List<Folder> folders) {
    return folders.stream()
        .anyMatch(folder -> folder.findClusterId().equals(Optional.of(report.trace().cluster())));
  }

  /// {@return where it ends, if that can be read} See [#findDamage] for when it cannot.
  public Optional<Position> findEnd(Repository repository) throws IOException {
    try {
      return Optional.of(readEnd(repository));
    } catch (CorruptException | NotFoundException | RefusedException unread) {
      return Optional.empty();
    }
  }

  /// {@return why the reported writes cannot be compared, if their object is damaged}
  public Optional<String> findDamage(Repository repository) throws IOException {
    try {
      Position _ = readEnd(repository);
      return Optional.empty();
    } catch (CorruptException damaged) {
      return Optional.of(
          told() + ", but those writes were not compared: " + FailureText.of(damaged));
    } catch (NotFoundException | RefusedException expiredOrEncrypted) {
      return Optional.empty();
    }
  }

  private Position readEnd(Repository repository) throws IOException {
    return Position.of(
        repository.label(plan.tailPrefix(), report.committed().tail().orElseThrow()));
  }

  /// {@return whether the backups have gone on with other writes in the place of its last}
  public boolean differsFrom(Catalog catalog, ClusterGeneration generation) throws IOException {
    return findParting(catalog, generation).isPresent();
  }

  /// {@return whether the backups have saved other writes in place of the reported ones within
  /// their last day} Nothing can mend that loss, so the alarm must end some time.
  public boolean wasLatelyPassed(Catalog catalog, ClusterGeneration generation) throws IOException {
    if (isForced() || !isFor(generation)) {
      return false;
    }
    Optional<ObjectName> parting = findParting(catalog, generation);
    return parting.isPresent()
        && generation
            .reached()
            .isBefore(generation.timeOf(parting.get()).plus(GracePeriods.SETTLED));
  }

  public String toldPassed() {
    return StoredSentences.overwritten(told());
  }

  private Optional<ObjectName> findParting(Catalog catalog, ClusterGeneration generation)
      throws IOException {
    Optional<Position> end = findEnd(catalog.repository());
    for (Folder folder : end.isPresent() ? generation.folders() : List.<Folder>of()) {
      for (ObjectName name : catalog.listedAt(folder, revision()).holders(revision())) {
        try {
          Position saved = catalog.position(folder, name, revision());
          return Optional.of(name)
              .filter(_ -> saved.compareRows(end.orElseThrow()) == Agreement.DIFFERENT);
        } catch (CorruptException | NotFoundException | RefusedException unread) {
          // Another may hold it.
        }
      }
    }
    return Optional.empty();
  }

  /// A forced member may be why its plan was cancelled.
  public boolean isForced() {
    return report.trace().traits().isForced();
  }

  public String told() {
    return StoredSentences.reportedEarlier(nameInPlan, revision(), plan.id());
  }
}
