package io.fireweed.recovery.point;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.point.BuiltPoint;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.fault.UnsupportedException;
import io.fireweed.format.wire.Bytes;
import io.fireweed.recovery.plan.Opening;
import io.fireweed.recovery.plan.Plan;
import io.fireweed.recovery.plan.Plans;
import io.fireweed.recovery.plan.Report;
import io.fireweed.recovery.plan.Step;
import java.io.IOException;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/// A cluster that a plan has made, while it has no backups to replace the old ones.
///
/// The record of a restore may be that of a trial. A plan says that its cluster is the one that
/// counts.
final class PlannedHeir {
  private PlannedHeir() {}

  /// {@return why a point of the old backups is not the moment that was asked for}
  static Optional<String> find(Catalog catalog, BuiltPoint point, Moment moment)
      throws IOException {
    // A plan records its restore before any member is built.
    if (moment instanceof Moment.AtRevision
        || moment instanceof Moment.Pinned
        || point.line().folders().stream()
            .allMatch(folder -> folder.all(ObjectKind.RESTORE).isEmpty())) {
      return Optional.empty();
    }
    boolean isUnsaved =
        catalog.restores().values().stream()
            .anyMatch(
                restore ->
                    catalog.origins(restore).contains(point.route().folder())
                        && !catalog.hasBackupsOf(restore.clusterId())
                        && !(moment instanceof Moment.AtTime(Instant time)
                            && time.isBefore(restore.time())));
    try {
      Folder folder = point.route().folder();
      Map<Long, Plan> replaced = new Plans(catalog.repository(), folder.cluster()).replaced();
      Optional<Plan> plan = folder.findClusterId().map(replaced::get);
      if (plan.isEmpty()) {
        return Optional.empty();
      }
      return plan.get().findClusterId().filter(catalog::hasBackupsOf).isPresent()
          ? Optional.empty()
          : findMisfit(plan.get().opening(), point.revision(), moment);
    } catch (CorruptException
        | NotFoundException
        | RefusedException
        | UnsupportedException unread) {
      return Optional.of(
              "a cluster without backups was restored from this one, and the plans cannot be read that tell whether it counts: %s; back that cluster up, or name @rev:%d"
                  .formatted(unread.getMessage(), point.revision()))
          .filter(_ -> isUnsaved);
    }
  }

  /// {@return what the plans say against a restore of the newest point}
  ///
  /// @param doubts hears of plans that cannot be read, which must not stand in the way of backups
  ///     that are whole
  static Optional<String> findObjection(Catalog catalog, BuiltPoint point, Consumer<String> doubts)
      throws IOException {
    Folder folder = point.route().folder();
    try {
      Plans plans = new Plans(catalog.repository(), folder.cluster());
      Optional<String> abandoned =
          plans
              .findMaker(folder.findClusterId().orElse(0L))
              .filter(plan -> plan.has(Step.ABANDONED, ""))
              .map(
                  plan ->
                      "this is the cluster that was given up with plan %s; for the one before it, add --history %s; for this one after all, --history %s"
                          .formatted(plan.id(), plan.opening().history(), folder.id()));
      return abandoned.isPresent() ? abandoned : findReported(plans, point);
    } catch (CorruptException
        | NotFoundException
        | RefusedException
        | UnsupportedException unread) {
      doubts.accept(
          "a plan may have given this cluster up, or hold later writes, and is unreadable: "
              + unread.getMessage());
      return Optional.empty();
    }
  }

  /// A recovery that was not finished has stored what a disk holds beyond the backups.
  private static Optional<String> findReported(Plans plans, BuiltPoint point) throws IOException {
    for (Plan plan : plans.all().reversed()) {
      if (!plan.hasReplaced()
          && !plan.has(Step.ABANDONED, "")
          && point.line().folders().stream()
              .anyMatch(folder -> folder.id().equals(plan.opening().history()))) {
        for (Map.Entry<String, Report> report : plan.reports().entrySet()) {
          long revision = report.getValue().committed().revision();
          if (revision > point.line().lastRevision()) {
            return Optional.of(
                "the disk of %s has reported revision %d to plan %s, and this point is %d; for those writes, run on each machine: fireweed node recover"
                    .formatted(
                        Bytes.ofUtf8(report.getKey()), revision, plan.id(), point.revision()));
          }
        }
      }
    }
    return Optional.empty();
  }

  private static Optional<String> findMisfit(Opening plan, long revision, Moment moment) {
    if (moment instanceof Moment.AtTime(Instant time) && !time.isAfter(plan.time())) {
      return Optional.empty();
    }
    return plan.at()
        .filter(at -> at < revision)
        .map(
            at ->
                "plan %s went back to revision %d, and this point has the writes that it undid; back its cluster up, or name @rev:%<d, or @rev:%d for those writes"
                    .formatted(plan.id(), at, revision))
        .or(
            () ->
                Optional.of(
                        "plan %s has replaced this cluster, and its cluster has no backup yet; back that up, or name @rev:%d"
                            .formatted(plan.id(), revision))
                    .filter(_ -> moment instanceof Moment.AtTime));
  }
}
