package io.fireweed.recovery.node;

import io.fireweed.api.rpc.Member;
import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.object.RestoreRecord;
import io.fireweed.archive.settings.Settings;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.schema.ClusterId;
import io.fireweed.recovery.plan.Peer;
import io.fireweed.recovery.plan.Plans;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Finds what else still runs beside a cluster that `fireweed restore` has made. That writes no
/// plan, so nothing has stopped the old members. Backups and the [ClusterCheck] both ask here.
public final class OtherClusters {
  private static final String STOP_OTHER =
      "if that one counts, stop this one and join that. If not, stop it, and keep its data directories. If it is gone, or for a rehearsal beside it, which loses what the other is given, add --accept-other-history";

  private final FormerAddresses former;
  private final Plans plans;
  private final OtherRepository other;
  private final Instant now;

  OtherClusters(FormerAddresses former, Plans plans, OtherRepository other, Instant now) {
    this.former = former;
    this.plans = plans;
    this.other = other;
    this.now = now;
  }

  /// {@return the alarm for the backups of a restored cluster}
  public static Optional<String> findAlarm(
      Settings.Cluster cluster,
      Catalog catalog,
      RestoreRecord restore,
      List<Member> members,
      Instant now)
      throws IOException {
    Plans plans = new Plans(catalog.repository(), cluster.name());
    if (plans.findMaker(restore.clusterId()).isPresent()) {
      return Optional.empty();
    }
    try {
      return new OtherClusters(
              new FormerAddresses(new SocketNetwork(), cluster.client(), catalog),
              plans,
              OtherRepository.NONE,
              now)
          .findBeside(
              restore, members.stream().map(RollCall::peerOf).toList(), Set.of(Network.Port.OPEN))
          .map(found -> "expected one cluster, found " + found.message());
    } catch (RefusedException login) {
      return Optional.of(String.valueOf(login.getMessage()));
    }
  }

  /// @param voters of the restored cluster
  /// @param alive the peer ports that count for a cluster without backups
  Optional<Flaw> findBeside(RestoreRecord restore, List<Peer> voters, Set<Network.Port> alive)
      throws IOException {
    Optional<Flaw> old =
        former.askAll(
            urls -> {
              try (RollCall call = former.call(urls)) {
                return former
                    .findRunning(call, restore, now)
                    .map(OtherClusters::also)
                    .or(() -> findAhead(call, restore));
              }
            });
    return old.isPresent() ? old : findUnsaved(restore.clusterId(), voters, alive);
  }

  Optional<Flaw> findUnsaved(long cluster, List<Peer> voters, Set<Network.Port> alive)
      throws IOException {
    return new UnsavedClusters(former.network(), former.catalog(), plans, other)
        .findBeside(cluster, voters, alive)
        .map(OtherClusters::also);
  }

  /// {@return a member with writes that a restore has missed} It needs no quorum to tell its
  /// revision.
  Optional<Flaw> findAhead(RollCall call, RestoreRecord restore) {
    for (RollCall.Voice voice : call.voices()) {
      long revision = voice.status().getHeader().getRevision();
      if (voice.clusterId() != restore.clusterId()
          && restore.lacks(revision)
          && former.catalog().origins(restore).stream()
              .anyMatch(old -> Descent.isOf(old, voice.clusterId()))) {
        return Optional.of(
            new Flaw(
                "also cluster %s at %s, at revision %d, although the restore has its writes only up to %d"
                    .formatted(
                        new ClusterId(voice.clusterId()),
                        voice.endpoint(),
                        revision,
                        restore.revision()),
                "for those writes, stop etcd on every machine, then on each: fireweed node recover. To go on without them, stop that member, and keep its data directory"));
      }
    }
    return Optional.empty();
  }

  private static Flaw also(String cluster) {
    return new Flaw("also " + cluster, STOP_OTHER);
  }
}
