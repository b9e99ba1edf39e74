package io.fireweed.recovery.settings;

import io.fireweed.archive.compare.Lookup;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Repository;
import io.fireweed.backup.connect.MemberListing;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.PlanDefinition;
import io.fireweed.restore.plan.Plans;
import io.fireweed.restore.plan.Step;
import io.fireweed.settings.Settings;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// The voters that a recovered cluster still lacks, compared with the cluster that the operator
/// had.
///
/// They are expected until the cluster has had its former size, under whatever names and addresses,
/// or until the operator says that it is to stay smaller. That is done with `fireweed recover
/// stay-smaller`, or by removing the members from a `cluster.endpoints` that lists every member.
public record MissingMembers(List<String> names, int voterCount, int formerCount) {
  /// The note in a head with the id of a cluster that expects no member, so that later runs need
  /// not read the plans.
  private static final String SETTLED = "settled-cluster";

  /// The note in a head with each expected member, for runs that cannot read the plans.
  private static final String EXPECTED = "expected-member";

  public MissingMembers {
    names = List.copyOf(names);
  }

  /// {@return the members that a cluster is meant to have; empty unless a recovery has left some
  /// out, and they are still expected} If such a cluster is recovered again, they stay expected.
  ///
  /// @param plans the oldest first
  public static List<Peer> expectedIn(List<Plan> plans, long cluster, Instant now)
      throws IOException {
    List<Plan> made = new ArrayList<>();
    for (Plan plan : plans) {
      if (plan.hasReplaced()) {
        made.add(plan);
      }
    }
    Optional<Plan> maker = Plans.findMaker(made, cluster);
    if (maker.isEmpty() || maker.get().state(now) == Plan.State.OPEN) {
      return List.of();
    }
    List<Peer> expected = List.of();
    for (Plan plan : made.subList(0, made.indexOf(maker.get()) + 1)) {
      List<Peer> members = plan.definition().members();
      if (plan.definition().choice() == PlanDefinition.Choice.GIVEN
          || members.size() >= expected.size()) {
        expected = members;
      }
      if (plan.has(Step.SETTLED, "") || plan.having(Step.IN).size() >= expected.size()) {
        expected = List.of();
      }
    }
    return expected;
  }

  /// Records the operator's decision that the last recovered cluster is to stay as small as it is.
  ///
  /// @return the plan that has made that cluster
  public static Plan settle(Plans plans, Instant now) throws IOException {
    Optional<Plan> open = plans.findOpen(now);
    if (open.isPresent()) {
      throw new RefusedException(
          Code.RECOVERY_IN_PROGRESS,
          "cannot record the size of the cluster: plan " + open.get().id() + " is still open",
          Advice.of(
                  "first let it go on without the members that will not come, which loses any write that only they have: ")
              .run("fireweed recover REPO --without NAMES"));
    }
    for (Plan plan : plans.all().reversed()) {
      if (plan.hasReplaced()) {
        plan.note(Step.SETTLED, "");
        return plan;
      }
    }
    throw new NotFoundException(
        Code.PLAN_NOT_OPEN,
        "no member is expected, because the cluster " + plans.cluster() + " was never recovered",
        "remove a member that is gone with etcdctl member remove");
  }

  /// {@return the head with the members that the running cluster is meant to have} The plan is
  /// settled once the cluster has that many voters, so that a later removal raises no alarm.
  ///
  /// @param failures receives a failure to read or settle the plans. The head then stays as it was,
  ///   so the other settings are still checked, and the next run tries again.
  static Head recordIn(
      Head head,
      MemberListing seen,
      Repository repository,
      String cluster,
      Consumer<Finding> failures)
      throws IOException {
    List<String> id = List.of(Long.toHexString(seen.clusterId()));
    if (head.notes(SETTLED).equals(id)) {
      return head;
    }
    try {
      Plans plans = new Plans(repository, cluster);
      if (plans.findOpen(head.reached()).isPresent()) {
        return head;
      }
      List<Peer> expected = expectedIn(plans.all(), seen.clusterId(), head.reached());
      if (expected.size() > SettingsCheck.voters(seen).size()) {
        return head.withNotes(EXPECTED, Peer.names(expected));
      }
      if (!expected.isEmpty()) {
        plans.findMaker(seen.clusterId()).orElseThrow().note(Step.SETTLED, "");
      }
      return head.withNotes(EXPECTED, List.of()).withNotes(SETTLED, id);
    } catch (Fault | IOException failure) {
      if (Lookup.isInterruption(failure)) {
        throw failure;
      }
      failures.accept(
          new Finding(
              Code.CHECK_SKIPPED,
              "cannot check in the recovery plans whether the cluster lacks members: "
                  + FailureText.of(failure),
              ""));
      return head;
    }
  }

  static List<String> expectedIn(Head head) {
    return head.notes(EXPECTED);
  }

  /// {@return the members that are missing, as far as this machine's configuration still expects
  /// them}
  ///
  /// @param idle for each entry of `cluster.endpoints` at which the cluster has no member, the name
  ///   of the left-out member that it belongs to, if that is known
  public static Optional<MissingMembers> find(
      Machine machine, List<String> expected, List<Peer> voters, List<Optional<String>> idle) {
    List<String> absent =
        expected.stream().filter(name -> !Peer.names(voters).contains(name)).toList();
    boolean areAllExpected =
        machine.cluster().listing() == Settings.Listing.OWN_MEMBER
            || idle.contains(Optional.<String>empty());
    List<String> names =
        absent.stream()
            .filter(name ->
                areAllExpected || name.equals(machine.name()) || idle.contains(Optional.of(name)))
            .toList();
    int formerCount = Math.min(expected.size(), voters.size() + names.size());
    return Optional.of(new MissingMembers(names, voters.size(), formerCount))
        .filter(_ -> voters.size() < formerCount);
  }

  public int lackingCount() {
    return formerCount - voterCount;
  }

  /// {@return the size in words, such as `the cluster has 1 of 3 members`}
  public String size() {
    return "the cluster has %d of %d members".formatted(voterCount, formerCount);
  }
}
