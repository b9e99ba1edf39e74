package io.fireweed.recovery.check;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.client.Endpoint;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.directory.Revisions;
import io.fireweed.recovery.fence.DiskMembers;
import io.fireweed.recovery.fence.OtherClusters;
import io.fireweed.recovery.fence.Rivals;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.probe.PeerProbe;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Roster;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Refuses to start a member of a stopped cluster if another cluster may run in its place, or if
/// members outside the cluster may have later writes.
///
/// A directory from `fireweed restore` whose cluster has no backups yet is refused while an earlier
/// cluster has a quorum or later keys, or is unreachable and still backed up. The same holds while
/// the cluster of a plan or of another restore accepts connections or is unreachable.
public record SecondClusterCheck(CommandContext context) {
  public void requireNoSecondCluster(StoppedMember member) throws IOException {
    requireNone(others().findBeforeStart(member.cluster(), member.voters()));
  }

  public void requireOldClusterDown(long cluster) throws IOException {
    Catalog catalog = context.backups().catalog();
    if (!catalog.hasBackupsOf(cluster)) {
      requireNone(
          new DiskMembers(context)
              .findServing(catalog::hasBackupsOf, List.of())
              .map(Rivals::secondCluster));
    }
  }

  /// Refuses to start a freshly restored member while a member from an earlier restore has later
  /// writes. A repeated restore yields the same ids, so its members would outvote that survivor.
  ///
  /// A restored member that has never run has one log entry for each voter, and has not published
  /// its client URLs.
  public void requireNotRestoredAgain(ClientProbe probe, List<Peer> voters) throws IOException {
    // After a power cut the other members are starting too, so their silence causes a warning only
    // if this directory was restored and has not run yet.
    boolean isFresh = context.directories().logEnd() <= voters.size();
    PeerProbe peers =
        probe.peers(isFresh ? context.waiter()::warnSkipped : _ -> {}).with(Peer.peerUrls(voters));
    WalMetadata own = context.directories().findWholeIdentity().orElseThrow();
    Optional<Long> here = context.directories().findRoster().map(Roster::revision);
    if (here.isEmpty() || !isFresh) {
      return;
    }
    Optional<PeerProbe.MemberRevision> survivor =
        findSurvivorAtClientPort(probe, own, here.get())
            .or(() -> findSurvivorAtPeerPort(peers, own, here.get()));
    if (survivor.isPresent()) {
      throw new Finding(
              Code.DATA_DIR_OUTDATED,
              "%s is not the directory on which %s has run, but a newly restored one at revision %d; it could outvote the member at %s, which is at %d"
                  .formatted(
                      context.machine().place().dataDir(),
                      context.machine().name(),
                      here.get(),
                      survivor.get().endpoint(),
                      survivor.get().revision()),
              Rivals.FOR_THOSE_WRITES)
          .refusal();
    }
  }

  private static Optional<PeerProbe.MemberRevision> findSurvivorAtClientPort(
      ClientProbe probe, WalMetadata own, long revision) {
    return probe.responders().stream()
        .filter(responder -> responder.clusterId() == own.clusterId())
        .filter(responder -> listsAsStarted(responder.voters().stream(), own))
        .map(responder -> PeerProbe.MemberRevision.of(responder.endpoint(), responder.status()))
        .filter(member -> member.revision() > revision)
        .findFirst();
  }

  private static Optional<PeerProbe.MemberRevision> findSurvivorAtPeerPort(
      PeerProbe peers, WalMetadata own, long revision) {
    return peers
        .peerOnlyBeyond(
            revision,
            cluster ->
                cluster.id().value() == own.clusterId()
                    && listsAsStarted(cluster.members().stream().map(Peer::of), own))
        .stream()
        .findFirst();
  }

  private static boolean listsAsStarted(Stream<Peer> members, WalMetadata own) {
    return members.anyMatch(
        member -> member.id() == own.nodeId() && !member.clientUrls().isEmpty());
  }

  public void requireNoneLater(ClientProbe probe, long cluster) throws IOException {
    long reached =
        Math.max(
            context.directories().findRoster().map(Roster::revision).orElse(1L),
            Revisions.savedOf(cluster, context.backups().catalog()).revision());
    requireNone(others().findLater(probe, cluster, reached));
  }

  private OtherClusters others() {
    return ClusterCheck.of(context).others();
  }

  private static void requireNone(Optional<Finding> found) {
    if (found.isPresent()) {
      throw found.get().refusal();
    }
  }

  /// Refuses to start if the TLS handshake fails at some configured endpoints, but at fewer than
  /// half as many as there are voters. Those servers may run with `--force-new-cluster`, and cannot
  /// be compared. Half or more are taken to be the cluster itself, whose certificates are being
  /// replaced.
  public void requireNoTlsMinority(ClientProbe probe, List<Peer> voters) {
    List<Endpoint> running =
        probe.tlsFailures().stream()
            .filter(context.machine().cluster().client().endpoints()::contains)
            .toList();
    if (!running.isEmpty() && running.size() < (voters.size() + 1) / 2) {
      throw new Finding(
              Code.CHECK_SKIPPED,
              "cannot compare this directory with the servers at %s, because their TLS handshake fails; one may have been forced, and have later writes"
                  .formatted(
                      running.stream().map(Endpoint::toString).collect(Collectors.joining(", "))),
              Advice.of(
                      "correct cluster.tls or their certificates, and run the command again. To start it all the same, and maybe lose writes: ")
                  .run("fireweed node start --accept-other-history"))
          .refusal();
    }
  }
}
