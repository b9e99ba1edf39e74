package io.fireweed.recovery.check;

import io.fireweed.archive.object.Head;
import io.fireweed.backup.workdir.KeptHead;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.saved.FormerAddresses;
import io.fireweed.restore.plan.Peer;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The stopped member whose data directory is examined before a start.
public final class StoppedMember {
  private final CommandContext context;
  private final long cluster;
  private Optional<List<Peer>> knownVoters = Optional.empty();

  /// @param cluster the id of the cluster to which the directory belongs
  public StoppedMember(CommandContext context, long cluster) {
    this.context = context;
    this.cluster = cluster;
  }

  public long cluster() {
    return cluster;
  }

  /// The directory's voters are read on first use, so that a failure to read them skips only the
  /// checks that need them.
  public List<Peer> voters() throws IOException {
    if (knownVoters.isEmpty()) {
      knownVoters = Optional.of(context.directories().findVoters(context.machine().place()));
    }
    return knownVoters.get();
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
