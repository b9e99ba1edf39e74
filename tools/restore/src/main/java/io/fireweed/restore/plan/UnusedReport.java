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

/// A report with writes beyond the backups, made to a plan that never replaced the cluster. The
/// repository may hold the only copy of those writes, because the disk may have failed since.
///
/// If members start from old copies and reuse those revisions for other writes, monitoring,
/// `restore @latest` and `node wait` report the loss for a day, provided that a segment holds those
/// revisions.
public record UnusedReport(Plan plan, String nameInPlan, Report report) {
  /// {@return the unused reports of the given plans, the highest revision first}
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

  /// {@return the last revision that the disk knew to be committed}
  public long revision() {
    return report.committed().revision();
  }

  /// {@return whether the report's plan was to restore these backups} The plan and the backups must
  /// be in the same repository.
  public boolean isFor(ClusterGeneration generation) {
    return generation.folders().stream()
        .anyMatch(folder -> folder.id().equals(plan.definition().history()));
  }

  /// {@return whether the report's disk has the cluster id of one of these folders} Unlike
  /// [#isFor], this works across the two repositories, whose histories have different ids.
  public boolean isOf(List<Folder> folders) {
    return folders.stream()
        .anyMatch(folder -> folder.findClusterId().equals(Optional.of(report.trace().cluster())));
  }

  /// {@return the position at which the reported writes end, if their object can be read}
  /// [#findDamage] explains a damaged object.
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

  /// {@return whether the backups have other writes than the disk had at its last committed
  /// revision}
  public boolean differsFrom(Catalog catalog, ClusterGeneration generation) throws IOException {
    return findConflictingObject(catalog, generation).isPresent();
  }

  /// {@return whether the backups have saved other writes in place of the reported ones within
  /// their last day} Nothing can undo that loss, so the alarm needs a time limit.
  public boolean wasLatelyPassed(Catalog catalog, ClusterGeneration generation) throws IOException {
    if (isForced() || !isFor(generation)) {
      return false;
    }
    Optional<ObjectName> conflicting = findConflictingObject(catalog, generation);
    return conflicting.isPresent()
        && generation
            .reached()
            .isBefore(generation.timeOf(conflicting.get()).plus(GracePeriods.SETTLED));
  }

  public String toldPassed() {
    return StoredSentences.overwritten(told());
  }

  private Optional<ObjectName> findConflictingObject(Catalog catalog, ClusterGeneration generation)
      throws IOException {
    Optional<Position> end = findEnd(catalog.repository());
    for (Folder folder : end.isPresent() ? generation.folders() : List.<Folder>of()) {
      for (ObjectName name : catalog.listedAt(folder, revision()).holders(revision())) {
        try {
          Position saved = catalog.position(folder, name, revision());
          return Optional.of(name)
              .filter(_ -> saved.compareRows(end.orElseThrow()) == Agreement.DIFFERENT);
        } catch (CorruptException | NotFoundException | RefusedException unread) {
          // Another object may hold the same revision.
        }
      }
    }
    return Optional.empty();
  }

  /// {@return whether the member was started with `--force-new-cluster`} The operator may have
  /// cancelled the plan for that very reason.
  public boolean isForced() {
    return report.trace().traits().isForced();
  }

  public String told() {
    return StoredSentences.reportedEarlier(nameInPlan, revision(), plan.id());
  }
}
