package io.fireweed.recovery.node;

import io.fireweed.api.rpc.Member;
import io.fireweed.api.rpc.MemberAddRequest;
import io.fireweed.api.rpc.MemberPromoteRequest;
import io.fireweed.api.rpc.MemberRemoveRequest;
import io.fireweed.api.rpc.StatusRequest;
import io.fireweed.client.CallWords;
import io.fireweed.client.Rpc;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.control.MemberProcess;
import io.fireweed.recovery.directory.RaftPosition;
import io.fireweed.recovery.evidence.MovedAside;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.recovery.machine.Waiter;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.probe.HashAgreement;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// Makes this machine a new member of a cluster that runs: a learner first, a voter when it has
/// caught up. Each step follows from the cluster's members and the directory, so it can be
/// repeated.
///
/// The directory gets a log with the new id before etcd starts. So etcd takes it for a restart, and
/// its `--initial-cluster` flags need no change.
final class LearnerJoin {
  private final CommandContext context;
  private final Machine machine;

  private final MemberProcess process;
  private final Waiter waiter;
  private final Wait waiting;
  private final long cluster;
  private final List<String> peerUrls;
  private final Check check;

  /// As [Waiter#pause].
  interface Wait {
    void pause(Code code, Advice what) throws IOException;
  }

  /// Puts a member with that id into the directories.
  interface Installer {
    void install(long member) throws IOException;
  }

  /// Checks the cluster once it answers, before anything is stopped.
  interface Check {
    /// For a caller that has already checked the cluster.
    Check DONE = (_, _) -> {};

    void require(ClientProbe probe, ClientProbe.Responder serving) throws IOException;
  }

  LearnerJoin(
      CommandContext context, Wait waiting, long cluster, List<String> peerUrls, Check check) {
    this.check = check;
    this.context = context;
    this.machine = context.machine();
    this.process = context.process();
    this.waiter = context.waiter();
    this.waiting = waiting;
    this.cluster = cluster;
    this.peerUrls = peerUrls;
  }

  /// {@return the id of this machine's member, which the cluster lists and the directory has}
  ///
  /// @param own the id in the directory, if that may be started
  long carryOut(Optional<Long> own, Installer installer) throws IOException {
    Optional<Long> fit = own.isPresent() && isOfAnotherLog(own.get()) ? Optional.empty() : own;
    long member = ensureListed(fit);
    if (!fit.equals(Optional.of(member))) {
      new MovedAside(context).noteJoined(member);
      installer.install(member);
    }
    return member;
  }

  /// {@return whether the cluster lists this member, but does not continue its raft log}
  private boolean isOfAnotherLog(long own) throws IOException {
    Optional<RaftPosition> here = context.directories().findRaftPosition();
    if (here.isEmpty()) {
      return false;
    }
    try (ClientProbe probe = context.probeClients(List.of(), ClientProbe.Wait.BRIEFLY)) {
      boolean isOther =
          probe.find(cluster, own).isEmpty()
              && probe
                  .findServing(id -> id == cluster)
                  .filter(serving -> serving.members().stream().anyMatch(one -> one.getID() == own))
                  .filter(serving -> serving.isInOtherLogThan(here.get()))
                  .isPresent();
      if (isOther) {
        waiter.say(
            "the cluster has another raft log than "
                + machine.name()
                + ", as after etcdutl snapshot restore; the member is replaced");
      }
      return isOther;
    }
  }

  private long ensureListed(Optional<Long> own) throws IOException {
    boolean isStopped = false;
    while (true) {
      Code cause = Code.NO_QUORUM;
      Advice awaited =
          Advice.of(
                  "for a quorum of the other members; if they cannot have one, end an open plan before a new recovery: ")
              .run("fireweed recover cancel REPO");
      try (ClientProbe probe = context.probeClients(List.of(), ClientProbe.Wait.FOR_ALL)) {
        Optional<ClientProbe.Responder> serving = probe.findServing(id -> id == cluster);
        List<Member> listed = serving.map(ClientProbe.Responder::members).orElse(List.of());
        Optional<Member> former = findFormer(listed);
        if (own.isPresent() && (listed.isEmpty() || own.equals(former.map(Member::getID)))) {
          return own.get();
        }
        if (!listed.isEmpty() && !isStopped) {
          check.require(probe, serving.orElseThrow());
          former.ifPresent(member -> requireSafeToStop(member, listed, probe));
          process.stop();
          isStopped = true;
          continue;
        }
        if (!listed.isEmpty()) {
          former.ifPresent(member -> requireNotRunning(member, probe));
          try {
            return replace(serving.orElseThrow(), former);
          } catch (Fault refused) {
            ClientProbe.requireLoginAccepted(refused);
            cause = Code.MEMBER_NOT_READY;
            awaited =
                Advice.of("for the cluster to take a learner: " + CallWords.of(refused))
                    .and(adviceOnOtherMembers(listed, probe));
          }
        }
      }
      waiting.pause(cause, awaited);
    }
  }

  /// etcd adds no member beside a learner, or while a voter is down.
  private Advice adviceOnOtherMembers(List<Member> listed, ClientProbe probe) {
    return listed.stream()
        .filter(member -> !isOfThisMachine(member))
        .filter(member -> member.getIsLearner() || probe.find(member.getID()).isEmpty())
        .map(LearnerJoin::adviceOn)
        .reduce(Advice.NONE, Advice::and);
  }

  private static Advice adviceOn(Member member) {
    String id = Long.toHexString(member.getID());
    Advice condition =
        member.getIsLearner()
            ? Advice.of(
                    "; unless the learner at "
                        + member.getPeerURLsList()
                        + " is just joining, promote it: ")
                .run("etcdctl member promote " + id)
                .and(". If it is gone for good, or must not vote: ")
            : Advice.of("; if the member at " + member.getPeerURLsList() + " is gone for good: ");
    return condition.run("etcdctl member remove " + id);
  }

  /// {@return the member that has this machine's name or address} Refuses if two members do.
  private Optional<Member> findFormer(List<Member> listed) {
    List<Member> own = listed.stream().filter(this::isOfThisMachine).toList();
    Optional<Member> other =
        own.stream()
            .filter(member -> !List.of("", machine.name()).contains(member.getName()))
            .findFirst();
    if (own.size() > 1 && other.isPresent()) {
      throw new Finding(
              Code.WRONG_SETTING,
              "cannot join as %s: %s is the address of %s"
                  .formatted(machine.name(), String.join(", ", peerUrls), other.get().getName()),
              "correct member.name or --peer-urls")
          .refusal();
    }
    return own.stream().findFirst();
  }

  private boolean isOfThisMachine(Member member) {
    return member.getName().equals(machine.name())
        || member.getPeerURLsList().stream().anyMatch(peerUrls::contains);
  }

  /// A member may run on a directory that is gone. Stopping it must not cost the quorum.
  private void requireSafeToStop(Member former, List<Member> listed, ClientProbe probe) {
    List<Member> voters = listed.stream().filter(member -> !member.getIsLearner()).toList();
    long others =
        voters.stream()
            .filter(
                member ->
                    member.getID() != former.getID() && probe.find(member.getID()).isPresent())
            .count();
    if (others <= voters.size() / 2 || !List.of("", machine.name()).contains(former.getName())) {
      requireNotRunning(former, probe);
    }
  }

  private void requireNotRunning(Member former, ClientProbe probe) {
    probe
        .find(former.getID())
        .ifPresent(
            responder -> {
              throw new RefusedException(
                  Code.WRONG_MACHINE,
                  "cannot replace member "
                      + HashAgreement.nameOf(former)
                      + ": it is still running at "
                      + responder.endpoint()
                      + " on another directory",
                  "if the configuration was copied from another machine, correct member.name and member.data-dir");
            });
  }

  private long replace(ClientProbe.Responder serving, Optional<Member> former) {
    if (former.isPresent()) {
      var _ =
          serving.ask(
              Rpc.MEMBER_REMOVE,
              MemberRemoveRequest.newBuilder().setID(former.get().getID()).build());
      waiter.say(
          "removed the former member "
              + Long.toHexString(former.get().getID())
              + ", whose votes this machine no longer has");
    }
    long id =
        serving
            .ask(
                Rpc.MEMBER_ADD,
                MemberAddRequest.newBuilder().addAllPeerURLs(peerUrls).setIsLearner(true).build())
            .getMember()
            .getID();
    waiter.say("added " + machine.name() + " as the learner " + Long.toHexString(id));
    return id;
  }

  /// Promotes a learner that has caught up.
  ///
  /// @return what to wait for; empty if the member is no longer a learner
  static Optional<String> promote(ClientProbe probe, long cluster, long id) {
    Optional<ClientProbe.Responder> serving = probe.findServing(one -> one == cluster);
    Optional<Member> learner =
        serving.stream()
            .flatMap(responder -> responder.members().stream())
            .filter(member -> member.getID() == id && member.getIsLearner())
            .findFirst();
    if (learner.isEmpty()) {
      return Optional.empty();
    }
    // With authentication, a learner answers no status call. The leader then decides: it refuses
    // the promotion until the learner has caught up.
    long index = serving.orElseThrow().status().getRaftIndex();
    boolean isBehind =
        learner.get().getName().isEmpty()
            || probe
                .find(id)
                .flatMap(
                    responder ->
                        ClientProbe.tryCall(
                            () -> responder.ask(Rpc.STATUS, StatusRequest.getDefaultInstance())))
                .filter(status -> status.getRaftAppliedIndex() < index)
                .isPresent();
    boolean isPromoted =
        !isBehind
            && ClientProbe.tryCall(
                    () ->
                        serving
                            .get()
                            .ask(
                                Rpc.MEMBER_PROMOTE,
                                MemberPromoteRequest.newBuilder().setID(id).build()))
                .isPresent();
    return isPromoted
        ? Optional.empty()
        : Optional.of(
            "for the learner to catch up"
                + (learner.get().getName().isEmpty()
                    ? "; it has not called in yet, and never will if etcd's settings have --force-new-cluster, or if etcd has ended: see its log"
                    : ""));
  }
}
