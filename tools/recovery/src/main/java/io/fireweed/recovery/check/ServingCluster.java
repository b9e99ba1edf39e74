package io.fireweed.recovery.check;

import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.schema.ClusterId;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.context.NodeOptions;
import io.fireweed.recovery.fence.OldQuorum;
import io.fireweed.recovery.probe.ClientProbe;
import java.io.IOException;

/// Tells an operator who wants to recover what to do about a cluster that still serves.
public record ServingCluster(CommandContext context) implements OldQuorum.Advisor {
  /// `node join` gets here only because it follows an open plan.
  private static final Advice END_PLAN =
      Advice.of(
              "a recovery plan is open. If it is not wanted, end it, and run this command again: ")
          .run("fireweed recover cancel REPO")
          .and(". To carry it out, stop etcd on every machine first: ")
          .runAnywhere("fireweed node stop");

  /// The operator is advised to repair the running cluster, instead of recovering, only if that
  /// cluster continues the backups.
  @Override
  public OldQuorum.Status.Alive explain(ClientProbe probe, ClientProbe.Responder serving)
      throws IOException {
    Finding healthy =
        new Finding(
            Code.CLUSTER_HAS_QUORUM,
            "cannot recover while a quorum is running: cluster %s answers at %s, at revision %d"
                .formatted(
                    new ClusterId(serving.clusterId()),
                    serving.endpoint(),
                    serving.status().getHeader().getRevision()),
            context.options().verb() == NodeOptions.Verb.JOIN ? END_PLAN : OldQuorum.HEAL);
    return new OldQuorum.Status.Alive(
        switch (ClusterCheck.of(context).check(probe, serving)) {
          case ClusterCheck.Counts _ -> healthy;
          case ClusterCheck.Unknown _ ->
              healthy.withHint("it has stopped answering since; run the command again");
          case ClusterCheck.Objection objection
              when objection.kind() == ClusterCheck.Kind.NOT_SAVED ->
              objection
                  .finding()
                  .withMessage(
                      "cannot recover while a quorum is running: " + objection.finding().message());
          case ClusterCheck.Objection objection ->
              healthy
                  .withMessage(healthy.message() + "; " + objection.finding().message())
                  .withHint(objection.finding().hint());
        });
  }
}
