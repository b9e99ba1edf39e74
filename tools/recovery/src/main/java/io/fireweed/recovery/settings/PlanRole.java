package io.fireweed.recovery.settings;

import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.format.wire.Bytes;
import io.fireweed.recovery.context.Node;
import io.fireweed.recovery.context.NodeOptions;
import io.fireweed.restore.plan.Opening;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.Step;
import java.io.IOException;
import java.util.Optional;

/// The part that this machine plays in a plan.
///
/// The disk of a member that the plan drops may be read on any machine. If a backup or a plan has
/// seen that member on another, this requires `--peer-urls` or `--lost`.
///
/// If a plan moves a name, each of the two machines finds out from its addresses, or from
/// `--peer-urls`, whether it is the old or the new one. The plan waits for the old one too, unless
/// `--lost` names the member. The new machine speaks for the old member only if a backup or a plan
/// has seen that run on it, or if it has the member's disk and they have seen it on no other
/// machine.
///
/// @param name the name under which it writes its steps
/// @param voter the voter of the old cluster that it may report as stopped
public record PlanRole(String name, Optional<Peer> voter) {
  private static final String FILE = ".seat";

  /// {@return this machine's role} Refuses if the machine is evidently not the one that its
  /// configuration says.
  public static PlanRole determine(Node node, Plan plan) throws IOException {
    requireNoFormerPod(node, plan);
    String name = node.machine().name();
    Opening opening = plan.opening();
    Optional<Peer> named = opening.findVoter(name);
    long id = node.directories().findIdentity().map(WalMetadata::nodeId).orElse(0L);
    Optional<Peer> held =
        opening.oldVoters().stream().filter(voter -> voter.id() == id).findFirst();
    if (named.isPresent()
        && held.isPresent()
        && !held.get().name().equals(name)
        && node.options().directory() == NodeOptions.Directory.ASK) {
      throw new RefusedException(
          Code.WRONG_MACHINE,
          "member.name is %s, but %s is the directory of %s"
              .formatted(name, node.machine().place().dataDir(), held.get().name()),
          "correct member.name; if that is right, run the command again with --directory use; or with --directory ignore, which loses the writes that only this directory has");
    }
    PlanRole role =
        opening.moved().contains(name)
            ? ofMoved(node, named.orElseThrow(), opening.findMember(name).orElseThrow(), held)
            : new PlanRole(name, named);
    if (role.voter().isPresent() && !plan.has(Step.POINT, "") && !plan.isLost(name)) {
      new MovedMember(node).requireHere(opening);
    }
    role.requireOwn(new IdentityCheck(node), plan, held);
    role.requireOnlyOne(node, plan);
    return role;
  }

  /// {@return whether a pod may report the old member of its name as stopped}
  ///
  /// A pod inherits the name and the address of one that was deleted by force, and that may still
  /// run on a node which is cut off. So only its volume or the operator can show that the old
  /// member is stopped.
  public static boolean maySpeakForOldMember(Plan plan, Peer pod, Optional<WalMetadata> onVolume) {
    Optional<Peer> voter =
        plan.opening().findVoter(pod.name()).filter(old -> old.peerUrls().equals(pod.peerUrls()));
    return voter.isEmpty()
        || voter.map(Peer::id).equals(onVolume.map(WalMetadata::nodeId))
        || plan.isLost(pod.name())
        || plan.has(Step.REPORT, pod.name())
        || plan.has(Step.POINT, "");
  }

  private static void requireNoFormerPod(Node node, Plan plan) throws IOException {
    if (!node.machine().isPod()) {
      return;
    }
    Peer pod = node.machine().ownPod();
    if (!node.options().decisions().callsLost(pod)
        && !maySpeakForOldMember(plan, pod, node.directories().findIdentity())) {
      throw new Finding(
              Code.WRONG_MACHINE,
              "the volume of %s lacks its old member, so a former pod of that name may still be running"
                  .formatted(pod.name()),
              "if the former pod is gone for good, run the command again, and add --lost "
                  + pod.name())
          .refusal();
    }
  }

  /// If a plan moves a member, two machines may have its name. The new machine must not report the
  /// old one's member as stopped.
  private static PlanRole ofMoved(Node node, Peer old, Peer fresh, Optional<Peer> held)
      throws IOException {
    IdentityCheck check = new IdentityCheck(node);
    MemberHosts hosts = MemberHosts.of(node);
    boolean hasDisk = held.equals(Optional.of(old));
    // A disk from another machine may be a copy, whose original runs on.
    boolean wasHere = hosts.wasHere(old) || (hasDisk && !hosts.wasElsewhere(old));
    if (check.isHere(fresh) || (!wasHere && !hasDisk && !check.isHere(old))) {
      if (wasHere
          && !hosts.wasHere(old)
          && !node.network().isLocal(old)
          && !node.options().decisions().callsLost(old)) {
        warnOfPossibleCopy(node, old);
      }
      return new PlanRole(fresh.name(), Optional.of(old).filter(_ -> wasHere));
    }
    if (check.isHere(old)) {
      return new PlanRole(Opening.formerSeat(old.name()), Optional.of(old));
    }
    throw new RefusedException(
        Code.WRONG_MACHINE,
        "the plan moves %s from %s to %s, but this machine has neither address"
            .formatted(
                old.name(), String.join(", ", old.peerUrls()), String.join(", ", fresh.peerUrls())),
        "say which is this machine's: run the command again with --peer-urls URL");
  }

  /// A machine with a new address cannot be told from another machine with a copy of its disk.
  private static void warnOfPossibleCopy(Node node, Peer old) {
    node.waiter()
        .warn(
            Code.OLD_CLUSTER_MAY_BE_RUNNING,
            "%s counts as stopped only because its data directory is here; if that is a copy, make sure that etcd is off at %s"
                .formatted(old.name(), String.join(", ", old.peerUrls())));
  }

  /// A disk that is rescued may be read on any machine, as long as no member is built there.
  private void requireOwn(IdentityCheck check, Plan plan, Optional<Peer> held) throws IOException {
    Opening opening = plan.opening();
    Optional<Peer> member = opening.findMember(name);
    if (member.isPresent()) {
      check.requireNoOther(member.get(), opening.members());
      if (voter.isEmpty()) {
        check.requireAsPlanned(member.get(), plan);
      }
    }
    if (voter.isPresent() && !opening.moved().contains(Opening.memberOf(name))) {
      if (member.isEmpty() && held.equals(voter)) {
        requireNoCopy(check.node(), plan, voter.get());
      } else {
        check.requireOwn(voter.get(), opening.oldVoters());
      }
    }
    // The machine of a member that was removed since the last backup stops its etcd too.
    Optional<Peer> removed = plan.first().findVoter(name).filter(check::isHere);
    Optional<Peer> own =
        voter.filter(check::isHere).or(() -> member).or(() -> voter).or(() -> removed);
    if (own.isPresent()) {
      check.requireDirectories(own.get());
    }
  }

  /// A rescued disk may be a copy, whose original has more writes or is still running.
  private static void requireNoCopy(Node node, Plan plan, Peer voter) throws IOException {
    if (plan.has(Step.POINT, "")
        || plan.isLost(voter.name())
        || node.options().decisions().callsLost(voter)
        || new IdentityCheck(node).isHere(voter)) {
      return;
    }
    MemberHosts hosts = MemberHosts.of(node);
    if (hosts.wasElsewhere(voter) && !hosts.wasHere(voter)) {
      throw new Finding(
              Code.WRONG_MACHINE,
              "%s has run on another machine, so its directory here may be a copy"
                  .formatted(voter.name()),
              "run the command there. If that machine is off for good, run the command again with --peer-urls "
                  + String.join(",", voter.peerUrls()))
          .refusal();
    }
  }

  /// If one machine reported two members as stopped, a running quorum could seem to be gone.
  private void requireOnlyOne(Node node, Plan plan) throws IOException {
    String before = node.files().find(FILE).flatMap(Bytes::findUtf8).orElse("");
    for (String other : plan.opening().names()) {
      if (!other.equals(name)
          && before.equals(plan.path(Step.DOWN, other))
          && !plan.has(Step.POINT, "")
          && (plan.has(Step.DOWN, other) || plan.has(Step.REPORT, other))) {
        throw new RefusedException(
            Code.PLAN_OUTDATED,
            "this machine has already taken part in plan %s as %s, and cannot also report for %s"
                .formatted(plan.id(), other, name),
            Advice.of("begin anew: ")
                .run("fireweed recover cancel REPO")
                .and("; then this command on each machine"));
      }
    }
    node.files().write(FILE, Bytes.ofUtf8(plan.path(Step.DOWN, name)));
  }
}
