package io.fireweed.recovery.check;

import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.text.ListText;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plan;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// Refuses to choose a restore point if the disk reports show that the plan has the wrong members.
public record ReportsCheck(Plan plan) {
  /// Refuses a report from an address that its member has left, because that machine's disk may
  /// lack the member's last writes.
  public void requireFromLastAddresses() throws IOException {
    if (!plan.misreported().isEmpty()) {
      throw new RefusedException(
          Code.PLAN_OUTDATED,
          "plan "
              + plan.id()
              + " cannot choose a restore point: the reports of "
              + String.join(", ", plan.misreported())
              + " came from former addresses, not from where those members ran last",
          Advice.of("the next plan knows the new ones: ")
              .run("fireweed recover cancel REPO")
              .and("; then this command on each machine that has a member now"));
    }
  }

  /// Refuses if a disk knows voters that the plan has not counted, because they may have a quorum.
  public void requireNoUncountedVoters() throws IOException {
    Optional<List<Peer>> later = plan.findLaterVoters(0);
    if (later.isPresent()) {
      List<Peer> unknown = plan.definition().unknown(later.get());
      throw new RefusedException(
          Code.PLAN_OUTDATED,
          "plan "
              + plan.id()
              + " cannot choose a restore point: it counts the voters that the backups saw, but a disk also knows "
              + ListText.of(Peer.names(unknown))
              + " at "
              + ListText.of(unknown.stream().flatMap(voter -> voter.peerUrls().stream()).toList()),
          Advice.of("the next plan counts them: ")
              .run("fireweed recover cancel REPO")
              .and("; then this command on each machine, theirs too"));
    }
  }

  /// Refuses if all first members work from copies of the repository, because such machines can
  /// only join a cluster.
  public void requireFirstMember() throws IOException {
    if (plan.starters().isEmpty()) {
      throw new RefusedException(
          Code.PLAN_OUTDATED,
          "plan "
              + plan.id()
              + " cannot start a cluster: none of its first members reaches the repository",
          Advice.of("choose others after: ")
              .run("fireweed recover cancel REPO")
              .and(". ")
              .and(ReportWait.WITHOUT_STORE));
    }
  }
}
