package io.fireweed.recovery.backup;

import io.fireweed.api.rpc.Member;
import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.object.RestoreRecord;
import io.fireweed.backup.job.RecoveryRecords;
import io.fireweed.format.fault.Fault;
import io.fireweed.recovery.fence.OtherClusters;
import io.fireweed.recovery.saved.TimedRead;
import io.fireweed.recovery.settings.LeftOutMembers;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.Plans;
import io.fireweed.restore.plan.Step;
import io.fireweed.settings.Settings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Answers a backup run's questions about recovery plans, restores and other clusters, from both
/// repositories.
///
/// @param other the location of the other repository, if the settings have two
record OtherPlaces(
    Settings settings, Settings.Cluster cluster, Repository own, Optional<String> other)
    implements RecoveryRecords {
  /// This must be well below the time that a backup run allows for checking the settings.
  private static final Duration PLAN_READ_LIMIT = Duration.ofSeconds(5);

  @Override
  public boolean isRecovered(long clusterId, Duration patience, Instant now) throws IOException {
    return hasPoint(own, clusterId, now)
        || inOther(patience, repository -> hasPoint(repository, clusterId, now)).orElse(false);
  }

  @Override
  public boolean hasOtherRepository() {
    return other.isPresent();
  }

  private boolean hasPoint(Repository repository, long clusterId, Instant now) throws IOException {
    for (Plan plan : new Plans(repository, cluster.name()).all()) {
      if (plan.definition().oldClusters().contains(clusterId)
          && (plan.hasReplaced()
              || (plan.has(Step.POINT, "") && plan.state(now) == Plan.State.OPEN))) {
        return true;
      }
    }
    return false;
  }

  @Override
  public Set<Long> abandoned(Duration patience) throws IOException {
    Set<Long> all = new HashSet<>(abandonedIn(own));
    inOther(patience, this::abandonedIn).ifPresent(all::addAll);
    return all;
  }

  private Set<Long> abandonedIn(Repository repository) throws IOException {
    return Plans.abandoned(new Plans(repository, cluster.name()).all()).keySet();
  }

  /// {@return the members that recoveries have left out, according to the plans that can be read}
  List<Peer> unjoined() throws IOException {
    List<Peer> all = new ArrayList<>(inOther(PLAN_READ_LIMIT, this::unjoinedIn).orElse(List.of()));
    try {
      all.addAll(unjoinedIn(own));
    } catch (Fault unread) {
      // The remaining settings must still be checked, and the next run reads the plans again.
    }
    return all;
  }

  private List<Peer> unjoinedIn(Repository repository) throws IOException {
    return LeftOutMembers.unjoined(new Plans(repository, cluster.name()).all());
  }

  @Override
  public List<Restored> restores(long clusterId) {
    return inOther(
            PATIENCE,
            repository ->
                Restored.candidates(
                    Catalog.readRecent(repository, cluster.name() + "/"), clusterId))
        .orElse(List.of());
  }

  @Override
  public Optional<String> findBeside(
      Catalog catalog, RestoreRecord restore, List<Member> members, Instant now)
      throws IOException {
    return OtherClusters.findAlarm(cluster, catalog, restore, members, now);
  }

  /// Queries the other repository, which must not delay the backup to this repository. Returns
  /// nothing if the query fails or exceeds the limit.
  private <T> Optional<T> inOther(Duration limit, TimedRead.Query<T> query) {
    if (other.isEmpty()) {
      return Optional.empty();
    }
    try {
      return Optional.of(TimedRead.start(settings, other.get(), limit, query).await());
    } catch (Fault | IOException | UncheckedIOException away) {
      return Optional.empty();
    }
  }
}
