package io.fireweed.recovery.check;

import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.context.NodeOptions;
import io.fireweed.recovery.disks.JoinCheck;
import io.fireweed.recovery.disks.MovedAside;
import io.fireweed.recovery.evidence.BackupLineage;
import io.fireweed.recovery.fence.LoneVoter;
import io.fireweed.recovery.probe.ClientProbe;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// Checks the directories and running members of a recovered cluster while its recovery plan is
/// still open.
///
/// A plan may stay open for a day. Meanwhile its cluster accepts writes, and its members may be
/// rolled back or started with `--force-new-cluster`. So the plan alone proves nothing about a
/// member that has run.
///
/// @param cluster the id of the cluster that the plan creates
public record OpenPlanCheck(CommandContext context, long cluster) {

  private interface ServingCheck {
    void run(ClientProbe probe, ClientProbe.Responder serving) throws IOException;
  }

  /// Asks the members afresh, and runs a check if the cluster serves.
  ///
  /// @return whether it serves
  private boolean ifServing(ServingCheck check) throws IOException {
    try (ClientProbe probe = context.probeClients(List.of(), ClientProbe.Wait.BRIEFLY)) {
      Optional<ClientProbe.Responder> serving = probe.findServing(cluster);
      if (serving.isPresent()) {
        check.run(probe, serving.get());
      }
      return serving.isPresent();
    }
  }

  /// Refuses to restart a member that has already run in the recovered cluster, if the restart
  /// could lose writes.
  public void requireResumable() throws IOException {
    boolean serves =
        ifServing((probe, serving) -> {
          new JoinCheck(context, serving).require();
          requireWhole(probe, serving);
        });
    if (!serves && context.options().directory() == NodeOptions.Directory.ASK) {
      new MovedAside(context)
          .requireNoneNewer(
              Advice.of(
                  "Or run the command again with --directory use, which loses the writes that only that holds"));
    }
  }

  public boolean isDown() throws IOException {
    return !ifServing((_, _) -> {});
  }

  /// Runs checks whose hints apply only once the plan has ended, and says so in their refusal.
  public static void adviseEndingThePlan(CheckRunner.Check checks) throws IOException {
    try {
      checks.run();
    } catch (RefusedException refusal) {
      throw endThePlan(Finding.of(refusal, Code.DATA_DIR_OUTDATED, ""));
    }
  }

  /// Refuses to join running members that lack writes which the recovered cluster has accepted.
  public void requireJoinable(ClientProbe probe, ClientProbe.Responder serving) throws IOException {
    requireAsSaved(serving);
    requireWhole(probe, serving);
  }

  /// Refuses to go on if the recovered cluster is serving, but contradicts its own backups.
  public void requireAsSaved() throws IOException {
    if (isSaved()) {
      boolean _ = ifServing((_, serving) -> requireAsSaved(serving));
    }
  }

  private void requireAsSaved(ClientProbe.Responder serving) throws IOException {
    if (isSaved()
        && BackupLineage.of(context).byCatalog(serving)
            instanceof BackupLineage.Result.Breaks(Finding finding)) {
      throw endThePlan(finding);
    }
  }

  /// Refuses to go on if the recovered cluster is serving, but is split or may lack writes.
  public void requireSound() throws IOException {
    boolean _ = ifServing(this::requireJoinable);
  }

  /// Refuses a member that has started as a cluster of one. `member.start` may still have
  /// `--force-new-cluster` from an earlier attempt.
  public void requireNotAlone() throws IOException {
    boolean _ = ifServing((_, serving) -> requireOthers(serving));
  }

  private static void requireOthers(ClientProbe.Responder serving) {
    if (serving.members().size() == 1) {
      throw new RefusedException(
          Code.FORCED_MEMBER,
          "the member has started without the others of the plan, as a cluster of one, as after --force-new-cluster",
          Advice.of("take that flag out of member.start, and restart etcd. Then end the plan: ")
              .run("fireweed recover cancel REPO")
              .and("; and on the other machines: ")
              .runAnywhere("fireweed node join"));
    }
  }

  private void requireWhole(ClientProbe probe, ClientProbe.Responder serving) throws IOException {
    ClusterCheck check = ClusterCheck.of(context);
    Optional<ClusterCheck.Objection> objection = check.findSplit(probe, cluster);
    boolean isAsked =
        isOfTheBackups() && context.options().directory() != NodeOptions.Directory.IGNORE;
    if (objection.isEmpty() && isAsked) {
      objection = check.findLeftBehind(probe, serving);
    }
    if (objection.isPresent()) {
      throw new RefusedException(objection.get().finding());
    }
    Optional<Finding> lone =
        LoneVoter.find(
            cluster,
            serving.voters(),
            context.plans().all(),
            context.backups().catalog(),
            context.waiter()::warnSkipped);
    if (lone.isPresent() && isOfTheBackups()) {
      throw endThePlan(
          lone.get()
              .withHint(
                  lone.get()
                      .hint()
                      .and(
                          ". To join that one all the same, and lose the writes that only the others have, add --accept-other-history to node join")));
    }
  }

  private static RefusedException endThePlan(Finding finding) {
    return new RefusedException(
        finding.withHint(
            Advice.of("end the open plan: ")
                .run("fireweed recover cancel REPO")
                .and("; ")
                .and(finding.hint())));
  }

  public boolean isSaved() {
    return isOfTheBackups() && BackupLineage.isSaved(context.backups().catalog(), cluster);
  }

  public boolean isOfTheBackups() {
    return context.options().clusterChoice() == NodeOptions.ClusterChoice.OF_THE_BACKUPS;
  }
}
