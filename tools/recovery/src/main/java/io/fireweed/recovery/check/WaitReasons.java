package io.fireweed.recovery.check;

import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.recovery.probe.HashAgreement;
import io.fireweed.recovery.probe.HashAgreement.Result.Pending;
import io.fireweed.restore.plan.Plan;

/// Puts into words why a command keeps waiting for the members.
public final class WaitReasons {
  public static final Pending FOR_QUORUM =
      new Pending(Code.NO_QUORUM, Advice.of(HashAgreement.FOR_QUORUM));

  private WaitReasons() {}

  public static Pending forTheClusterOf(Plan open) {
    return new Pending(
        Code.RECOVERY_IN_PROGRESS,
        Advice.of("for plan " + open.id() + " to make its cluster; if it is not wanted: ")
            .run("fireweed recover cancel REPO"));
  }

  static Pending of(ClusterCheck.Objection objection) {
    return objection.kind() == ClusterCheck.Kind.NOT_SAVED
        ? forTheBackups(objection.finding())
        : forOne(objection.finding());
  }

  public static Pending forTheBackups(Finding finding) {
    return new Pending(
        finding.code(),
        Advice.of(
                "for the cluster of the backups: %s. To use the running cluster, and give up what it lacks, add --accept-other-history. Otherwise, "
                    .formatted(finding.message()))
            .and(finding.hint()));
  }

  static Pending forOne(Finding finding) {
    Advice hint = finding.hint();
    return new Pending(
        finding.code(),
        Advice.of(
                "for one cluster: "
                    + finding.message()
                    + (Character.isUpperCase(hint.text().charAt(0)) ? ". " : "; "))
            .and(hint));
  }
}
