package io.fireweed.recovery.node;

import io.fireweed.api.error.EtcdError;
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
import io.fireweed.recovery.check.FormerMember;
import io.fireweed.recovery.check.OpenPlanCheck;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.control.MemberProcess;
import io.fireweed.recovery.disks.MovedAside;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.recovery.machine.Waiter;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.safety.JoiningChecks;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// Makes this machine a new member of a cluster that runs: a learner first, a voter when it has
/// caught up. Each step follows from the cluster's members and the directory, so it can be
/// repeated.
///
/// The directory gets a log with the new id before etcd starts. So etcd treats the start as a
/// restart, and its `--initial-cluster` flags need no change.
final class LearnerJoin {
  private final CommandContext context;
  private final Machine machine;

  private final MemberProcess process;
  private final Waiter waiter;
  private final Wait waiting;
  private final long cluster;
  private final List<String> peerUrls;
  private final Optional<OpenPlanCheck> plan;
  private final FormerMember formerMember;
  private final JoiningChecks checks;

  /// Lets a moment pass, or refuses to wait any longer, as [Waiter#pause] does.
  interface Wait {
    void pause(Code code, Advice what) throws IOException;
  }

  /// Puts a member with that id into the directories.
  interface Installer {
    void install(long member) throws IOException;
  }

  /// @param plan present if an open plan has made the cluster
  LearnerJoin(
      CommandContext context,
      Wait waiting,
      long cluster,
      List<String> peerUrls,
      Optional<OpenPlanCheck> plan) {
    this.context = context;
    this.machine = context.machine();
    this.process = context.process();
    this.waiter = context.waiter();
    this.waiting = waiting;
    this.cluster = cluster;
    this.peerUrls = peerUrls;
    this.plan = plan;
    this.formerMember = new FormerMember(context, cluster, peerUrls);
    this.checks = new JoiningChecks(context);
  }

  /// {@return the id of this machine's member, which the cluster lists and the directory has}
  ///
  /// @param own the id of the member in the directory, if that member may start
  long carryOut(Optional<Long> own, Installer installer) throws IOException {
    Optional<Long> fit =
        own.isPresent() && checks.ifTheDirectoryHasAMember(formerMember, own.get())
            ? own
            : Optional.empty();
    long member = ensureListed(fit);
    if (!fit.equals(Optional.of(member))) {
      new MovedAside(context).noteJoined(member);
      installer.install(member);
    }
    return member;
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
        Optional<Member> former = checks.afterListingTheMembers(formerMember, listed);
        if (own.isPresent() && (listed.isEmpty() || own.equals(former.map(Member::getID)))) {
          return own.get();
        }
        if (!listed.isEmpty() && !isStopped) {
          checks.beforeStoppingTheMember(
              plan, formerMember, former, listed, probe, serving.orElseThrow());
          process.stop();
          isStopped = true;
          continue;
        }
        if (!listed.isEmpty()) {
          if (former.isPresent()) {
            checks.beforeRemovingTheFormerMember(formerMember, former.get(), probe);
          }
          try {
            return replace(probe, serving.orElseThrow(), former);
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

  /// etcd refuses to add a member while there is another learner, or while a voter is down.
  private Advice adviceOnOtherMembers(List<Member> listed, ClientProbe probe) {
    return listed.stream()
        .filter(member -> !formerMember.isOfThisMachine(member))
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

  private long replace(ClientProbe probe, ClientProbe.Responder serving, Optional<Member> former) {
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
    long id = addThroughAnyVoter(probe, serving);
    waiter.say("added " + machine.name() + " as the learner " + Long.toHexString(id));
    return id;
  }

  /// Each member judges the cluster's health by its own connections. Upstream's etcd can count a
  /// connected peer as inactive for good, if a request to the peer's former address fails late. So
  /// the other voters are asked too, which is safe because a learner does not change the quorum.
  private long addThroughAnyVoter(ClientProbe probe, ClientProbe.Responder serving) {
    ClientProbe.Responder asked = serving;
    for (ClientProbe.Responder next : otherVoters(probe, serving)) {
      try {
        return addThrough(asked);
      } catch (Fault refused) {
        if (!CallWords.isAbout(refused, EtcdError.UNHEALTHY)) {
          throw refused;
        }
        asked = next;
      }
    }
    return addThrough(asked);
  }

  /// A member that was forced to be a cluster of its own has the same cluster id, but another
  /// leader.
  private List<ClientProbe.Responder> otherVoters(
      ClientProbe probe, ClientProbe.Responder serving) {
    return probe.responders().stream()
        .filter(other -> other.clusterId() == cluster && other.id() != serving.id())
        .filter(other -> other.status().getLeader() == serving.status().getLeader())
        .filter(other -> !other.status().getIsLearner())
        .toList();
  }

  private long addThrough(ClientProbe.Responder voter) {
    return voter
        .ask(
            Rpc.MEMBER_ADD,
            MemberAddRequest.newBuilder().addAllPeerURLs(peerUrls).setIsLearner(true).build())
        .getMember()
        .getID();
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
                .flatMap(responder ->
                    ClientProbe.tryCall(
                        () -> responder.ask(Rpc.STATUS, StatusRequest.getDefaultInstance())))
                .filter(status -> status.getRaftAppliedIndex() < index)
                .isPresent();
    boolean isPromoted =
        !isBehind
            && ClientProbe.tryCall(() ->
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
