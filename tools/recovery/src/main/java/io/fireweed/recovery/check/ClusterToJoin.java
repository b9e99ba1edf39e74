package io.fireweed.recovery.check;

import io.fireweed.archive.object.Head;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.evidence.BackupLineage;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plan;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Finds the cluster that `fireweed node join` should enter, and refuses if there is none to enter.
public record ClusterToJoin(CommandContext context) {
  /// Refuses if a recovery plan for the same cluster exists under another `cluster.name`.
  public void requireNotRenamed() throws IOException {
    Optional<ClusterCheck.Objection> renamed = ClusterCheck.of(context).findRenamed();
    if (renamed.isPresent()) {
      throw renamed.get().finding().refusal();
    }
  }

  /// Returns a serving member, preferably of the cluster that continues the backups. Refuses if
  /// only a cluster serves that a plan has replaced.
  public Optional<ClientProbe.Responder> findServing(ClientProbe probe) throws IOException {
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

  /// Refuses if this machine was the cluster's only member, so that there is nobody to join.
  public void requireOthers() throws IOException {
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

  public static RefusedException refusal(ClusterCheck.Objection objection) {
    String overruling =
        objection.kind() == ClusterCheck.Kind.NOT_SAVED
            ? ". To join it all the same, and give up what the backups and this disk hold, add --accept-other-history"
            : "";
    return objection.finding().withHint(objection.finding().hint().and(overruling)).refusal();
  }
}
