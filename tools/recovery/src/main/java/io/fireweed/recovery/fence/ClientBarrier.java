package io.fireweed.recovery.fence;

import io.fireweed.archive.object.Label;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.Step;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Keeps restored members from starting while a client of the old ones runs.
///
/// A machine stops its clients before it reports, and the point waits for every report. Such a
/// report has format 2, which a release without `clients:` refuses to read. A plan with one has a
/// barrier, and there a report in format 1 is not enough: its machine may not know of clients.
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
    List<String> unkept = new ArrayList<>();
    for (String name : exists() ? plan.having(Step.REPORT) : List.<String>of()) {
      if (!plan.has(Step.WITHOUT, name)
          && plan.find(Step.REPORT, name).filter(ClientBarrier::confirmsStoppedClients).isEmpty()
          && plan.findRenewed(Step.REPORT, name)
              .filter(ClientBarrier::confirmsStoppedClients)
              .isEmpty()) {
        unkept.add(name);
      }
    }
    return unkept;
  }
}
