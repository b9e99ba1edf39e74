package io.fireweed.recovery.check;

import io.fireweed.archive.catalog.ClusterGenerations;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.text.ShellWord;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.context.NodeOptions;
import io.fireweed.recovery.fence.PossibleMembers;
import io.fireweed.restore.plan.Address;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.PlanDefinition;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// Refuses a recovery plan that does not fit this machine or this command line.
public record PlanFit(CommandContext context) {
  /// Refuses a machine that still has the member which an earlier plan has replaced. The other
  /// machines cannot know that it has not joined since, so they count it as a running member.
  public void requireNotLeftOut(Plan plan) throws IOException {
    String name = context.machine().name();
    Optional<Plan> missed =
        context
            .directories()
            .findIdentity()
            .map(WalMetadata::clusterId)
            .map(context.plans().replaced()::get);
    if (missed.isPresent() && !PossibleMembers.PlanView.of(plan).has(name)) {
      List<String> addresses =
          missed.get().definition().findVoter(name).stream()
              .flatMap(voter -> Address.all(voter.clientUrls()).stream())
              .map(Address::toString)
              .toList();
      throw new Finding(
              Code.DATA_DIR_OUTDATED,
              "this machine has no part in plan %s: %s has not joined the cluster since plan %s"
                  .formatted(plan.id(), name, missed.get().id()),
              Advice.of(
                      (addresses.isEmpty()
                              ? ""
                              : "stop its etcd, and keep it stopped; if the other machines wait for its address, add there: --lost "
                                  + ShellWord.of(String.join(",", addresses))
                                  + ". ")
                          + "When the cluster runs, here: ")
                  .run("fireweed node join"))
          .refusal();
    }
  }

  /// Refuses a machine whose name the plan does not have.
  public void requireNameInPlan(PossibleMembers.PlanView view) {
    if (!view.has(context.machine().name())) {
      throw new RefusedException(
          Code.WRONG_MEMBERS,
          "member.name is %s, but the recovery knows only %s"
                  .formatted(context.machine().name(), String.join(", ", view.definition().names()))
              + Finding.UNTOUCHED,
          Advice.of(
                  "correct it. If it became a member after the last backup, first run this command on a machine whose disk knows that. For other members: ")
              .run("fireweed recover REPO --members members.yaml"));
    }
  }

  /// Refuses `node restore` on any machine but the founder, which starts the cluster alone.
  public void requireFounder(Optional<String> founder) {
    if (context.options().verb() == NodeOptions.Verb.RESTORE
        && !founder.equals(Optional.of(context.machine().name()))) {
      throw new RefusedException(
          Code.WRONG_MEMBERS,
          "only the founder may run node restore, but "
              + founder
                  .map(
                      name -> "this is " + context.machine().name() + " and the founder is " + name)
                  .orElse("the open plan starts all members together"),
          Advice.of("run here: ")
              .run("fireweed node join")
              .and(". For another founder, set member.founder, and end any open plan: ")
              .run("fireweed recover cancel REPO"));
    }
  }

  /// Refuses a `--history` that names other backups than the plan restores.
  public void requireHistory(PlanDefinition definition) throws IOException {
    if (context.options().history().isPresent()
        && definition.at().isEmpty()
        && new ClusterGenerations(context.backups().catalog())
            .choose(new Moment.Latest(), context.options().history()).folders().stream()
                .noneMatch(folder -> folder.id().equals(definition.history()))) {
      throw new RefusedException(
          Code.PLAN_ALREADY_DECIDED,
          "cannot use --history %s: the open plan %s restores history %s"
              .formatted(
                  context.options().history().orElseThrow(), definition.id(), definition.history()),
          Advice.of("run the command without it; if the plan is wrong: ")
              .run("fireweed recover cancel REPO")
              .and(", then this command on each machine"));
    }
  }

  /// Refuses kubeadm's certificates if the member moves to this machine, and they lack its address.
  public void requireCertificates(PlanDefinition definition) throws IOException {
    Optional<Peer> old = definition.findVoter(context.machine().name());
    Optional<Peer> fresh = definition.findMember(context.machine().name());
    if (old.isPresent() && fresh.isPresent()) {
      new MovedCertificates(context).requireCertificates(old.get().peerUrls(), fresh.get());
    }
  }
}
