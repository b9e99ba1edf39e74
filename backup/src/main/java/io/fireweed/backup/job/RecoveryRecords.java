package io.fireweed.backup.job;

import io.fireweed.api.rpc.Member;
import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.object.HistoryRecord;
import io.fireweed.archive.object.RestoreRecord;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// The recovery plans and restores that a backup must know of. They are stored outside the
/// cluster's folder, or in the other repository.
public interface RecoveryRecords {
  /// How long to wait for the other repository when a question is asked only once.
  Duration PATIENCE = Duration.ofSeconds(20);

  RecoveryRecords NOTHING =
      new RecoveryRecords() {
        @Override
        public boolean isRecovered(long clusterId, Duration patience, Instant now) {
          return false;
        }

        @Override
        public List<Restored> restores(long clusterId) {
          return List.of();
        }
      };

  /// {@return whether a plan has fixed the point from which that cluster is replaced}
  ///
  /// @param patience how long to wait for the other repository
  boolean isRecovered(long clusterId, Duration patience, Instant now) throws IOException;

  /// {@return the clusters that the operator has given up with their writes}
  default Set<Long> abandoned(Duration patience) throws IOException {
    return Set.of();
  }

  /// {@return what still runs beside a restored cluster with these members, as the text of an
  /// alarm}
  default Optional<String> findBeside(
      Catalog catalog, RestoreRecord restore, List<Member> members, Instant now)
      throws IOException {
    return Optional.empty();
  }

  /// {@return whether the cluster is saved to two repositories}
  default boolean hasOtherRepository() {
    return false;
  }

  /// {@return the [Restored#candidates] of the other repository, if there is one and it answers}
  List<Restored> restores(long clusterId);

  /// A restore, and the id of the cluster whose backups it took.
  ///
  /// @param seenIds those of all clusters whose backups the operator could choose from
  /// @param isDisputed whether another of those has `originId` too, as wiped members and copies do
  record Restored(RestoreRecord record, long originId, Set<Long> seenIds, boolean isDisputed) {
    public Restored withRecord(RestoreRecord other) {
      return new Restored(other, originId, seenIds, isDisputed);
    }

    public static Optional<Restored> find(Catalog catalog, long clusterId) throws IOException {
      return catalog.restores().sequencedValues().reversed().stream()
          .filter(record -> record.clusterId() == clusterId)
          .findFirst()
          .flatMap(record -> findOrigin(catalog, record));
    }

    /// {@return what may have made a cluster, the newest first: restores with its id, and extracts}
    public static List<Restored> candidates(Catalog catalog, long clusterId) throws IOException {
      return catalog.restores().sequencedValues().reversed().stream()
          .filter(record -> record.clusterId() == clusterId || record.isExtract())
          .flatMap(record -> findOrigin(catalog, record).stream())
          .toList();
    }

    private static Optional<Restored> findOrigin(Catalog catalog, RestoreRecord record) {
      return catalog.origins(record).stream()
          .findFirst()
          .flatMap(Folder::findClusterId)
          .map(
              origin ->
                  new Restored(
                      record,
                      origin,
                      seenBy(record, catalog),
                      withoutClusterOf(record, catalog).hasSeveralClusters(origin)));
    }

    /// Under the old token the restored cluster has the id of its origin, and cannot be that.
    private static Catalog withoutClusterOf(RestoreRecord record, Catalog catalog) {
      return new Catalog(
          catalog.repository(),
          catalog.folders().stream()
              .filter(
                  folder ->
                      folder
                          .record()
                          .flatMap(HistoryRecord::restore)
                          .filter(name -> name.timeOrEpoch().equals(record.time()))
                          .isEmpty())
              .toList(),
          List.of());
    }

    private static Set<Long> seenBy(RestoreRecord record, Catalog catalog) {
      return catalog.folders().stream()
          .filter(folder -> record.saw().contains(folder.id()))
          .flatMap(folder -> folder.findClusterId().stream())
          .collect(Collectors.toUnmodifiableSet());
    }
  }
}
