package io.fireweed.recovery.settings;

import io.fireweed.archive.object.Head;
import io.fireweed.backup.connect.MemberListing;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.text.ListText;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.probe.KnownEndpoint;
import io.fireweed.recovery.probe.Network;
import io.fireweed.restore.plan.Address;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.Step;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The members that a recovery has left out, and that have not joined since. They are expected
/// back, so it is no mistake that `cluster.endpoints` lists them.
///
/// @param namesByUrl the members' names, by their entries in `cluster.endpoints`
/// @param missing the voters among them, including those that `cluster.endpoints` does not list
public record LeftOutMembers(
    SortedMap<String, String> namesByUrl, Optional<MissingMembers> missing) {
  public static final Advice HINT =
      Advice.of("run on its machine, or on a new machine that takes its place: ")
          .runAnywhere("fireweed node join")
          .and(
              ". Use that machine's own configuration, and add --peer-urls for a former learner. If the cluster is to stay smaller, remove the member from cluster.endpoints, and run: ")
          .run("fireweed recover stay-smaller REPO");

  /// The note in a head that holds an endpoint and its member's name. With it, later runs need not
  /// read the plans, which may be unreachable.
  private static final String NOTE = "left-out-endpoint";

  /// Reads the plans when they are needed.
  public interface Source {
    /// {@return the result of [#unjoined]}
    List<Peer> unjoined() throws IOException;
  }

  /// {@return the members of recovered clusters that have never joined, and the learners of the
  /// replaced clusters}
  public static List<Peer> unjoined(List<Plan> plans) throws IOException {
    List<Peer> unjoined = new ArrayList<>();
    for (Plan plan : plans) {
      if (plan.hasReplaced()) {
        List<String> names = Peer.names(plan.definition().members());
        // Members that the operator has named in `--members` have no client URLs, so the old voters
        // are included.
        Stream.concat(plan.definition().members().stream(), plan.definition().oldVoters().stream())
            .filter(member -> names.contains(member.name()) && !plan.has(Step.IN, member.name()))
            .forEach(unjoined::add);
        plan.definition().learners().stream()
            .filter(learner -> !names.contains(learner.name()))
            .forEach(unjoined::add);
      }
    }
    return unjoined;
  }

  /// {@return the left-out members that belong to endpoints at which the cluster lists no member}
  ///
  /// @param earlier the head of this machine's last run, if it is available
  public static LeftOutMembers among(
      List<KnownEndpoint> endpoints,
      MemberListing seen,
      Optional<Head> earlier,
      Source plans,
      Network network)
      throws IOException {
    List<String> idle =
        endpoints.stream().filter(one -> one.member().isEmpty()).map(KnownEndpoint::url).toList();
    SortedMap<String, String> found = new TreeMap<>();
    earlier.stream()
        .flatMap(head -> head.notes(NOTE).stream())
        .map(line -> line.split(" ", 2))
        .filter(parts -> parts.length == 2 && idle.contains(parts[0]))
        .forEach(parts -> found.put(parts[0], parts[1]));
    if (!found.keySet().containsAll(idle)) {
      for (Peer member : plans.unjoined()) {
        for (String url : idle) {
          Optional<Address> address = Address.find(url);
          if (address.isPresent() && network.isAddressOf(address.get(), member)) {
            found.put(url, member.name());
          }
        }
      }
    }
    found.values().removeAll(Peer.names(seen.members().stream().map(ClientProbe::peerOf).toList()));
    return new LeftOutMembers(found, Optional.empty());
  }

  /// {@return these members, together with the voters that the cluster lacks}
  ///
  /// @param expected the names of all members that the cluster is meant to have
  public LeftOutMembers expecting(
      List<String> expected, Machine machine, List<KnownEndpoint> endpoints, MemberListing seen) {
    return new LeftOutMembers(
        namesByUrl,
        MissingMembers.find(
            machine,
            expected,
            SettingsCheck.voters(seen),
            endpoints.stream()
                .filter(one -> one.member().isEmpty())
                .map(one -> Optional.ofNullable(namesByUrl.get(one.url())))
                .toList()));
  }

  List<String> names() {
    return Stream.concat(
            missing.stream().flatMap(voters -> voters.names().stream()),
            namesByUrl.values().stream())
        .distinct()
        .sorted()
        .toList();
  }

  Head recordIn(Head head) {
    return head.withNotes(
        NOTE,
        namesByUrl.entrySet().stream().map(one -> one.getKey() + " " + one.getValue()).toList());
  }

  Optional<Finding> findFlaw() {
    List<String> names = names();
    String message =
        missing.map(voters -> voters.size() + ": ").orElse("")
            + ListText.of(names)
            + (names.size() == 1
                ? " was left out when the cluster was recovered, and has not joined since"
                : " were left out when the cluster was recovered, and have not joined since");
    return Optional.of(new Finding(Code.MEMBER_LEFT_OUT, message, HINT))
        .filter(_ -> !names.isEmpty());
  }
}
