package io.fireweed.recovery.node;

import io.fireweed.archive.object.Label;
import io.fireweed.archive.point.BuiltPoint;
import io.fireweed.archive.rows.Surroundings;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.schema.EtcdRelease;
import io.fireweed.recovery.plan.Offer;
import io.fireweed.recovery.plan.Peer;
import io.fireweed.recovery.plan.Plan;
import io.fireweed.recovery.plan.Report;
import io.fireweed.recovery.plan.Step;
import io.fireweed.recovery.plan.Verdict;
import io.fireweed.recovery.salvage.UncommittedTail;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// The first half of a plan on one machine: nothing is stopped while a quorum may live, then the
/// disk reports, and when all have, the point is fixed.
final class Gathering {
  /// Machines that are told together, right after a crash, get so long to hear of each other.
  private static final Duration RECENT_GRACE = Duration.ofSeconds(15);

  /// More names would not fit into a label; base and last segment say the same.
  private static final int MAX_NAMED_OBJECTS = 5000;

  private static final String WITHOUT_STORE =
      "If no first member reaches the store: name the copy as repository: on one machine, and there run fireweed recover cancel, then fireweed node restore --lost NAMES; on the others fireweed node join --from a copy of that";

  private final Node node;
  private final Plan plan;
  private final String name;
  private final Optional<Peer> own;
  private final OldQuorum quorum;
  private final Pulse pulse;
  private final OldDirectory old;

  Gathering(Node node, Plan plan, Seat seat) {
    this.node = node;
    this.plan = plan;
    this.name = seat.name();
    this.own = seat.voter();
    this.pulse = new Pulse(node.backups());
    this.old = new OldDirectory(node, plan, name);
    this.quorum = new OldQuorum(plan.opening().oldVoters(), node.machine().cluster().client());
  }

  /// Returns when the point is fixed, with this machine's report or without.
  void carryOut() throws IOException {
    if (isFixed()) {
      requireNoOldCluster();
    } else if (plan.has(Step.REPORT, name)) {
      old.requireAsReported();
    } else {
      report();
    }
    node.orders().decisions().record(plan);
    while (!isFixed()) {
      if (node.orders().access() == Orders.Access.COPY) {
        throw new RefusedException(
            "plan "
                + plan.id()
                + " expected to have its point, found that it waits for reports; this machine's is now in the copy",
            "bring the new files of plans/ and survivors/ into the repository; when the point is fixed there, bring a new copy and run this command again. "
                + WITHOUT_STORE);
      }
      List<String> unreported = plan.unreported();
      if (!unreported.isEmpty()) {
        node.patience()
            .pause(
                "for the reports of "
                    + unreported
                    + ": run this command there too, or go on with: --without "
                    + String.join(",", unreported));
      } else if (isGone(quorum, plan.stoppedBy(Step.REPORT), 0)
          && isGoneAsDisksKnowIt()
          && !isFixed()) {
        fix();
      }
    }
  }

  private boolean isFixed() throws IOException {
    node.refresh(plan);
    return plan.has(Step.POINT, "");
  }

  /// Hours may have passed since the point was fixed.
  private void requireNoOldCluster() throws IOException {
    try (RollCall call =
        new RollCall(
            node.machine().cluster().client(), plan.opening().oldVoters(), RollCall.Haste.QUICK)) {
      Optional<RollCall.Voice> serving = call.findServing(plan.opening().oldClusters()::contains);
      if (serving.isPresent()) {
        throw new RefusedException(
            "expected no quorum, found that the old cluster answers again at "
                + serving.get().endpoint(),
            "stop its members, and run the command again; or, "
                + (plan.hasReplaced()
                    ? plan.howToAbandon()
                    : "to keep it: fireweed recover cancel REPO"));
      }
    }
  }

  private void report() throws IOException {
    long beganNanos = System.nanoTime();
    Set<String> stopped;
    do {
      if (isFixed()) {
        return;
      }
      if (own.isPresent() && !node.directories().isInUse() && !RollCall.listens(own.get())) {
        Label _ = plan.write(Step.DOWN, name, Plan.blank().with("stopped", own.get().name()));
      }
      stopped = plan.stoppedBy(Step.DOWN);
      stopped.addAll(plan.stoppedBy(Step.REPORT));
    } while (!isGone(quorum, stopped, System.nanoTime() - beganNanos));
    node.backups().refresh();
    BuiltPoint point = node.backups().build(plan.opening());
    node.requireRoom(point.contents().status().sizeBytes());
    node.patience().say("no quorum can live; stopping " + name);
    node.directories().keepStopped(plan.id());
    node.process().stop();
    old.requireNoFurtherStranger(point.revision());
    Report report =
        new Remains(node, plan, point)
            .report(
                old.find(),
                node.directories().logEnd(),
                own.map(Peer::name),
                release(point),
                node.now());
    node.patience()
        .say("the backups reach revision " + point.revision() + "; " + name + ": " + report.disk());
    // Others may fix the point as soon as the report is there.
    node.orders().decisions().record(plan);
    Label _ =
        plan.write(
            Step.REPORT,
            name,
            report
                .label()
                .with("machine", node.machine().id())
                .with("access", node.orders().access().name().toLowerCase(Locale.ROOT)));
  }

  /// Members that were removed since the last backup leave a smaller quorum behind.
  private boolean isGoneAsDisksKnowIt() throws IOException {
    Optional<List<Peer>> fewer =
        plan.findDiskVoters(0)
            .filter(
                voters ->
                    voters.size() < plan.opening().oldVoters().size()
                        && plan.opening().unknown(voters).isEmpty());
    return fewer.isEmpty()
        || isGone(
            new OldQuorum(fewer.get(), node.machine().cluster().client()),
            plan.stoppedBy(Step.REPORT),
            0);
  }

  /// {@return whether no old quorum can live} If that is not known yet, a moment has passed.
  private boolean isGone(OldQuorum counted, Set<String> stopped, long waitedNanos)
      throws IOException {
    List<String> lost =
        Stream.concat(plan.having(Step.LOST).stream(), node.orders().decisions().lost().stream())
            .toList();
    switch (counted.look(stopped, lost, pulse.findFresh(node.now()))) {
      case OldQuorum.Finding.Gone _ -> {
        return true;
      }
      case OldQuorum.Finding.CalledLost _ -> {
        // Whoever has reported has watched already, and a copy never changes.
        if (pulse.hasWatchedEnough()
            || !plan.having(Step.REPORT).isEmpty()
            || node.orders().access() == Orders.Access.COPY) {
          return true;
        }
        node.patience()
            .pause(
                "for the time of one backup, which would show a quorum of those that --lost names");
      }
      case OldQuorum.Finding.Alive(String evidence, String hint) -> {
        // What answers may be the new cluster, which the others have made meanwhile.
        if (!isFixed()) {
          throw retreat(evidence, hint);
        }
      }
      case OldQuorum.Finding.Recent(String evidence, String hint) -> {
        if (waitedNanos > RECENT_GRACE.toNanos() || node.patience().isOver()) {
          throw retreat(evidence, hint);
        }
        node.patience()
            .pause(
                "for other machines to report that the quorum, which a backup has just seen, is gone");
      }
      case OldQuorum.Finding.Unknown(List<String> silent) -> {
        String next =
            "run this command on their machines too; name those that are gone for good: --lost "
                + String.join(",", silent);
        if (node.patience().isOver()) {
          // That its own member is down stays written, for machines that come later.
          throw new RefusedException(
              "expected no quorum, found " + silent + " silent, which counts as alive",
              next + ". To start the old members instead, first: fireweed recover cancel REPO");
        }
        node.patience()
            .pause("for " + silent + ", which do not answer and count as alive: " + next);
      }
    }
    return false;
  }

  /// Takes back what can be taken back, since a quorum lives. {@return the refusal}
  private RefusedException retreat(String evidence, String hint) throws IOException {
    plan.withdraw(name);
    return new RefusedException(
        evidence + (plan.has(Step.REPORT, name) ? "" : OldQuorum.UNTOUCHED),
        hint
            + (plan.has(Step.CANCELLED, "")
                ? ""
                : ". Before you heal it, end the open plan: fireweed recover cancel REPO"));
  }

  /// {@return the configured release, else the one that the backups saw}
  private EtcdRelease release(BuiltPoint point) {
    Surroundings around = point.surroundings();
    String seen =
        around.members().stream()
            .filter(row -> row.name().equals(name))
            .findFirst()
            .map(row -> around.versions().get(row.id().value()))
            .orElse(point.version());
    return node.machine()
        .member()
        .release()
        .or(() -> EtcdRelease.find(seen))
        .orElse(EtcdRelease.V3_7);
  }

  private void fix() throws IOException {
    Optional<List<Peer>> later = plan.findLaterVoters(0);
    if (later.isPresent()) {
      List<Peer> unknown = plan.opening().unknown(later.get());
      throw new RefusedException(
          "plan "
              + plan.id()
              + " expected the voters that the backups saw, found that a disk also knows "
              + Peer.names(unknown)
              + " at "
              + unknown.stream().flatMap(voter -> voter.peerUrls().stream()).toList(),
          "the next plan counts them: fireweed recover cancel REPO; then this command on each machine, theirs too");
    }
    if (plan.starters().isEmpty()) {
      throw new RefusedException(
          "plan " + plan.id() + " expected a first member that reaches the store, found none",
          "choose others after: fireweed recover cancel REPO. " + WITHOUT_STORE);
    }
    Verdict verdict =
        Verdict.of(
            plan.reports(),
            plan.opening().oldVoters().size(),
            plan.starters(),
            plan.has(Step.DROP, "") ? UncommittedTail.DROP : UncommittedTail.KEEP);
    node.backups().refresh();
    requireNotUndone(verdict.offer());
    plan.fix(
        verdict,
        node.backups().objects(verdict.offer()).stream().limit(MAX_NAMED_OBJECTS).toList());
  }

  /// Until a cluster that went back in time has backups, their newest point is what it has undone.
  private void requireNotUndone(Offer offer) throws IOException {
    Optional<Plan> back =
        node.findUnsaved()
            .filter(
                earlier -> earlier.opening().at().isPresent() && !earlier.has(Step.CANCELLED, ""));
    Optional<Verdict> then = back.isPresent() ? back.get().findVerdict() : Optional.empty();
    if (plan.opening().at().isEmpty()
        && then.isPresent()
        && offer.revision() > then.get().offer().revision()
        && offer.revision() < then.get().startRevision()) {
      String id = back.orElseThrow().id();
      throw new RefusedException(
          "expected a disk or backup of the cluster with which plan "
              + id
              + " went back in time, found only what it has undone, up to revision "
              + offer.revision(),
          "to go back again: fireweed recover cancel REPO; fireweed recover REPO --at rev:"
              + then.get().offer().revision()
              + ". To have those writes after all: fireweed recover cancel REPO --id "
              + id
              + ". Then this command on each machine");
    }
  }
}
