package io.fireweed.recovery.check;

import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.text.ListText;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.disks.DiskReporter;
import io.fireweed.recovery.evidence.EarlierReports;
import io.fireweed.restore.plan.Candidate;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.RecoveryPoint;
import io.fireweed.restore.plan.Report;
import io.fireweed.restore.plan.Rewind;
import io.fireweed.restore.plan.Step;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Refuses to fix a restore point that lacks saved writes, or has writes that it must not have.
public final class RecoveryPointCheck {
  private final CommandContext context;
  private final CurrentPlan current;
  private final Plan plan;
  private final Candidate candidate;

  /// The machine whose report has proposed the candidate.
  private final String source;

  public RecoveryPointCheck(CommandContext context, CurrentPlan current, RecoveryPoint point) {
    this.context = context;
    this.current = current;
    this.plan = current.plan();
    this.candidate = point.candidate();
    this.source = point.source();
  }

  /// Refuses to bring back writes that an earlier plan has undone with `--at`. They stay the newest
  /// point of the backups until that plan's cluster is backed up. Until then, a further recovery
  /// uses that cluster's disks without comparing them, and is refused if none survives.
  public void requireNotUndone() throws IOException {
    Optional<Plan> back =
        context
            .findUnsaved()
            .filter(earlier ->
                earlier.definition().at().isPresent() && !earlier.has(Step.CANCELLED, ""));
    Optional<RecoveryPoint> then =
        back.isPresent() ? back.get().findRecoveryPoint() : Optional.empty();
    if (plan.definition().at().isPresent() || then.isEmpty()) {
      return;
    }
    Rewind rewind = back.orElseThrow().definition().rewind().orElseThrow();
    ClusterGeneration generation = context.generationOf(plan);
    if (rewind.undoes(generation, candidate.revision())
        && candidate.revision() < then.get().startRevision()) {
      String id = back.orElseThrow().id();
      throw new RefusedException(
          Code.PLAN_OUTDATED,
          "this recovery would bring back the writes up to revision %d that plan %s has undone: no disk or backup is left of the cluster that went back in time"
              .formatted(candidate.revision(), id),
          Advice.of("to go back again: ")
              .run("fireweed recover cancel REPO")
              .and("; ")
              .run("fireweed recover REPO --at " + rewind.word(generation) + rewind.flags())
              .and(". To have those writes after all, end both plans: ")
              .run("fireweed recover cancel REPO")
              .and("; ")
              .run("fireweed recover cancel REPO --id " + id)
              .and(". Then this command on each machine"));
    }
  }

  /// Refuses a point that the backups have passed. An agent elsewhere may store its spool while the
  /// plan waits, and the next plan then has those writes.
  ///
  /// @param saved the revision that the backups reach now
  public void requireAllSaved(long saved) {
    if (saved > candidate.revision()) {
      throw new RefusedException(
          Code.PLAN_OUTDATED,
          "plan %s would lose writes: the reports end at revision %d, but the backups reach %d now"
              .formatted(plan.id(), candidate.revision(), saved),
          Plan.howToBeginAgain("the next plan has those writes: "));
    }
  }

  /// Refuses a disk that was compared with the backups before a late spool extended them, because
  /// it may hold other writes at those revisions. The disk is accepted if its tail is a segment
  /// with the same rows, or if the same log was reported later.
  ///
  /// @param saved the revision that the backups reach now
  public void requireCompared(long saved) throws IOException {
    Optional<Long> compared =
        EarlierReports.findCompared(plan, source).filter(then -> then < saved);
    if (compared.isEmpty()) {
      return;
    }
    for (Map.Entry<String, Report> one : plan.reports().entrySet()) {
      // The same log on another machine may have been compared since.
      if (List.of(one.getValue().whole().end(), one.getValue().committed().end())
              .contains(candidate.end())
          && one.getValue().witness().isPresent()
          && EarlierReports.findCompared(plan, one.getKey())
              .filter(then -> then >= saved)
              .isPresent()) {
        return;
      }
    }
    // A faster machine may have fixed the point, and added its tail to the backups.
    if (!context.backups().hasSavedEnd(plan, candidate) && !current.isPointChosen()) {
      throw new RefusedException(
          Code.PLAN_OUTDATED,
          "plan %s could lose writes: the backups ended at revision %d when the disks reported, and reach %d now; the disk of %s has not been compared with those writes, and may have others"
              .formatted(plan.id(), compared.get(), saved, source),
          Plan.howToBeginAgain("the next plan compares them: "));
    }
  }

  /// Refuses ticks that a majority of whole logs lack. Ticks hold only committed writes, so every
  /// majority has a log with them.
  public void requireTicksOfTheLogs() throws IOException {
    SortedMap<String, Long> ends = new TreeMap<>();
    for (String name : plan.having(Step.REPORT)) {
      plan.find(Step.REPORT, name)
          .filter(label -> label.find(DiskReporter.BEFORE_TICKS).isPresent())
          .ifPresent(label -> ends.put(name, label.number(DiskReporter.BEFORE_TICKS)));
    }
    // A log that has the ticks shows that the others are old copies.
    if (ends.size() > plan.definition().oldVoters().size() / 2
        && plan.reports().values().stream().allMatch(report -> report.witness().isEmpty())) {
      long end = Collections.max(ends.values());
      throw new RefusedException(
          Code.BACKUPS_MAY_BE_OF_CLONE,
          "plan %s cannot choose a restore point: the agents' temporary increments reach revision %d, but the logs of the majority %s are whole and end by %d. Either a clone wrote those increments, or the disks are old copies"
              .formatted(plan.id(), candidate.revision(), ListText.of(ends.keySet()), end),
          Advice.of("see what they add: ")
              .run("fireweed diff REPO@rev:%d REPO@rev:%d".formatted(end, candidate.revision()))
              .and(". Then: ")
              .run("fireweed recover cancel REPO")
              .and("; to leave that out: ")
              .run("fireweed recover REPO --at rev:" + end)
              .and("; to have it: ")
              .run("fireweed recover REPO --at rev:" + candidate.revision())
              .and(". Then this command on each machine"));
    }
  }
}
