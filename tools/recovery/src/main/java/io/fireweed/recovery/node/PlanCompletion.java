package io.fireweed.recovery.node;

import io.fireweed.archive.object.Label;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.recovery.check.PlannedMember;
import io.fireweed.recovery.context.ClientNotes;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.context.DbOperations;
import io.fireweed.recovery.context.NodeOptions;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.probe.HashAgreement;
import io.fireweed.recovery.safety.BuildingChecks;
import io.fireweed.restore.cluster.KubernetesRestarts;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.Step;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// The end of a recovery on one machine, once its new member has caught up: records that in the
/// plan, and starts the machine's clients when all members are equal.
record PlanCompletion(
    CommandContext context,
    PlannedMember part,
    BuildingChecks checks,
    MemberStarter starter,
    LearnerJoin.Wait waiting) {
  /// Writes the step `IN`, which tells the other machines that this member has caught up.
  void recordAsIn(long id, HashAgreement agreement, List<Advice> leftOut) throws IOException {
    Plan plan = part.plan();
    Label _ =
        plan.write(
            Step.IN,
            context.machine().name(),
            Plan.blank()
                .with("member", id)
                .with("revision", agreement.revision())
                .with("hash", agreement.hash())
                .withAll("loss", leftOut.stream().map(Advice::text).toList()));
    if (agreement.names().containsAll(plan.expected())) {
      context.directories().deleteMark();
    }
    if (context.options().access() == NodeOptions.Access.COPY) {
      context
          .waiter()
          .say(
              "to end the plan, bring this file of the copy into the repository: "
                  + plan.path(Step.IN, part.nameInPlan()));
    }
  }

  /// Starts this machine's clients, if it has any, once all members are equal. Until then the
  /// directory keeps its note, by which a second call finds the plan.
  ///
  /// @param staged the db, if this call has built it
  RecoveryOutcome finish(
      HashAgreement atStart,
      Optional<DbOperations.Staged> staged,
      List<Path> kept,
      List<Advice> missing)
      throws IOException {
    HashAgreement agreement = atStart;
    // A repeated call would have to build the point again, which is worthwhile only for Kubernetes.
    if (staged.isPresent() || starter.holdsKubernetes()) {
      checks.beforeStartingTheClients().ifPresent(starter::noteProblem);
    }
    Optional<ClientNotes> clientNotes = Optional.empty();
    if (context.clients().isPresent()) {
      // The warnings come first, since they may explain why the clients fail to start.
      clientNotes = Optional.of(reviewForClients(missing));
      agreement = awaitAll(part.plan(), part.clusterId());
      context.directories().deleteMark();
      starter.startClients();
    }
    checks.atTheEnd().ifPresent(starter::noteProblem);
    context.directories().finish();
    context.updateGuard();
    return new RecoveryOutcome(
        Optional.of(part.plan().id()),
        Optional.of(part.recoveryPoint()),
        Optional.of(agreement),
        kept,
        missing,
        clientNotes,
        starter.problems(),
        // With kubeadm, the control plane has just been restarted, and the notes say the rest.
        starter.holdsKubernetes() && context.machine().findKubeadm().isEmpty()
            ? KubernetesRestarts.ALL
            : List.of());
  }

  private ClientNotes reviewForClients(List<Advice> missing) throws IOException {
    Optional<MemberDir> late =
        missing.isEmpty()
            ? Optional.empty()
            : context.directories().findMovedAside(part.plan().id());
    ClientNotes notes = context.dbOperations().review(part.plan(), part.recoveryPoint(), late);
    notes.warnings().forEach(text -> context.waiter().warn(Code.CLIENTS_NEED_ATTENTION, text));
    return notes;
  }

  private HashAgreement awaitAll(Plan plan, long cluster) throws IOException {
    while (true) {
      try (ClientProbe probe = context.probeClients(List.of(), ClientProbe.Wait.FOR_ALL)) {
        switch (HashAgreement.checkForClients(
            probe,
            one -> one == cluster,
            _ -> plan.expected(),
            context.machine().cluster().client().endpoints())) {
          case HashAgreement.Result.Agreed(HashAgreement agreement) -> {
            return agreement;
          }
          case HashAgreement.Result.Pending(Code code, Advice what) ->
              waiting.pause(
                  code,
                  what.and(", before the clients start; to leave a machine out until it joins: ")
                      .run("fireweed recover REPO --without NAME"));
        }
      }
    }
  }
}
