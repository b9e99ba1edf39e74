package io.fireweed.recovery.fence;

import io.fireweed.archive.object.Label;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.Step;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Keeps the new members from starting while a client of the old cluster still runs.
///
/// A machine stops its clients before it reports, and the recovery point waits for every report. A
/// machine with clients writes its report in format 2, which releases without `clients:` refuse to
/// read. Once a plan has such a report, it has a barrier: reports in format 1 are no longer enough,
/// because their machines may run a release that does not stop clients.
public record ClientBarrier(CommandContext context, Plan plan) {
  private static final int FORMAT = 2;

  /// {@return a step `down` or `report`, in the format that this plan needs}
  public Label inRequiredFormat(Label step) throws IOException {
    return context.clients().isPresent() || exists() ? step.inFormat(FORMAT) : step;
  }

  private boolean exists() throws IOException {
    for (String name : plan.having(Step.REPORT)) {
      if (plan.find(Step.REPORT, name).filter(ClientBarrier::confirmsStoppedClients).isPresent()) {
        return true;
      }
    }
    return false;
  }

  private static boolean confirmsStoppedClients(Label report) {
    return report.format() >= FORMAT;
  }

  /// Stops the clients and rewrites this machine's report, if the report is older than the barrier.
  public void upgradeReport(String ownName) throws IOException {
    Optional<Label> own =
        plan.find(Step.REPORT, ownName).filter(report -> !confirmsStoppedClients(report));
    if (own.isPresent() && confirmsStoppedClients(inRequiredFormat(own.get()))) {
      context.stopClients();
      plan.renew(Step.REPORT, ownName, inRequiredFormat(own.get()));
    }
  }

  /// {@return the machines that take part, and whose reports say nothing of their clients}
  public List<String> unconfirmed() throws IOException {
    List<String> machines = new ArrayList<>();
    for (String name : exists() ? plan.having(Step.REPORT) : List.<String>of()) {
      if (!plan.has(Step.WITHOUT, name)
          && plan.find(Step.REPORT, name).filter(ClientBarrier::confirmsStoppedClients).isEmpty()
          && plan.findRenewed(Step.REPORT, name)
              .filter(ClientBarrier::confirmsStoppedClients)
              .isEmpty()) {
        machines.add(name);
      }
    }
    return machines;
  }
}
