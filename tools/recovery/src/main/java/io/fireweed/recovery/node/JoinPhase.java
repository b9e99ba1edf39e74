package io.fireweed.recovery.node;

import io.fireweed.api.rpc.Member;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.recovery.check.LeftOutWrites;
import io.fireweed.recovery.check.MovedCertificates;
import io.fireweed.recovery.check.OwnMemberCheck;
import io.fireweed.recovery.context.ClientNotes;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.directory.Directories;
import io.fireweed.recovery.kubeadm.Units;
import io.fireweed.recovery.probe.HashAgreement;
import io.fireweed.recovery.safety.JoiningChecks;
import io.fireweed.restore.cluster.KubernetesRestarts;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.Step;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// Brings this machine into a running cluster that needs no plan. The member begins with an empty
/// directory, and the cluster's leader sends all the data.
///
/// @param waiting lets a moment pass, or refuses to wait any longer
record JoinPhase(CommandContext context, LearnerJoin.Wait waiting) {
  /// @param listed the members that the cluster lists
  /// @param urls the peer URLs of this machine's member
  RecoveryOutcome carryOut(long cluster, List<Member> listed, List<String> urls, long dbBytes)
      throws IOException {
    Directories directories = context.directories();
    JoiningChecks checks = new JoiningChecks(context);
    MemberInstaller installer = new MemberInstaller(context);
    MemberStarter starter = new MemberStarter(context, waiting);
    if (new OwnMemberCheck(context).isForeignCopy()) {
      context.process().stop();
    }
    Optional<Long> own = checks.beforeChoosingTheMember(cluster, listed);
    boolean isInterrupted = directories.findNote().isPresent();
    Optional<Plan> missed = findMissedPlan(cluster);
    if (missed.isPresent()
        && !isInterrupted
        && (own.isPresent() || directories.findMovedAside(missed.get().id()).isPresent())) {
      // An earlier join has already reported the missing writes.
      missed = Optional.empty();
    }
    String tag = missed.map(Plan::id).orElse(Directories.JOIN_TAG);
    if (own.isEmpty()) {
      checks.ifANewMemberIsNeeded(dbBytes);
      if (missed.isPresent()) {
        context.stopClients();
      }
      installer.stopStaticPod();
    }
    if (directories.findNote().filter(note -> !note.isAboutStop()).isEmpty()) {
      directories.writeNote(new Directories.Note("", "", urls));
    }
    long id =
        new LearnerJoin(context, waiting, cluster, urls, Optional.empty())
            .carryOut(
                own,
                added ->
                    installer.install(
                        context.dbOperations().stageEmpty(new WalMetadata(added, cluster)),
                        "",
                        tag,
                        urls));
    directories.writeNote(new Directories.Note("", "", urls));
    LeftOutWrites.Comparison compared = checks.beforeStartingTheMember(missed);
    HashAgreement agreement = starter.startAndAwait(cluster, id);
    checks.afterStartingTheMember(agreement, id, listed);
    List<Advice> missing = compared.missing();
    Optional<ClientNotes> clientNotes = Optional.empty();
    if (context.clients().isPresent() && context.clients().get().areStopped()) {
      starter.startClients();
      clientNotes =
          Optional.of(
              new ClientNotes(
                  List.of(),
                  List.of(),
                  context.machine().findKubeadm().isPresent()
                          && new MovedCertificates(context).hasMovedTo(urls)
                      ? List.of(KubernetesRestarts.NEW_ADDRESSES)
                      : List.of(),
                  context
                      .machine()
                      .findKubeadm()
                      .flatMap(folder -> new Units(folder).findAgentAdvice())));
    }
    directories.finish();
    context.updateGuard();
    return new RecoveryOutcome(
        Optional.empty(),
        Optional.empty(),
        Optional.of(agreement),
        installer.kept(),
        missing,
        clientNotes,
        starter.problems(),
        List.of());
  }

  /// {@return the plan that made a cluster without this machine}
  private Optional<Plan> findMissedPlan(long cluster) throws IOException {
    return context
        .plans()
        .findMaker(cluster)
        .filter(plan -> !plan.has(Step.IN, context.machine().name()));
  }
}
