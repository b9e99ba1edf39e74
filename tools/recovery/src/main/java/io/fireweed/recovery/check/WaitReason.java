package io.fireweed.recovery.check;

import io.fireweed.archive.compare.Lookup;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.recovery.probe.HashAgreement;
import io.fireweed.recovery.probe.HashAgreement.Result.Pending;
import io.fireweed.restore.plan.Plan;
import java.util.Optional;

/// Why a command keeps waiting for the members.
///
/// @param certainFlaw finds out whether the cluster is certainly the wrong one, so that waiting
///   cannot help. That may cost a download, so only a command that can act on it asks.
public record WaitReason(Pending pending, Lookup.Reader<Finding> certainFlaw) {
  public static final WaitReason FOR_QUORUM =
      of(Code.NO_QUORUM, Advice.of(HashAgreement.FOR_QUORUM));

  /// @param what completes "waiting", as in "for a quorum"
  static WaitReason of(Code code, Advice what) {
    return new WaitReason(new Pending(code, what), Optional::empty);
  }

  WaitReason withFlaw(Lookup.Reader<Finding> flaw) {
    return new WaitReason(pending, flaw);
  }

  public static WaitReason forTheClusterOf(Plan open) {
    return of(
        Code.RECOVERY_IN_PROGRESS,
        Advice.of("for plan " + open.id() + " to make its cluster; if it is not wanted: ")
            .run("fireweed recover cancel REPO"));
  }

  public static WaitReason forTheBackups(Finding finding) {
    return of(
        finding.code(),
        Advice.of(
                "for the cluster of the backups: %s. To use the running cluster, and give up what it lacks, add --accept-other-history. Otherwise, "
                    .formatted(finding.message()))
            .and(finding.hint()));
  }

  static WaitReason forOne(Finding finding) {
    String joint = Character.isUpperCase(finding.hint().text().charAt(0)) ? ". " : "; ";
    return of(
        finding.code(),
        Advice.of("for one cluster: " + finding.message() + joint).and(finding.hint()));
  }

  static WaitReason forTheNewClusterAlone(Advice because) {
    return of(Code.REPLACED_CLUSTER_RUNNING, Advice.of("for the new cluster alone; ").and(because));
  }
}
