package io.fireweed.restore.point;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.catalog.ClusterGenerations;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.compare.GracePeriods;
import io.fireweed.archive.standby.StandbyPoint;
import io.fireweed.backup.workdir.KeptHead;
import io.fireweed.host.Retry;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// The places within reach that may hold later writes than the newest point of a repository.
///
/// They are read before the listing from which the point is built, so that whatever an agent stores
/// meanwhile does not count as missing.
///
/// @param kept the heads that this machine has written for the cluster, to a repository or a spool
public record LaterWrites(
    List<KeptHead> kept, Optional<StandbyPoint> standby, Optional<OtherBackups> other) {
  public static final LaterWrites NONE =
      new LaterWrites(List.of(), Optional.empty(), Optional.empty());

  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
  private static final Duration LONGEST_WAIT = Duration.ofSeconds(45);

  /// Reads those places for the cluster of a catalog, and warns of each that is unreadable.
  @FunctionalInterface
  public interface Sources {
    LaterWrites read(Catalog catalog) throws IOException;
  }

  /// Where to look, and for what.
  ///
  /// @param time the time that the operator has named; empty for the newest state
  public record Search(Sources sources, Optional<Instant> time) {
    /// {@return nothing for a revision or a pin} Whoever names one has chosen to omit later writes.
    public static Optional<Search> find(Sources sources, Moment moment) {
      return moment instanceof Moment.AtTime(Instant time)
          ? Optional.of(new Search(sources, Optional.of(time)))
          : Optional.of(new Search(sources, Optional.empty()))
              .filter(_ -> moment instanceof Moment.Latest);
    }

    /// {@return whether the point of a generation may lack anything}
    boolean concerns(ClusterGeneration generation) {
      return time.map(generation::endsBefore).orElse(true);
    }
  }

  public LaterWrites {
    kept = List.copyOf(kept);
  }

  LaterWrites asOf(Instant time) {
    return new LaterWrites(kept, standby, other.map(there -> there.asOf(time)));
  }

  /// {@return a listing of the whole repository that is not older than these sources}
  ///
  /// While the cluster runs, one repository is always slightly behind the other. So this waits for
  /// the next backup run if that is due soon.
  ///
  /// @param first the listing from before the sources were read
  Catalog catchUp(
      Catalog first,
      String cluster,
      Optional<String> history,
      Runnable beforeWaiting,
      InstantSource clock)
      throws IOException {
    boolean isAlone = equals(NONE) && first.clusters().size() == 1;
    if (isAlone || findLagging(first, cluster, history).isEmpty()) {
      return first;
    }
    Catalog all = Catalog.readRecent(first.repository(), "");
    Duration left =
        findLagging(all, cluster, history)
            .map(generation -> untilNextRun(generation, clock.instant()))
            .orElse(Duration.ZERO);
    if (left.isPositive()) {
      beforeWaiting.run();
      Retry retry = Retry.every(POLL_INTERVAL).within(left);
      while ((findLagging(all, cluster, history).isPresent() || awaitsHead(all, cluster))
          && retry.again()) {
        all = Catalog.readRecent(first.repository(), "");
      }
    }
    return all;
  }

  /// A run that replaces lost objects stores its base before its head.
  private static boolean awaitsHead(Catalog all, String cluster) {
    return all.ofCluster(Optional.of(cluster)).folders().stream()
        .anyMatch(folder -> !folder.gone().isEmpty());
  }

  private Optional<ClusterGeneration> findLagging(
      Catalog all, String cluster, Optional<String> history) throws IOException {
    ClusterGeneration generation =
        new ClusterGenerations(all.ofCluster(Optional.of(cluster)))
            .choose(new Moment.Latest(), history);
    return new PointCheck(all, generation, generation.lastRevision(), _ -> Optional.empty())
            .lacksOf(this)
            .isEmpty()
        ? Optional.empty()
        : Optional.of(generation);
  }

  /// {@return zero unless a run is due soon}
  private static Duration untilNextRun(ClusterGeneration generation, Instant now) {
    Duration left =
        generation.folders().stream()
            .flatMap(folder -> folder.head().stream())
            .map(head -> Duration.between(now, head.reached().plus(head.run()).plus(head.every())))
            .filter(until -> until.compareTo(LONGEST_WAIT) <= 0)
            .max(Comparator.naturalOrder())
            .map(GracePeriods.LATE_BACKUP::plus)
            .orElse(Duration.ZERO);
    return Collections.min(List.of(left, LONGEST_WAIT));
  }
}
