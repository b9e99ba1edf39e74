package io.fireweed.recovery.disks;

import io.fireweed.format.fault.Advice;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.saved.BackupView;
import io.fireweed.recovery.settings.PlanRole;
import io.fireweed.restore.compare.Lack;
import io.fireweed.restore.plan.Plan;
import java.io.IOException;
import java.util.Optional;

/// Finds the writes of a member that still runs although its files were deleted. Upstream etcd
/// exits within 30 s of the deletion, so there is no time to save those writes.
public record DeletedFiles(CommandContext context, Plan plan) {

  /// {@return the revision of such a member, if it is beyond the backups}
  public Optional<Lack> findOnlyInProcess(PlanRole role, BackupView.Saved saved)
      throws IOException {
    if (role.voter().isEmpty()
        || !new OldDirectory(context, plan, role.name()).isWanted()
        || context.directories().findRemains().isPresent()) {
      return Optional.empty();
    }
    try (ClientProbe probe =
        context.probeClients(role.voter().get().clientUrls(), ClientProbe.Wait.BRIEFLY)) {
      return probe
          .find(role.voter().get().id())
          .map(responder -> responder.status().getHeader().getRevision())
          .filter(revision -> revision > saved.revision())
          .map(revision ->
              new Lack(
                  revision,
                  "its member has answered at revision %d, on files that were deleted"
                      .formatted(revision),
                  Advice.NONE));
    }
  }
}
