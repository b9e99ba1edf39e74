package io.fireweed.recovery.context;

import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.text.ListText;
import io.fireweed.format.wire.Bytes;
import io.fireweed.restore.plan.Address;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.PlanDefinition;
import io.fireweed.restore.plan.RecoveryPoint;
import io.fireweed.restore.plan.Step;
import io.fireweed.restore.salvage.UncommittedTail;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The flags `--lost`, `--without`, `--uncommitted` and `--allow-open-cluster`: facts and choices
/// that no check can supply.
///
/// @param lost names or addresses of old members that do not run, and will not
/// @param without machines that are not waited for
public record OperatorDecisions(
    List<String> lost, List<String> without, UncommittedTail uncommitted, OpenCluster openCluster) {
  /// Whether the new cluster may lack the authentication that the old cluster had.
  public enum OpenCluster {
    REFUSED,
    ALLOWED
  }

  public OperatorDecisions(List<String> lost, List<String> without, UncommittedTail uncommitted) {
    this(lost, without, uncommitted, OpenCluster.REFUSED);
  }

  public OperatorDecisions {
    lost = lost.stream().map(PlanDefinition::memberOf).toList();
    without = List.copyOf(without);
  }

  public boolean isEmpty() {
    return lost.isEmpty()
        && without.isEmpty()
        && uncommitted != UncommittedTail.DROP
        && openCluster == OpenCluster.REFUSED;
  }

  public boolean callsLost(Address address) {
    return Address.all(lost).stream().anyMatch(address::isSameAs);
  }

  public boolean callsLost(Peer voter) {
    return lost.stream().anyMatch(word -> isWordFor(voter, word));
  }

  /// {@return these decisions, without calling that member lost}
  public OperatorDecisions sparing(Peer voter) {
    return new OperatorDecisions(
        lost.stream().filter(word -> !isWordFor(voter, word)).toList(),
        without,
        uncommitted,
        openCluster);
  }

  private static boolean isWordFor(Peer voter, String word) {
    return word.equals(voter.name())
        || Address.find(word).filter(address -> isAt(voter, address)).isPresent();
  }

  /// {@return whether a member has an address, however the operator has spelled it}
  public static boolean isAt(Peer voter, Address typed) {
    return addresses(voter).anyMatch(typed::isSameAs);
  }

  /// {@return a warning for each lost address that the plan does not know}
  ///
  /// Such an address is not refused, because another machine may still add a member with that
  /// address to the plan.
  public List<String> warnings(Plan plan) throws IOException {
    if (Address.all(lost).isEmpty()) {
      return List.of();
    }
    List<Address> known = addresses(plan);
    return Address.all(lost).stream()
        .filter(typed -> known.stream().noneMatch(typed::isSameAs))
        .map(typed ->
            "--lost %s matches no member that the plan knows so far; it knows the names %s and the addresses %s"
                .formatted(typed, ListText.of(names(plan)), ListText.of(known)))
        .toList();
  }

  private static List<Address> addresses(Plan plan) throws IOException {
    return Stream.concat(
            Stream.of(plan.definition(), plan.first())
                .flatMap(definition -> definition.oldVoters().stream())
                .flatMap(OperatorDecisions::addresses),
            Address.all(plan.addresses()).stream())
        .distinct()
        .toList();
  }

  private static Stream<Address> addresses(Peer voter) {
    return Stream.of(voter.clientUrls(), voter.peerUrls())
        .flatMap(urls -> Address.all(urls).stream());
  }

  public boolean fits(Plan plan) {
    return findUnknown(names(plan)).isEmpty();
  }

  private static List<String> names(Plan plan) {
    return Stream.concat(plan.definition().names().stream(), plan.first().names().stream())
        .distinct()
        .toList();
  }

  private Optional<String> findUnknown(List<String> names) {
    return Stream.concat(
            lost.stream().filter(word -> Address.find(word).isEmpty()), without.stream())
        .filter(name -> !names.contains(name))
        .findFirst();
  }

  public void requireFit(Plan plan) {
    requireFit(names(plan), plan.definition(), plan.expected());
  }

  /// Refuses names that are not in a plan, and a `--without` that leaves no member.
  ///
  /// @param more further valid names, which the plan had before it was amended
  public void requireFit(PlanDefinition definition, List<String> more) {
    requireFit(
        Stream.concat(definition.names().stream(), more.stream()).distinct().toList(),
        definition,
        Peer.names(definition.members()));
  }

  private void requireFit(List<String> names, PlanDefinition definition, List<String> expected) {
    findUnknown(names)
        .ifPresent(name -> {
          throw new RefusedException(
              Code.WRONG_MEMBERS,
              "--lost or --without names %s, but the members are %s"
                  .formatted(Bytes.ofUtf8(name), String.join(", ", names)),
              "correct the name, and run the command again; --lost also takes an address, as HOST:PORT. For a machine that is no member any more, give its address in cluster.endpoints to --lost alone");
        });
    if (leavesNone(without, definition, expected)) {
      throw new RefusedException(
          Code.WRONG_MEMBERS,
          "--without leaves no member that can start the new cluster",
          Advice.of("for other members or another founder: ")
              .run("fireweed recover cancel REPO")
              .and(", then a new plan"));
    }
  }

  /// {@return whether no member could start without these machines}
  public static boolean leavesNone(
      List<String> without, PlanDefinition definition, List<String> expected) {
    return without.containsAll(definition.founder().map(List::of).orElse(expected));
  }

  public void record(Plan plan) throws IOException {
    requireFit(plan);
    List<String> voters = plan.findRecoveryPoint().map(RecoveryPoint::voters).orElse(List.of());
    long leftCount =
        voters.stream()
            .filter(name ->
                plan.has(Step.BUILT, name)
                    || !(without.contains(name) || plan.has(Step.WITHOUT, name)))
            .count();
    if (!without.isEmpty() && !voters.isEmpty() && leftCount <= voters.size() / 2) {
      throw new RefusedException(
          Code.PLAN_ALREADY_DECIDED,
          "--without leaves no quorum of %s, which the plan has already fixed as the new voters"
              .formatted(String.join(", ", voters)),
          Advice.of("end it: ")
              .run("fireweed recover cancel REPO")
              .and(
                  "; then on each machine, with --lost and --without, which loses the writes that only those disks hold: ")
              .runAnywhere("fireweed node recover"));
    }
    if (uncommitted == UncommittedTail.DROP && !plan.has(Step.DROP, "")) {
      if (plan.findRecoveryPoint()
          .filter(fixed -> fixed.candidate().revision() > fixed.committedRevision())
          .isPresent()) {
        throw new RefusedException(
            Code.PLAN_ALREADY_DECIDED,
            "--uncommitted drop comes too late: plan "
                + plan.id()
                + " has already fixed its point with those writes",
            "run the command without it");
      }
      plan.note(Step.DROP, "");
    }
    if (openCluster == OpenCluster.ALLOWED) {
      plan.note(Step.UNPROTECTED, "");
    }
    // An address is not turned into a name, because that member may have moved since the last
    // backup.
    for (String word : lost) {
      plan.note(
          Step.LOST,
          names(plan).contains(word)
              ? word
              : spelledAsIn(plan, Address.find(word).orElseThrow()).toString());
    }
    for (String name : without) {
      plan.note(Step.WITHOUT, name);
    }
  }

  /// Returns an address as the plan spells it, because other machines look it up by that spelling.
  private static Address spelledAsIn(Plan plan, Address typed) throws IOException {
    List<Address> known = addresses(plan);
    return known.contains(typed)
        ? typed
        : known.stream().filter(typed::isSameAs).findFirst().orElse(typed);
  }
}
