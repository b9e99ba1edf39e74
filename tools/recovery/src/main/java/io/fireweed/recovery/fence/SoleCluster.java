package io.fireweed.recovery.fence;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.ClusterGenerations;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.object.Repository;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.format.schema.ClusterId;
import io.fireweed.format.text.ListText;
import io.fireweed.host.Retry;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.probe.Network;
import io.fireweed.recovery.probe.SocketNetwork;
import io.fireweed.recovery.saved.BackupReads;
import io.fireweed.recovery.saved.FormerAddresses;
import io.fireweed.settings.Settings;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/// Makes sure that no cluster runs beside the one that the operator wants to accept.
///
/// @param notes receives lines about waits, and about members that could not be asked
public record SoleCluster(Settings.Cluster cluster, Consumer<String> notes, InstantSource clock) {
  private static final String STOP_ONE =
      "stop the cluster that you do not want, keep its data directories, and run this command again";
  private static final Duration LONGEST_WAIT = Duration.ofMinutes(2);
  private static final Duration LOOK = Duration.ofSeconds(1);

  /// {@return the id of the cluster at the configured endpoints}
  ///
  /// @param catalog the backups, which show other addresses at which members have run
  /// @throws UnavailableException if the cluster has no quorum
  /// @throws RefusedException if another quorum answers
  public long requireOnlyQuorum(Catalog catalog) throws IOException {
    Network network = new SocketNetwork();
    long id;
    try (ClientProbe probe =
        new ClientProbe(network, cluster.client(), List.of(), ClientProbe.Wait.BRIEFLY)) {
      id =
          probe
              .findServing(_ -> true)
              .orElseThrow(() ->
                  new UnavailableException(
                      Code.NO_QUORUM,
                      "no cluster with a quorum answers at "
                          + ListText.of(cluster.client().endpoints()),
                      "start the cluster that you want to accept, or correct cluster.endpoints"))
              .clusterId();
    }
    Optional<String> other =
        new FormerAddresses(network, cluster.client(), FormerAddresses.heads(catalog).toList())
            .askAll(urls -> {
              try (ClientProbe probe =
                  new ClientProbe(network, cluster.client(), urls, ClientProbe.Wait.FOR_ALL)
                      .warnOfTlsFailures(
                          text -> notes.accept("warning: " + Code.CHECK_SKIPPED.tag(text)))) {
                return probe
                    .findSplit(id)
                    .or(() -> probe.findOther(id, cluster.client().endpoints()))
                    .or(() ->
                        probe
                            .findServing(one -> one != id && catalog.hasBackupsOf(one))
                            .map(responder ->
                                "cluster "
                                    + new ClusterId(responder.clusterId())
                                    + " also runs at "
                                    + responder.endpoint()));
              }
            });
    if (other.isPresent()) {
      throw new RefusedException(
          Code.TWO_CLUSTERS, "another quorum answers: " + other.get(), STOP_ONE);
    }
    return id;
  }

  /// {@return the catalog, once all backups that contradict a history have ended}
  ///
  /// A machine's backups have ended when it has missed two runs, or saves another cluster.
  ///
  /// @throws RefusedException if those backups continue, or if it would take too long to find out
  public Catalog awaitEndOfOthers(Repository repository, String history) throws IOException {
    Map<String, Instant> reads = new HashMap<>();
    Retry retry = Retry.every(LOOK).within(LONGEST_WAIT.multipliedBy(2));
    while (true) {
      Catalog catalog = Catalog.readRecent(repository, cluster.name() + "/");
      Instant now = clock.instant();
      List<Folder> fresh =
          new ClusterGenerations(catalog)
              .dividedBy(history).stream()
                  .skip(1)
                  .flatMap(generation -> generation.folders().stream())
                  .filter(folder ->
                      folder.head().filter(head -> BackupReads.isFresh(head, now)).isPresent())
                  .toList();
      if (fresh.isEmpty()) {
        return catalog;
      }
      for (Folder folder : fresh) {
        if (timeLeft(folder, now).compareTo(LONGEST_WAIT) > 0
            || !reads.getOrDefault(folder.path(), folder.reached()).equals(folder.reached())) {
          throw stillSaved(folder, now);
        }
        if (reads.put(folder.path(), folder.reached()) == null) {
          notes.accept(
              "waiting up to %d s to see whether %s still backs up another cluster"
                  .formatted(timeLeft(folder, now).toSeconds() + 1, folder.told()));
        }
      }
      if (!retry.again()) {
        throw stillSaved(fresh.getFirst(), now);
      }
    }
  }

  private static Duration timeLeft(Folder folder, Instant now) {
    return BackupReads.timeLeft(folder.head().orElseThrow(), now);
  }

  private static RefusedException stillSaved(Folder folder, Instant now) {
    return new RefusedException(
        Code.TWO_CLUSTERS,
        "another cluster is still backed up under this name: %s read from its quorum at %s, for history %s"
            .formatted(
                folder.told(), folder.reached().truncatedTo(ChronoUnit.SECONDS), folder.id()),
        "stop the cluster that you do not want. Then run this command again in %d s, or once that machine has backed up the right cluster"
            .formatted(timeLeft(folder, now).toSeconds() + 1));
  }
}
