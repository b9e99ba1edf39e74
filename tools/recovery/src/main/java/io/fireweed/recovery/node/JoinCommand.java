package io.fireweed.recovery.node;

import io.fireweed.api.rpc.Member;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.text.ShellWord;
import io.fireweed.recovery.certificates.PeerHandshakes;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.context.NodeOptions;
import io.fireweed.recovery.directory.Directories;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.safety.JoiningChecks;
import io.fireweed.recovery.settings.IdentityCheck;
import io.fireweed.recovery.settings.NewAddress;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.Step;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// `fireweed node join` where no plan is open: finds the cluster, and this machine's peer URLs.
/// [JoinPhase] then joins it. The lists of [JoiningChecks] guard each step.
record JoinCommand(CommandContext context) {
  /// {@return nothing if no cluster has a quorum}
  Optional<RecoveryOutcome> tryJoin() throws IOException {
    JoiningChecks checks = new JoiningChecks(context);
    checks.atTheStart();
    Optional<ClientProbe.Responder> serving;
    List<Member> listed;
    try (ClientProbe probe = context.probeClients(List.of(), ClientProbe.Wait.FOR_ALL)) {
      serving = checks.afterProbing(probe);
      listed = serving.map(ClientProbe.Responder::members).orElse(List.of());
      if (serving.isEmpty()) {
        checks.ifNoClusterServes();
      } else if (!checks.ifAClusterServes(serving.get(), probe)) {
        return Optional.empty();
      }
    }
    context.plans().refresh();
    Optional<Plan> open = context.plans().findOpen(context.now());
    if (listed.isEmpty() || (open.isPresent() && !mayBypass(open.get()))) {
      return Optional.empty();
    }
    List<Peer> members = listed.stream().map(ClientProbe::peerOf).toList();
    Peer own =
        findOwn(members)
            .orElseThrow(() ->
                new RefusedException(
                    Code.WRONG_MEMBERS,
                    "cannot join: neither the cluster nor a recovery plan knows the peer URLs of "
                        + context.machine().name()
                        + Finding.UNTOUCHED,
                    Advice.of("if member.name is right, name them: ")
                        .run("fireweed node join --peer-urls " + formerUrls())));
    checks.afterFindingThePeerUrls(own, members);
    if (open.isPresent()) {
      open.get().note(Step.WITHOUT, own.name());
    }
    PeerHandshakes handshakes =
        new PeerHandshakes(
            context.machine(),
            context.process(),
            context.waiter(),
            Stream.concat(members.stream(), Stream.of(own))
                .flatMap(one -> one.peerUrls().stream())
                .toList());
    return Optional.of(
        new JoinPhase(
                context,
                (code, what) -> context.waiter().pause(code, handshakes.explain(code, what)))
            .carryOut(
                serving.orElseThrow().clusterId(),
                listed,
                own.peerUrls(),
                serving.get().status().getDbSize()));
  }

  /// {@return whether this machine joins without following an open plan} That is for a new machine
  /// at another address than the plan has for its lost member, once the plan's cluster runs. It is
  /// not for a member to which the plan has given a new machine, or whose machine has taken part.
  boolean mayBypass(Plan plan) throws IOException {
    String name = context.machine().name();
    Optional<Peer> planned = plan.definition().findMember(name);
    if (context.options().verb() != NodeOptions.Verb.JOIN
        || planned.isEmpty()
        || plan.having(Step.IN).isEmpty()
        || !plan.isLost(name)
        || plan.definition().moved().contains(name)
        || plan.has(Step.REPORT, name)) {
      return false;
    }
    return !withOwnUrls(planned.get()).peerUrls().equals(planned.get().peerUrls());
  }

  /// {@return the peer URLs at which the backups last saw this member, or a placeholder}
  private String formerUrls() {
    return new IdentityCheck(context)
        .findLastSeenHere()
        .filter(seen -> seen.name().equals(context.machine().name()) && !seen.peerUrls().isEmpty())
        .map(seen -> ShellWord.of(String.join(",", seen.peerUrls())))
        .orElse("URL");
  }

  private Optional<Peer> findOwn(List<Peer> members) throws IOException {
    String name = context.machine().name();
    Optional<Peer> listed =
        members.stream().filter(member -> member.name().equals(name)).findFirst();
    Optional<Peer> known =
        Stream.of(
                Stream.of(context.options().peerUrls()),
                listed.stream().map(Peer::peerUrls),
                context.directories().findNote().stream().map(Directories.Note::peerUrls),
                context.plans().all().reversed().stream()
                    .flatMap(plan -> plan.definition().findMember(name).stream())
                    .map(Peer::peerUrls))
            .flatMap(urls -> urls)
            .filter(urls -> !urls.isEmpty())
            .findFirst()
            .map(urls -> new Peer(name, listed.map(Peer::id).orElse(0L), urls, List.of()));
    return known.isEmpty() ? known : Optional.of(withOwnUrls(known.get()));
  }

  /// {@return the member with the URLs of `--peer-urls`, or else with those that etcd's flags give
  /// a new machine}
  private Peer withOwnUrls(Peer known) throws IOException {
    List<String> urls = context.options().peerUrls();
    if (urls.isEmpty()) {
      urls =
          NewAddress.find(context, known)
              .filter(NewAddress::isCertain)
              .map(NewAddress::peerUrls)
              .orElse(known.peerUrls());
    }
    return new Peer(known.name(), known.id(), urls, List.of());
  }
}
