package io.fireweed.recovery.fence;

import io.fireweed.backup.connect.PeerOnlyMember;
import io.fireweed.client.ClientOptions;
import io.fireweed.client.Endpoint;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.schema.ClusterId;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.context.OperatorDecisions;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.probe.MemberRound;
import io.fireweed.recovery.probe.Network;
import io.fireweed.restore.plan.Address;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.PlanDefinition;
import io.fireweed.restore.plan.Plans;
import io.fireweed.restore.plan.Step;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Makes sure that `--lost` names no member that runs. A plan would not wait for the disk of such a
/// member, and the guard would keep it from starting again.
///
/// Each member that `--lost` names is judged by the first row that applies:
///
/// | what is seen | the member |
/// |---|---|
/// | It answers with the cluster's id, at a client port or at its peer port. | runs |
/// | Another cluster answers at its peer port, or another member at its client port. | is lost |
/// | The plan gives its address to a member that may be running there instead. | is lost |
/// | Its peer port accepts connections, or is silent while its client port does. | runs |
/// | Nothing is seen. | is lost |
///
/// @param client empty without a configuration; only the peer ports can answer then
/// @param ownName the name of the member that is configured on this machine
public record LostMembers(
    Network network,
    Plans plans,
    PlanDefinition definition,
    Optional<ClientOptions> client,
    Optional<String> ownName) {

  /// @param evidence completes a sentence that begins with the member's name
  private record Sighting(String evidence, boolean hasQuorum) {}

  /// Checks the `--lost` of a `node` command, which stops this machine's member by itself.
  public static void requireNoneRunning(CommandContext context, PlanDefinition definition)
      throws IOException {
    Optional<Peer> _ =
        new LostMembers(
                context.network(),
                context.plans(),
                definition,
                Optional.of(context.client()),
                Optional.of(context.machine().name()))
            .requireNoneRunning(context.options().decisions());
  }

  /// Refuses if a member runs that the decisions call lost, unless the plan already does.
  ///
  /// @return this machine's member, if it runs without a quorum and is called lost all the same.
  ///   That is no reason to refuse, because the recovery on this machine will stop it.
  public Optional<Peer> requireNoneRunning(OperatorDecisions decisions) throws IOException {
    List<Peer> lost = newlyLost(decisions);
    if (lost.isEmpty()) {
      return Optional.empty();
    }
    // Only open ports are asked, so that machines which are gone cost no more than one connect.
    List<String> clientUrls =
        Stream.concat(
                client.stream().flatMap(one -> one.endpoints().stream()).map(Endpoint::toString),
                lost.stream().flatMap(member -> member.clientUrls().stream()))
            .toList();
    Map<Address, Network.Port> ports =
        network.probe(
            Address.all(Stream.concat(clientUrls.stream(), Peer.peerUrls(lost).stream()).toList()));
    List<MemberRound.Answer> answers = ask(having(Network.Port.OPEN, clientUrls, ports));
    Optional<Peer> own = Optional.empty();
    for (Peer member : lost) {
      Optional<Sighting> seen = findAnswer(member, answers);
      if (seen.isEmpty()) {
        seen = findAtItsPorts(member, answers, ports);
      }
      if (seen.isPresent()) {
        if (seen.get().hasQuorum() || !isOwn(member)) {
          throw refusal(member, seen.get());
        }
        own = Optional.of(member);
      }
    }
    return own;
  }

  /// {@return the old members that are called lost, and a stand-in for each other lost address}
  private List<Peer> newlyLost(OperatorDecisions decisions) {
    Stream<Peer> unknown =
        Address.all(decisions.lost()).stream()
            .filter(address -> oldMembers().noneMatch(old -> OperatorDecisions.isAt(old, address)))
            .map(address -> new Peer(address.toString(), 0, List.of(), List.of(urlOf(address))));
    Optional<Plan> plan = findWritten();
    return Stream.concat(oldMembers().filter(decisions::callsLost), unknown)
        .filter(member -> plan.filter(one -> one.isLost(member.name())).isEmpty())
        .toList();
  }

  private String urlOf(Address address) {
    boolean isEncrypted =
        client.filter(one -> one.endpoints().getFirst().transport().isEncrypted()).isPresent();
    return (isEncrypted ? "https://" : "http://") + address;
  }

  private List<MemberRound.Answer> ask(List<String> urls) throws IOException {
    if (client.isEmpty()) {
      return List.of();
    }
    try (MemberRound round = new MemberRound(network, client.get())) {
      round.ask(ClientProbe.endpoints(urls.stream()).toList(), ClientProbe.LIMIT);
      return round.answers();
    }
  }

  private Optional<Sighting> findAnswer(Peer member, List<MemberRound.Answer> answers)
      throws IOException {
    for (MemberRound.Answer answer : answers) {
      ClientProbe.Responder who = answer.responder();
      boolean hasItsName =
          answer.isNamed(member.name()) || (member.id() == 0 && isAtOwnUrl(answer, member));
      if (isSameMember(who.clusterId(), who.id() == member.id(), hasItsName)) {
        return Optional.of(
            new Sighting(answersAt(who.endpoint(), who.clusterId()), answer.serves()));
      }
    }
    return Optional.empty();
  }

  /// A member keeps its name, but gets a new id, when it joins its cluster again. An imported
  /// snapshot has the ids of the members, but none of their cluster.
  private boolean isSameMember(long cluster, boolean hasItsId, boolean hasItsName)
      throws IOException {
    if (!definition.oldClusters().contains(cluster)) {
      return hasItsId && definition.findUnguarded().isPresent();
    }
    return hasItsId || (hasItsName && !plans.replaced().containsKey(cluster));
  }

  private Optional<Sighting> findAtItsPorts(
      Peer member, List<MemberRound.Answer> answers, Map<Address, Network.Port> ports)
      throws IOException {
    if (answers.stream().anyMatch(answer -> isAtOwnUrl(answer, member))) {
      return Optional.empty();
    }
    List<String> open = having(Network.Port.OPEN, member.peerUrls(), ports);
    if (!open.isEmpty()) {
      ClientOptions options = client.orElseGet(() -> ClientOptions.of(open.getFirst()));
      List<PeerOnlyMember> found = network.askPeerPorts(open, options, _ -> {});
      if (!found.isEmpty()) {
        return identify(found.getFirst(), member);
      }
      // The kubelet restarts a failing member again and again, and its port opens briefly each
      // time.
      if (!network.listens(member)) {
        return Optional.empty();
      }
    }
    // A firewall may hide the peer port. If that port is not known, an open address may be
    // anybody's, and the fence waits until it answers or closes.
    Stream<String> openForClients =
        !having(Network.Port.SILENT, member.peerUrls(), ports).isEmpty()
            ? having(Network.Port.OPEN, ownClientUrls(member), ports).stream()
            : Stream.empty();
    return Stream.concat(open.stream(), openForClients)
        .filter(_ -> !hasSuccessor(member))
        .findFirst()
        .map(url -> new Sighting("may be running: " + url + " accepts connections", false));
  }

  /// A peer port tells only the cluster and its members, and not which of them answers.
  private Optional<Sighting> identify(PeerOnlyMember found, Peer member) throws IOException {
    long cluster = found.cluster().id().value();
    List<Peer> listed = found.cluster().members().stream().map(Peer::of).toList();
    boolean hasItsId = listed.stream().anyMatch(one -> one.id() == member.id());
    return isSameMember(cluster, hasItsId, Peer.names(listed).contains(member.name()))
        ? Optional.of(new Sighting(answersAt(found.port().endpoint(), cluster), false))
        : Optional.empty();
  }

  /// {@return whether the plan has another member at this member's address} A new member of the
  /// same name counts only when the point is fixed, because it cannot have started before.
  private boolean hasSuccessor(Peer member) {
    boolean isFixed = findWritten().filter(plan -> plan.has(Step.POINT, "")).isPresent();
    return definition.members().stream()
        .filter(planned -> isFixed || !planned.name().equals(member.name()))
        .anyMatch(planned -> Address.all(planned.peerUrls()).stream().anyMatch(member::isAt));
  }

  private boolean isAtOwnUrl(MemberRound.Answer answer, Peer member) {
    return Address.find(answer.responder().endpoint())
        .filter(Address.all(ownClientUrls(member))::contains)
        .isPresent();
  }

  /// A URL that several members advertise is that of a load balancer, or of `localhost`.
  private List<String> ownClientUrls(Peer member) {
    return member.clientUrls().stream()
        .filter(url ->
            oldMembers().noneMatch(old -> !old.equals(member) && old.clientUrls().contains(url)))
        .toList();
  }

  private boolean isOwn(Peer member) {
    return ownName.equals(Optional.of(member.name())) && network.isLocal(member);
  }

  private Stream<Peer> oldMembers() {
    return Stream.concat(definition.oldVoters().stream(), definition.learners().stream());
  }

  private Optional<Plan> findWritten() {
    return plans.all().stream().filter(plan -> plan.id().equals(definition.id())).findFirst();
  }

  private static List<String> having(
      Network.Port state, List<String> urls, Map<Address, Network.Port> ports) {
    return urls.stream()
        .filter(url -> Address.find(url).map(ports::get).equals(Optional.of(state)))
        .toList();
  }

  private static String answersAt(Endpoint endpoint, long cluster) {
    return "answers at %s for cluster %s".formatted(endpoint, new ClusterId(cluster));
  }

  private static RefusedException refusal(Peer member, Sighting seen) {
    return new Finding(
            Code.MEMBER_STILL_RUNNING,
            "cannot declare a member lost: %s %s%s"
                .formatted(
                    member.name(), seen.evidence(), seen.hasQuorum() ? ", and has a quorum" : ""),
            seen.hasQuorum()
                ? Advice.of(
                        "a cluster that serves needs no recovery; on its machine, see what it lacks: ")
                    .runAnywhere("fireweed doctor")
                    .and(
                        ". To replace it all the same, leave %s out of --lost"
                            .formatted(member.name()))
                : Advice.of(
                        "leave %s out of --lost, and run the command again. Then, on its machine too: "
                            .formatted(member.name()))
                    .runAnywhere("fireweed node recover")
                    .and(". If that machine is gone, and a proxy holds its port, close that port"))
        .refusal();
  }
}
