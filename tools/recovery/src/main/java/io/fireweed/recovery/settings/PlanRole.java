package io.fireweed.recovery.settings;

import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.format.wire.Bytes;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.context.NodeOptions;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.PlanDefinition;
import io.fireweed.restore.plan.Step;
import java.io.IOException;
import java.util.Optional;

/// The part that this machine plays in a plan.
///
/// The disk of a member that the plan drops may be read on any machine. If a backup or a plan has
/// seen that member on another machine, this requires `--peer-urls` or `--lost`.
///
/// If a plan moves a member, each of the two machines finds out from its addresses, or from
/// `--peer-urls`, whether it is the old or the new machine. The plan also waits for the old
/// machine, unless `--lost` names the member.
///
/// The new machine may report the old member as stopped in two cases: a backup or a plan has seen
/// that member run on this machine, or this machine has the member's disk, no backup or plan has
/// seen the member elsewhere, and the machine has the old address or `--lost` names the member.
///
/// @param name the name under which this machine writes its steps
/// @param voter the voter of the old cluster that this machine may report as stopped
public record PlanRole(String name, Optional<Peer> voter) {
  private static final String FILE = ".seat";

  /// {@return this machine's role} Refuses if the configuration evidently describes another
  /// machine.
  public static PlanRole determine(CommandContext context, Plan plan) throws IOException {
    requireNoFormerPod(context, plan);
    String name = context.machine().name();
    PlanDefinition definition = plan.definition();
    Optional<Peer> named = definition.findVoter(name);
    long id = context.directories().findIdentity().map(WalMetadata::nodeId).orElse(0L);
    Optional<Peer> held =
        definition.oldVoters().stream().filter(voter -> voter.id() == id).findFirst();
    if (named.isPresent()
        && held.isPresent()
        && !held.get().name().equals(name)
        && context.options().directory() == NodeOptions.Directory.ASK) {
      throw new RefusedException(
          Code.WRONG_MACHINE,
          "member.name is %s, but %s is the directory of %s"
              .formatted(name, context.machine().place().dataDir(), held.get().name()),
          "correct member.name; if that is right, run the command again with --directory use; or with --directory ignore, which loses the writes that only this directory has");
    }
    PlanRole role =
        definition.moved().contains(name)
            ? ofMoved(
                context, plan, named.orElseThrow(), definition.findMember(name).orElseThrow(), held)
            : new PlanRole(name, named);
    if (role.voter().isPresent() && !plan.has(Step.POINT, "") && !plan.isLost(name)) {
      new MovedMember(context).requireHere(definition);
    }
    new MovedMember(context).requirePlannedAddress(definition);
    role.requireOwn(new IdentityCheck(context), plan, held);
    role.requireOnlyOne(context, plan);
    return role;
  }

  /// {@return whether a pod may report the old member of its name as stopped}
  ///
  /// A pod inherits the name and the address of its predecessor. If that pod was deleted by force,
  /// it may still run on a node that is cut off. So only the volume or the operator can show that
  /// the old member is stopped.
  public static boolean maySpeakForOldMember(Plan plan, Peer pod, Optional<WalMetadata> onVolume) {
    Optional<Peer> voter =
        plan.definition()
            .findVoter(pod.name())
            .filter(old -> old.peerUrls().equals(pod.peerUrls()));
    return voter.isEmpty()
        || voter.map(Peer::id).equals(onVolume.map(WalMetadata::nodeId))
        || plan.isLost(pod.name())
        || plan.has(Step.REPORT, pod.name())
        || plan.has(Step.POINT, "");
  }

  private static void requireNoFormerPod(CommandContext context, Plan plan) throws IOException {
    if (!context.machine().isPod()) {
      return;
    }
    Peer pod = context.machine().ownPod();
    if (!context.options().decisions().callsLost(pod)
        && !maySpeakForOldMember(plan, pod, context.directories().findIdentity())) {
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
  private static PlanRole ofMoved(
      CommandContext context, Plan plan, Peer old, Peer fresh, Optional<Peer> held)
      throws IOException {
    IdentityCheck check = new IdentityCheck(context);
    MemberHosts hosts = MemberHosts.of(context);
    boolean hasDisk = held.equals(Optional.of(old));
    // A disk may be a copy, whose original is still running. A machine that has got a new address
    // looks the same, so only the old address or the operator can vouch for the disk.
    boolean isVouchedFor =
        context.network().isLocal(old)
            || context.options().decisions().callsLost(old)
            || plan.isLost(old.name());
    boolean wasHere = hosts.wasHere(old) || (hasDisk && isVouchedFor && !hosts.wasElsewhere(old));
    if (check.isHere(fresh) || (!wasHere && !hasDisk && !check.isHere(old))) {
      return new PlanRole(fresh.name(), Optional.of(old).filter(_ -> wasHere));
    }
    if (check.isHere(old)) {
      return new PlanRole(PlanDefinition.formerName(old.name()), Optional.of(old));
    }
    throw new RefusedException(
        Code.WRONG_MACHINE,
        "the plan moves %s from %s to %s, but this machine has neither address"
            .formatted(
                old.name(), String.join(", ", old.peerUrls()), String.join(", ", fresh.peerUrls())),
        "say which is this machine's: run the command again with --peer-urls URL");
  }

  /// A disk that is rescued may be read on any machine, as long as no member is built there.
  private void requireOwn(IdentityCheck check, Plan plan, Optional<Peer> held) throws IOException {
    PlanDefinition definition = plan.definition();
    Optional<Peer> member = definition.findMember(name);
    if (member.isPresent()) {
      check.requireNoOther(member.get(), definition.members());
      if (voter.isEmpty()) {
        check.requireAsPlanned(member.get(), plan);
      }
    }
    if (voter.isPresent() && !definition.moved().contains(PlanDefinition.memberOf(name))) {
      if (member.isEmpty() && held.equals(voter)) {
        requireNoCopy(check.context(), plan, voter.get());
      } else {
        check.requireOwn(voter.get(), definition.oldVoters());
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
  private static void requireNoCopy(CommandContext context, Plan plan, Peer voter)
      throws IOException {
    if (plan.has(Step.POINT, "")
        || plan.isLost(voter.name())
        || context.options().decisions().callsLost(voter)
        || new IdentityCheck(context).isHere(voter)) {
      return;
    }
    MemberHosts hosts = MemberHosts.of(context);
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
  private void requireOnlyOne(CommandContext context, Plan plan) throws IOException {
    String before = context.files().find(FILE).flatMap(Bytes::findUtf8).orElse("");
    for (String other : plan.definition().names()) {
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
    context.files().write(FILE, Bytes.ofUtf8(plan.path(Step.DOWN, name)));
  }
}
