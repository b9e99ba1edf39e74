package io.fireweed.recovery.node;

import io.fireweed.api.rpc.Member;
import io.fireweed.archive.object.Head;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.text.ShellWord;
import io.fireweed.recovery.certificates.PeerHandshakes;
import io.fireweed.recovery.check.ClusterCheck;
import io.fireweed.recovery.check.JoinCheck;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.context.NodeOptions;
import io.fireweed.recovery.directory.Directories;
import io.fireweed.recovery.evidence.BackupLineage;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.settings.IdentityCheck;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plan;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// `fireweed node join` where no plan is open: finds the cluster, and this machine's place in it.
record JoinCommand(CommandContext context) {
  /// {@return nothing if no cluster has a quorum}
  Optional<RecoveryOutcome> tryJoin() throws IOException {
    requireNotRenamed();
    Optional<ClientProbe.Responder> serving;
    List<Member> listed;
    try (ClientProbe probe = context.probeClients(List.of(), ClientProbe.Wait.FOR_ALL)) {
      serving = findServing(probe);
      listed = serving.map(ClientProbe.Responder::members).orElse(List.of());
      if (serving.isEmpty()) {
        requireOthers();
      } else if (!checkCluster(serving.get(), probe)) {
        return Optional.empty();
      }
    }
    context.plans().refresh();
    if (listed.isEmpty() || context.plans().findOpen(context.now()).isPresent()) {
      return Optional.empty();
    }
    List<Peer> members = listed.stream().map(ClientProbe::peerOf).toList();
    Peer own =
        findOwn(members)
            .orElseThrow(
                () ->
                    new RefusedException(
                        Code.WRONG_MEMBERS,
                        "cannot join: neither the cluster nor a recovery plan knows the peer URLs of "
                            + context.machine().name()
                            + Finding.UNTOUCHED,
                        Advice.of("if member.name is right, name them: ")
                            .run("fireweed node join --peer-urls " + formerUrls())));
    IdentityCheck check = new IdentityCheck(context);
    check.requireOwn(own, members);
    check.requireDirectories(own);
    PeerHandshakes handshakes =
        new PeerHandshakes(
            context.machine(),
            context.process(),
            context.waiter(),
            Stream.concat(members.stream(), Stream.of(own))
                .flatMap(one -> one.peerUrls().stream())
                .toList());
    return Optional.of(
        new BuildPhase(
                context,
                (code, what) -> context.waiter().pause(code, handshakes.explain(code, what)))
            .joinWithoutPlan(
                serving.orElseThrow().clusterId(),
                listed,
                own.peerUrls(),
                serving.get().status().getDbSize()));
  }

  private void requireNotRenamed() throws IOException {
    Optional<ClusterCheck.Objection> renamed =
        isOfTheBackups() ? ClusterCheck.of(context).findRenamed() : Optional.empty();
    if (renamed.isPresent()) {
      throw renamed.get().finding().refusal();
    }
  }

  private boolean isOfTheBackups() {
    return context.options().clusterChoice() == NodeOptions.ClusterChoice.OF_THE_BACKUPS;
  }

  /// {@return a serving member, preferably of the cluster that continues the backups}
  private Optional<ClientProbe.Responder> findServing(ClientProbe probe) throws IOException {
    Map<Long, Plan> replaced = context.plans().replaced();
    Optional<ClientProbe.Responder> serving =
        BackupLineage.of(context).findServing(probe, id -> !replaced.containsKey(id));
    Optional<Plan> passedOver =
        serving.isPresent()
            ? Optional.empty()
            : probe
                .findServing(replaced::containsKey)
                .map(responder -> replaced.get(responder.clusterId()));
    if (passedOver.isPresent()) {
      throw new RefusedException(
          Code.REPLACED_CLUSTER_RUNNING,
          "cannot join: the only cluster that answers is the one that plan "
              + passedOver.get().id()
              + " has replaced"
              + Finding.UNTOUCHED,
          ClusterCheck.insteadOfReplaced(passedOver.get()));
    }
    return serving;
  }

  /// Refuses a cluster that lacks writes of the backups or of this disk.
  ///
  /// @return false if the cluster has stopped answering
  private boolean checkCluster(ClientProbe.Responder serving, ClientProbe probe)
      throws IOException {
    Optional<ClusterCheck.Objection> objection = Optional.empty();
    if (isOfTheBackups()) {
      context.files().requireReadableSpools();
      switch (ClusterCheck.of(context).check(probe, serving)) {
        case ClusterCheck.Counts(Optional<Finding> doubt) ->
            doubt.ifPresent(found -> context.waiter().warn(found.code(), found.message()));
        case ClusterCheck.Unknown _ -> {
          return false;
        }
        case ClusterCheck.Objection found -> objection = Optional.of(found);
      }
    } else {
      objection = ClusterCheck.of(context).findSplit(probe, serving.clusterId());
    }
    if (objection.filter(found -> !found.kind().isLeftBehind()).isPresent()) {
      throw refusal(objection.orElseThrow());
    }
    // The member that was left behind may be this machine's. Its directory gives the better
    // message.
    new JoinCheck(context, serving).require();
    if (objection.isPresent() && context.options().directory() != NodeOptions.Directory.IGNORE) {
      throw refusal(objection.get());
    }
    MemberWait.warnOfOther(probe, serving.clusterId(), context.machine(), context.waiter());
    return true;
  }

  private static RefusedException refusal(ClusterCheck.Objection objection) {
    String overruling =
        objection.kind() == ClusterCheck.Kind.NOT_SAVED
            ? ". To join it all the same, and give up what the backups and this disk hold, add --accept-other-history"
            : "";
    return objection.finding().withHint(objection.finding().hint().and(overruling)).refusal();
  }

  /// A cluster of one has nobody to join.
  private void requireOthers() throws IOException {
    List<String> alone = List.of(context.machine().name());
    Optional<Plan> made = context.findUnsaved();
    boolean isAlone =
        made.isPresent()
            ? Peer.names(made.get().definition().members()).equals(alone)
            : context.backups().catalog().folders().stream()
                .flatMap(folder -> folder.head().stream())
                .max(Comparator.comparing(Head::reached))
                .filter(head -> head.notes(Head.VOTER).equals(alone))
                .isPresent();
    if (isAlone
        && context.machine().cluster().client().endpoints().size() == 1
        && context.options().peerUrls().isEmpty()
        && !context.directories().isInUse()) {
      throw new RefusedException(
          Code.RECOVERY_NEEDED,
          "there is no cluster to join: " + alone.getFirst() + " was its only member",
          Advice.of("bring it back from the backups: ").run("fireweed node recover"));
    }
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
    return Stream.of(
            Stream.of(context.options().peerUrls()),
            listed.stream().map(Peer::peerUrls),
            context.directories().findNote().stream().map(Directories.Note::peerUrls),
            context.plans().all().reversed().stream()
                .flatMap(plan -> plan.definition().findMember(name).stream())
                .map(Peer::peerUrls))
        .flatMap(known -> known)
        .filter(known -> !known.isEmpty())
        .findFirst()
        .map(urls -> new Peer(name, listed.map(Peer::id).orElse(0L), urls, List.of()));
  }
}
