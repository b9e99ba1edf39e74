package io.fireweed.recovery.check;

import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.context.NodeOptions;
import io.fireweed.recovery.context.OperatorDecisions;
import io.fireweed.recovery.settings.SharedStoreCheck;
import io.fireweed.restore.plan.Plan;
import java.io.IOException;
import java.util.List;

/// Waits for the other machines of a recovery plan, without whose reports no restore point may be
/// chosen. It describes the plan at one moment, so each round of the wait makes a new one.
///
/// @param unreported the machines that have not reported
public record ReportWait(CommandContext context, Plan plan, List<String> unreported) {
  static final Advice WITHOUT_STORE =
      Advice.of(
              "If no first member reaches the store: stop etcd on every machine, name the copy as repository: on one machine, and there run: ")
          .runAnywhere("fireweed recover cancel")
          .and("; then: ")
          .run("fireweed node restore --lost NAMES")
          .and("; on the others, with a copy of that: ")
          .runAnywhere("fireweed node join --from DIR");

  public static ReportWait of(CommandContext context, Plan plan) throws IOException {
    return new ReportWait(context, plan, plan.unreported());
  }

  /// Refuses to wait in a copy of the repository, because no other machine writes to the copy.
  public static void requireNoCopy(CommandContext context, Plan plan) {
    if (context.options().access() == NodeOptions.Access.COPY) {
      throw new RefusedException(
          Code.WAITING_FOR_MACHINES,
          "plan "
              + plan.id()
              + " still waits for reports, so the member cannot be built yet; this machine's report is now in the copy",
          Advice.of(
                  "bring the new files of all folders of the copy into the repository; when the point is fixed there, bring a new copy and run this command again. ")
              .and(WITHOUT_STORE));
    }
  }

  /// Returns true if all machines have reported. Otherwise it pauses, and returns false.
  public boolean hasAllReports() throws IOException {
    if (unreported.isEmpty()) {
      return true;
    }
    context
        .waiter()
        .pause(
            Advice.of(
                    "for the reports of "
                        + unreported
                        + (context.machine().isPod()
                            ? ", whose pods follow by themselves; see their logs. "
                            : ": run this command there too. "))
                .and(howToGoOn())
                .and(SharedStoreCheck.adviceIfUnshared(context, plan)));
    return false;
  }

  private Advice howToGoOn() {
    return OperatorDecisions.leavesNone(unreported, plan.definition(), plan.expected())
        ? Advice.of(
                "No member can start without them. If they are lost, write a plan with other members, after: ")
            .run("fireweed recover cancel REPO")
        : Advice.of(
            "Or go on with --without "
                + String.join(",", unreported)
                + ", which loses the writes after the last backup that only their disks hold; first make sure that no etcd serves there");
  }
}
