package io.fireweed.restore.plan;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.catalog.ClusterGenerations;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.compare.GracePeriods;
import io.fireweed.archive.health.Alarms;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Label;
import io.fireweed.backup.job.BackupHints;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.fault.UnsupportedException;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/// An alarm about the backups of a cluster that must not run. Either a plan has replaced the
/// cluster and it is still being backed up, or the cluster was abandoned and its backups are the
/// newest.
///
/// The alarm about a replaced cluster ends when the plan is abandoned, or when that cluster's
/// backups have stopped for 20 runs and at least 10 minutes. The alarm about an abandoned cluster
/// lasts until its backups are deleted or replaced.
public record ReplacedBackups(Code code, String text, Advice hint) {

  /// {@return the first such alarm in a catalog} Unreadable plans are ignored here, because
  /// `doctor` reports them.
  public static Optional<ReplacedBackups> find(Catalog catalog, String cluster, Instant now)
      throws IOException {
    try {
      Plans plans = new Plans(catalog.repository(), cluster);
      Optional<ReplacedBackups> running =
          findRunning(catalog, plans.all(), head -> isAlarming(head, now));
      return running.isPresent() ? running : findAbandoned(catalog, plans);
    } catch (CorruptException
        | NotFoundException
        | RefusedException
        | UnsupportedException unread) {
      // The caller must still be able to report the state of the backups.
      return Optional.empty();
    }
  }

  /// {@return whether a head is recent enough for an alarm}
  public static boolean isAlarming(Head head, Instant now) {
    return head.reached().plus(Alarms.silence(head.every())).isAfter(now);
  }

  /// {@return an alarm for the first replaced cluster that is still being backed up, judging by the
  /// heads that `isRecent` accepts}
  public static Optional<ReplacedBackups> findRunning(
      Catalog catalog, List<Plan> plans, Predicate<Head> isRecent) throws IOException {
    Map<Long, Plan> replaced = Plans.replaced(plans);
    for (Folder folder : catalog.folders()) {
      Optional<Head> head = folder.head().filter(isRecent);
      Optional<Plan> plan = head.map(Head::clusterId).map(replaced::get);
      if (plan.isPresent()
          && BannedExtract.explains(
              catalog, plan.get(), head.orElseThrow().clusterId(), folder.lastRevision())) {
        if (!new ClusterGenerations(catalog).isReplaced(folder)) {
          return Optional.of(
              new ReplacedBackups(
                  Code.CLUSTER_TOKEN_REUSED,
                  "%s backs up a cluster with an id that plan %s has replaced, so the guard refuses its members"
                      .formatted(folder.told(), plan.get().id()),
                  Advice.of(BackupHints.NEW_TOKEN)));
        }
      } else if (plan.isPresent() && hasReadSince(plan.get(), head.orElseThrow())) {
        return Optional.of(
            new ReplacedBackups(
                Code.REPLACED_CLUSTER_RUNNING,
                "the cluster that plan %s has replaced is running, and %s still backs it up: two clusters may take writes, and the guard refuses the old one's members"
                    .formatted(plan.get().id(), folder.told()),
                Advice.of("stop the old members, and bring their machines in: ")
                    .run("fireweed node join")
                    .and(". Or, if that plan was a rehearsal: ")
                    .and(plan.get().howToAbandon())));
      }
    }
    return Optional.empty();
  }

  private static Optional<ReplacedBackups> findAbandoned(Catalog catalog, Plans plans)
      throws IOException {
    Map<Long, Plan> abandoned = Plans.abandoned(plans.all());
    for (ClusterGeneration generation :
        abandoned.isEmpty()
            ? List.<ClusterGeneration>of()
            : new ClusterGenerations(catalog).current()) {
      Optional<Plan> maker = generation.folders().getFirst().findClusterId().map(abandoned::get);
      if (maker.isPresent()) {
        return Optional.of(
            new ReplacedBackups(
                Code.SEVERAL_HISTORIES,
                "the newest backups, in history %s, belong to the cluster that was given up with plan %s"
                    .formatted(Bytes.ofUtf8(generation.id()), maker.get().id()),
                Advice.of("keep its members stopped. Once the right cluster runs, accept it: ")
                    .run("fireweed accept -c FILE")));
      }
    }
    return Optional.empty();
  }

  /// {@return whether a backup has read from a quorum after the plan's machines reported their
  /// members as stopped}
  static boolean hasReadSince(Plan plan, Head head) throws IOException {
    List<Label> reports = new ArrayList<>();
    for (String name : plan.having(Step.REPORT)) {
      plan.find(Step.REPORT, name)
          .filter(label -> label.find("time").isPresent())
          .ifPresent(reports::add);
    }
    Instant stopped =
        reports.stream()
            .map(report -> report.time("time"))
            .max(Comparator.naturalOrder())
            .orElse(plan.definition().time());
    return head.reached().isAfter(stopped.plus(GracePeriods.LATE_BACKUP))
        && reports.stream().noneMatch(report -> report.all("read").contains(readOf(head)));
  }

  /// {@return the text with which a report records when a head's machine last read the cluster}
  public static String readOf(Head head) {
    return head.history() + " " + head.reached().toEpochMilli();
  }
}
