package io.fireweed.recovery.evidence;

import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.schema.ClusterId;
import io.fireweed.format.text.ShellWord;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.Report;
import java.io.IOException;
import java.util.Optional;

/// Refuses to go on with a plan if this machine has writes that its disk report does not include.
public final class ReportedDirectoryCheck {
  private final OldDirectory old;
  private final CommandContext context;
  private final Plan plan;
  private final String memberName;
  private final DirectoryReader reader;

  public ReportedDirectoryCheck(OldDirectory old) {
    this.old = old;
    this.context = old.context();
    this.plan = old.plan();
    this.memberName = old.memberName();
    this.reader = old.reader();
  }

  /// Refuses to go on if the data directory has writes that this machine's report to the recovery
  /// plan does not include.
  public void requireAsReported() throws IOException {
    Report report = plan.reports().get(memberName);
    requireNoUnreportedCluster(report == null ? 0 : report.trace().cluster());
    if (report != null && old.counts(Optional.of(context.machine().place()))) {
      long end = context.directories().logEnd();
      if (end > report.logEnd()) {
        throw new RefusedException(
            Code.DATA_DIR_HAS_MORE_WRITES,
            "the log in "
                + context.machine().place().walDir()
                + " ends at entry "
                + end
                + ", but this machine has reported "
                + report.logEnd()
                + ": the old member has run since, or its disk was not there",
            plan.findClusterId().filter(context.backups().catalog()::hasBackupsOf).isPresent()
                ? Advice.of(
                        "the new cluster has backups by now, so a new plan would lack that disk too; ")
                    .and(LeftoverDirectory.howToSalvage(context.machine().place()))
                    .and(". To go on, and lose them: --directory ignore")
                : Advice.of("to get those writes too: ")
                    .run("fireweed recover cancel REPO")
                    .and(
                        "; stop every member; then this command on each machine. To go on, and lose them: --directory ignore"));
      }
    }
  }

  /// Refuses the recovery plan if this machine has reported no data, although an earlier plan has
  /// set its data directory aside. This happens if a plan with `--at` is cancelled after the
  /// report.
  public void requireNoneUnread() throws IOException {
    Report report = plan.reports().get(memberName);
    boolean hasReportedNoData = report != null && report.trace().cluster() == 0;
    if (!hasReportedNoData || context.directories().findRemains().isPresent()) {
      return;
    }
    Optional<MemberDir> kept = old.find();
    if (old.isWanted() && reader.findCluster(kept).isPresent()) {
      throw new RefusedException(
          Code.PLAN_OUTDATED,
          "plan %s has not read %s, which may have the newest writes"
              .formatted(plan.id(), kept.orElseThrow().dataDir()),
          Advice.of("the next plan reads it: ")
              .run("fireweed recover cancel REPO")
              .and("; then this command on each machine"));
    }
  }

  /// Refuses a data directory with writes of a cluster that the plan does not know. A temporary
  /// cluster may have run on this machine during the outage, or while the plan was waiting.
  private void requireNoUnreportedCluster(long reported) throws IOException {
    MemberDir place = context.machine().place();
    Optional<Long> own = plan.findClusterId();
    Optional<Long> unknown =
        reader.findCluster(Optional.of(place)).filter(id -> !old.isOldCluster(id));
    if (unknown.isEmpty() || unknown.get() == reported || unknown.equals(own)) {
      return;
    }
    if (old.isWanted() && reader.hasOwnWrites(place)) {
      throw new RefusedException(
          Code.DATA_DIR_OF_OTHER_CLUSTER,
          "%s is unknown to plan %s: it belongs to cluster %s, and has writes of its own"
              .formatted(place.dataDir(), plan.id(), new ClusterId(unknown.get())),
          Advice.of("look at them: ")
              .run("fireweed ls " + ShellWord.of(place.dataDir()))
              .and(
                  ". To go on, and leave them out, add --directory ignore. If that cluster is to stay: ")
              .run("fireweed recover cancel REPO"));
    }
  }
}
