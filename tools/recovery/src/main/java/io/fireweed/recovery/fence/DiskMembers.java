package io.fireweed.recovery.fence;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.ClusterGenerations;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.schema.ClusterId;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.disks.OldDirectory;
import io.fireweed.recovery.evidence.BackupLineage;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plan;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

/// Finds members that only a directory on this machine lists, even if its data is not used.
public record DiskMembers(CommandContext context) {
  /// {@return the voters in each directory that is ahead of the backups, but is not used by the
  /// plan}
  ///
  /// The voters of the directory that the plan does read are in this machine's report.
  List<List<Peer>> unreported(Plan plan) throws IOException {
    List<MemberDir> places = new ArrayList<>(context.nearbyDirectories());
    if (!new OldDirectory(context, plan, context.machine().name()).isWanted()) {
      places.add(context.machine().place());
    }
    List<List<Peer>> all = new ArrayList<>();
    for (MemberDir place : places) {
      if (isBeyondBackups(place, plan)) {
        // A db may list members that are long gone, and never shows its own removal.
        List<Long> voting = context.dbOperations().findVoting(place);
        all.add(
            context.directories().findVoters(place).stream()
                .filter(voter -> voting.isEmpty() || voting.contains(voter.id()))
                .toList());
      }
    }
    return all;
  }

  private boolean isBeyondBackups(MemberDir place, Plan plan) throws IOException {
    Optional<Long> cluster =
        context
            .directories()
            .findIdentity(place)
            .map(WalMetadata::clusterId)
            .filter(plan.definition().oldClusters()::contains);
    if (cluster.isEmpty() || context.plans().replaced().containsKey(cluster.get())) {
      return false;
    }
    Catalog catalog = context.backups().catalog();
    if (catalog.hasBackupsOf(cluster.get())
        && catalog.folders().stream()
            .filter(folder -> BackupLineage.isOf(folder, cluster.get()))
            .allMatch(new ClusterGenerations(catalog)::isReplaced)) {
      return false;
    }
    long end = context.directories().logEnd(place);
    return BackupLineage.of(context).heads(cluster.get()).stream()
        .allMatch(head -> head.appliedIndex() < end);
  }

  /// {@return a cluster that has a quorum at an address from any directory here, however old}
  ///
  /// @param known members that the caller asks anyway
  public Optional<String> findServing(LongPredicate clusters, List<Peer> known) throws IOException {
    List<String> asked = clientUrls(known);
    for (MemberDir place :
        Stream.concat(Stream.of(context.machine().place()), context.nearbyDirectories().stream())
            .toList()) {
      Optional<Long> cluster =
          context
              .directories()
              .findIdentity(place)
              .map(WalMetadata::clusterId)
              .filter(clusters::test);
      List<String> urls =
          cluster.isEmpty() ? List.of() : clientUrls(context.directories().findVoters(place));
      Optional<String> found =
          asked.containsAll(urls) ? Optional.empty() : findAt(urls, cluster.orElseThrow(), place);
      if (found.isPresent()) {
        return found;
      }
    }
    return Optional.empty();
  }

  private Optional<String> findAt(List<String> urls, long cluster, MemberDir place)
      throws IOException {
    try (ClientProbe probe = context.probeClients(urls, ClientProbe.Wait.BRIEFLY)) {
      return probe
          .findServing(id -> id == cluster)
          .map(responder ->
              "cluster %s still runs at %s, where %s lists a member"
                  .formatted(new ClusterId(cluster), responder.endpoint(), place.dataDir()));
    } catch (RefusedException login) {
      context
          .waiter()
          .warnSkipped(
              "the members that %s lists were not asked: %s"
                  .formatted(place.dataDir(), FailureText.of(login)));
      return Optional.empty();
    }
  }

  private static List<String> clientUrls(List<Peer> members) {
    return members.stream().flatMap(member -> member.clientUrls().stream()).toList();
  }
}
