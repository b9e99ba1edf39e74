package io.fireweed.recovery.disks;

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
public record ReportedDirectoryCheck(CommandContext context, Plan plan, OldDirectory old) {

  public ReportedDirectoryCheck(OldDirectory old) {
    this(old.context(), old.plan(), old);
  }

  /// Refuses to go on if the data directory has writes that this machine's report to the recovery
  /// plan does not include.
  public void requireAsReported() throws IOException {
    SeenDirectory own = old.disks().own();
    Optional<Report> report = old.findReport();
    requireNoUnreportedCluster(own, report.map(one -> one.trace().cluster()).orElse(0L));
    if (report.isPresent() && old.counts(own) && own.logEnd() > report.get().logEnd()) {
      throw new RefusedException(
          Code.DATA_DIR_HAS_MORE_WRITES,
          "the log in %s ends at entry %d, but this machine has reported %d: the old member has run since, or its disk was not there"
              .formatted(own.place().walDir(), own.logEnd(), report.get().logEnd()),
          plan.findClusterId().filter(context.backups().catalog()::hasBackupsOf).isPresent()
              ? Advice.of(
                      "the new cluster has backups by now, so a new plan would lack that disk too; ")
                  .and(own.howToSalvage())
                  .and(". To go on, and lose them: --directory ignore")
              : Advice.of("to get those writes too: ")
                  .run("fireweed recover cancel REPO")
                  .and(
                      "; stop every member; then this command on each machine. To go on, and lose them: --directory ignore"));
    }
  }

  /// Refuses the recovery plan if this machine has reported no data, although an earlier plan has
  /// set its data directory aside. This happens if a plan with `--at` is cancelled after the
  /// report.
  public void requireNoneUnread() throws IOException {
    boolean hasReportedNoData =
        old.findReport().filter(report -> report.trace().cluster() == 0).isPresent();
    if (!hasReportedNoData || context.directories().findRemains().isPresent()) {
      return;
    }
    if (old.isWanted() && old.findCluster().isPresent()) {
      throw new RefusedException(
          Code.PLAN_OUTDATED,
          "plan %s has not read %s, which may have the newest writes"
              .formatted(plan.id(), old.find().orElseThrow().path()),
          Plan.howToBeginAgain("the next plan reads it: "));
    }
  }

  /// Refuses a data directory with writes of a cluster that the plan does not know. A temporary
  /// cluster may have run on this machine during the outage, or while the plan was waiting.
  private void requireNoUnreportedCluster(SeenDirectory own, long reported) throws IOException {
    Optional<Long> unknown =
        own.findCluster().filter(id -> !old.isOldCluster(id) && id != reported);
    if (unknown.isEmpty() || unknown.equals(plan.findClusterId())) {
      return;
    }
    if (old.isWanted() && own.hasOwnWrites()) {
      throw new RefusedException(
          Code.DATA_DIR_OF_OTHER_CLUSTER,
          "%s is unknown to plan %s: it belongs to cluster %s, and has writes of its own"
              .formatted(own.path(), plan.id(), new ClusterId(unknown.get())),
          Advice.of("look at them: ")
              .run("fireweed ls " + ShellWord.of(own.path()))
              .and(
                  ". To go on, and leave them out, add --directory ignore. If that cluster is to stay: ")
              .run("fireweed recover cancel REPO"));
    }
  }
}
