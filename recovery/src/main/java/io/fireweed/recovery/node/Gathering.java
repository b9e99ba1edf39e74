package io.fireweed.recovery.node;

import io.fireweed.archive.object.Label;
import io.fireweed.archive.point.BuiltPoint;
import io.fireweed.archive.rows.Surroundings;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.schema.EtcdRelease;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.recovery.plan.Peer;
import io.fireweed.recovery.plan.Plan;
import io.fireweed.recovery.plan.Report;
import io.fireweed.recovery.plan.Step;
import io.fireweed.recovery.plan.Verdict;
import io.fireweed.recovery.salvage.UncommittedTail;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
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

  private final Node node;
  private final Plan plan;
  private final String name;
  private final OldQuorum quorum;

  Gathering(Node node, Plan plan) {
    this.node = node;
    this.plan = plan;
    this.name = node.machine().name();
    this.quorum = new OldQuorum(plan.opening().oldVoters(), node.machine().cluster().client());
  }

  /// Returns when the point is fixed, with this machine's report or without.
  void carryOut() throws IOException {
    if (!isFixed() && !plan.has(Step.REPORT, name)) {
      report();
    }
    node.orders().decisions().record(plan);
    while (!isFixed()) {
      if (node.orders().access() == Orders.Access.COPY) {
        throw new RefusedException(
            "plan "
                + plan.id()
                + " expected to have its point, found that it waits for reports; this machine's is now in the copy",
            "bring the new files of plans/ and survivors/ into the repository; when the point is fixed there, bring a new copy and run this command again");
      }
      List<String> unreported = plan.unreported();
      if (!unreported.isEmpty()) {
        node.patience()
            .pause(
                "for the reports of "
                    + unreported
                    + ": run this command there too, or go on with: --without "
                    + String.join(",", unreported));
      } else if (isGone(plan.stoppedBy(Step.REPORT), 0) && !isFixed()) {
        fix();
      }
    }
  }

  private boolean isFixed() throws IOException {
    node.refresh(plan);
    return plan.has(Step.POINT, "");
  }

  private void report() throws IOException {
    Optional<Peer> own = findOwnVoter();
    long beganNanos = System.nanoTime();
    try {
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
      } while (!isGone(stopped, System.nanoTime() - beganNanos));
    } catch (RefusedException refusal) {
      plan.withdraw(name);
      throw refusal;
    }
    node.backups().refresh();
    BuiltPoint point = node.backups().build(plan.opening());
    node.requireRoom(point.contents().status().sizeBytes());
    node.patience().say("no quorum can live; stopping " + name);
    node.process().stop();
    Report report =
        new Remains(node.backups(), plan, point, node.orders().directory(), node.patience())
            .report(node.directories(), own.map(Peer::name), release(point), node.now());
    node.patience()
        .say("the backups reach revision " + point.revision() + "; " + name + ": " + report.disk());
    // Others may fix the point as soon as the report is there.
    node.orders().decisions().record(plan);
    Label _ = plan.write(Step.REPORT, name, report.label().with("machine", node.machine().id()));
  }

  /// A new machine that takes an old name cannot speak for the old one.
  private Optional<Peer> findOwnVoter() throws IOException {
    Optional<Long> id = node.directories().findIdentity().map(WalMetadata::nodeId);
    boolean hasBackedUp =
        node.backups().catalog().folders().stream()
            .anyMatch(folder -> folder.machine().equals(node.machine().id()));
    return plan.opening().oldVoters().stream()
        .filter(voter -> voter.name().equals(name))
        .filter(
            voter ->
                hasBackedUp
                    || id.equals(Optional.of(voter.id()))
                    || plan.opening()
                        .findMember(name)
                        .map(member -> member.peerUrls().equals(voter.peerUrls()))
                        .orElse(true))
        .findFirst();
  }

  /// {@return whether no old quorum can live} If that is not known yet, a moment has passed.
  private boolean isGone(Set<String> stopped, long waitedNanos) throws IOException {
    List<String> lost =
        Stream.concat(plan.having(Step.LOST).stream(), node.orders().decisions().lost().stream())
            .toList();
    switch (quorum.look(stopped, lost, node.backups().findFreshRead(node.now()))) {
      case OldQuorum.Finding.Gone _ -> {
        return true;
      }
      case OldQuorum.Finding.Alive(RefusedException refusal) -> {
        // What answers may be the new cluster, which the others have made meanwhile.
        if (!isFixed()) {
          throw refusal;
        }
      }
      case OldQuorum.Finding.Recent(RefusedException refusal) -> {
        if (waitedNanos > RECENT_GRACE.toNanos() || node.patience().isOver()) {
          throw refusal;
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
          throw new RefusedException(
              "expected no quorum, found " + silent + " silent, which counts as alive", next);
        }
        node.patience()
            .pause("for " + silent + ", which do not answer and count as alive: " + next);
      }
    }
    return false;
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
    Verdict verdict =
        Verdict.of(
            plan.reports(),
            plan.opening().oldVoters().size(),
            plan.starters(),
            plan.has(Step.DROP, "") ? UncommittedTail.DROP : UncommittedTail.KEEP);
    node.backups().refresh();
    plan.fix(
        verdict,
        node.backups().objects(verdict.offer()).stream().limit(MAX_NAMED_OBJECTS).toList());
  }
}
