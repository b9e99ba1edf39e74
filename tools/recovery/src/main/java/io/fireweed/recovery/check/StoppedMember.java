package io.fireweed.recovery.check;

import io.fireweed.archive.object.Head;
import io.fireweed.backup.workdir.KeptHead;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.disks.Disks;
import io.fireweed.recovery.disks.SeenDirectory;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.saved.FormerAddresses;
import io.fireweed.restore.plan.Peer;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/// The stopped member whose data directory is examined before a start.
///
/// @param cluster the id of the cluster to which the directory belongs
public record StoppedMember(
    CommandContext context, long cluster, Disks disks, SeenDirectory directory) {

  public static StoppedMember of(CommandContext context, long cluster) {
    Disks disks = new Disks(context);
    return new StoppedMember(context, cluster, disks, disks.own());
  }

  public List<Peer> voters() throws IOException {
    return directory.voters();
  }

  /// Probes the members at their current and former addresses. A member started with
  /// `--force-new-cluster` makes the other members exit, so they must be found wherever they run.
  public ClientProbe probeAllKnownAddresses() throws IOException {
    FormerAddresses former = ClusterCheck.of(context).former();
    Stream<Head> heads =
        Stream.concat(
            former.seen().stream(), context.files().keptHeads().stream().map(KeptHead::head));
    return former.ask(
        heads.filter(head -> head.clusterId() == cluster).toList(),
        urls -> context.probeClients(urls, ClientProbe.Wait.BRIEFLY));
  }
}
