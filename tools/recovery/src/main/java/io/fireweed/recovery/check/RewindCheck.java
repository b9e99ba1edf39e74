package io.fireweed.recovery.check;

import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.context.NodeOptions;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.settings.PlanRole;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.Step;
import io.fireweed.restore.salvage.UncommittedTail;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Keeps an outage from carrying out a plan with `--at` that the operator has given up.
///
/// An operator who goes back in time writes the plan, and then stops healthy members. If the
/// cluster has run on after the plan was written, and then a member is lost or has lost its quorum,
/// the operator more likely wants the newest point. Only `--plan` then lets the plan go on.
///
/// Each machine judges its own member before it changes anything, and notes the result in its disk
/// report. The machine that chooses the restore point judges all reports.
public final class RewindCheck {
  /// The field of a disk report that says why its member was not found stopped and intact.
  private static final String OUTAGE = "outage";

  /// The field of a disk report that has the plan's id, if the operator has named the plan.
  private static final String CONFIRMED = "confirmed";

  private final CommandContext context;
  private final Plan plan;
  private Optional<String> ownOutage = Optional.empty();

  public RewindCheck(CommandContext context, Plan plan) {
    this.context = context;
    this.plan = plan;
  }

  /// Refuses the plan if this machine's member, or a machine that is left out, shows an outage.
  public void requireNoOwnOutage(PlanRole role) throws IOException {
    if (isSettled()) {
      return;
    }
    if (role.voter().isPresent()) {
      ownOutage = findOutage(role.voter().get());
    }
    // Nobody would see the refusal of a pod that follows. Its report makes the command refuse that
    // the operator watches.
    if (isFollowingPod()) {
      return;
    }
    List<String> outages = new ArrayList<>();
    // A cluster that serves has no outage, and the fence tells the operator what to do about it.
    if (ownOutage.isPresent() && !isServing()) {
      outages.add(ownOutage.get());
    }
    for (String name : Peer.names(plan.definition().oldVoters())) {
      if (context.options().decisions().without().contains(name)) {
        outages.add(name + " is left out");
      }
    }
    requireNone(outages);
  }

  /// {@return this machine's disk report, with what [#requireNoOutage] needs to know}
  public Label noteIn(Label report) throws IOException {
    return report
        .withAll(OUTAGE, ownOutage.stream().toList())
        .withAll(
            CONFIRMED,
            plan.definition().at().isPresent() && isNamedByOperator()
                ? List.of(plan.id())
                : List.of());
  }

  /// Refuses the plan unless the reports show that every old voter was stopped and intact.
  public void requireNoOutage() throws IOException {
    if (isSettled()) {
      return;
    }
    List<Peer> voters = plan.definition().oldVoters();
    List<String> outages = new ArrayList<>(reported(OUTAGE));
    List<String> unseen = new ArrayList<>(Peer.names(voters));
    unseen.removeAll(plan.stoppedBy(Step.REPORT, voters));
    unseen.forEach(name -> outages.add(name + " is left out"));
    requireNone(outages);
  }

  /// {@return whether the plan does not go back, or the operator has confirmed it on some machine}
  private boolean isSettled() throws IOException {
    return plan.definition().at().isEmpty()
        || isNamedByOperator()
        || !reported(CONFIRMED).isEmpty();
  }

  private boolean isNamedByOperator() {
    return context.options().plan().isPresent() && !isFollowingPod();
  }

  /// A pod that follows a plan by itself names the plan too.
  private boolean isFollowingPod() {
    return context.machine().isPod() && context.options().verb() == NodeOptions.Verb.JOIN;
  }

  private List<String> reported(String field) throws IOException {
    List<String> values = new ArrayList<>();
    for (String name : plan.having(Step.REPORT)) {
      plan.find(Step.REPORT, name).ifPresent(report -> values.addAll(report.all(field)));
    }
    return values;
  }

  private Optional<String> findOutage(Peer voter) throws IOException {
    if (context.directories().isInUse()) {
      return Optional.of(voter.name() + " was not stopped");
    }
    MemberDir place = context.machine().place();
    // A member that has started on a blank disk has a whole directory too, with the old ids.
    boolean isIntact =
        context.directories().findWholeIdentity().isPresent()
            && context.dbOperations().isWhole(place)
            && context.dbOperations().findRevision(place, UncommittedTail.KEEP).orElse(0L)
                >= revision();
    return isIntact
        ? Optional.empty()
        : Optional.of("the data of " + voter.name() + " is lost, damaged or outdated");
  }

  private boolean isServing() throws IOException {
    try (ClientProbe probe = context.probeClients(List.of(), ClientProbe.Wait.FOR_ALL)) {
      return probe.findServing(plan.definition().oldClusters()::contains).isPresent();
    }
  }

  private void requireNone(List<String> outages) throws IOException {
    if (outages.isEmpty()) {
      return;
    }
    long revision = revision();
    Instant written = plan.definition().time();
    Optional<Long> reached =
        context.backups().catalog().folders().stream()
            .filter(folder -> hasBackupAfter(folder, written))
            .map(Folder::lastRevision)
            .filter(last -> last >= revision)
            .max(Long::compare);
    if (reached.isPresent()) {
      throw new RefusedException(
          Code.PLAN_GOES_BACK,
          "plan %s goes back to revision %d, and may no longer be wanted: the cluster has run on since the plan was written, up to revision %d, and %s. No data was changed"
              .formatted(plan.id(), revision, reached.get(), String.join(", and ", outages)),
          Advice.of("for the newest point, end the plan: ")
              .run("fireweed recover cancel REPO")
              .and("; then this command on each machine")
              .and(
                  ". To go back all the same, and lose the later writes, add --plan " + plan.id()));
    }
  }

  private static boolean hasBackupAfter(Folder folder, Instant time) {
    return folder.reached().isAfter(time)
        || folder.all(ObjectKind.TICK).stream().anyMatch(tick -> tick.isAfter(time));
  }

  private long revision() throws IOException {
    return plan.definition().at().orElseThrow();
  }
}
