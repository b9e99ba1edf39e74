package io.fireweed.restore.point;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.catalog.ClusterGenerations;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.compare.GracePeriods;
import io.fireweed.archive.health.Alarms;
import io.fireweed.archive.object.HistoryRecord;
import io.fireweed.format.wire.Bytes;
import io.fireweed.restore.compare.Comparison;
import io.fireweed.restore.compare.RestoreGraph;
import java.io.IOException;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Backups under another `cluster.name` that continue a generation.
///
/// A clone has the same cluster id, and is rightly given another name. It is recognised because the
/// backups of the original continue beside it.
///
/// @param revision at which the backups under that name end
public record RenamedCluster(String name, long revision, String message) {
  /// @param all the whole repository, with the clusters of other names
  public static Optional<RenamedCluster> find(Catalog all, ClusterGeneration generation)
      throws IOException {
    String name = generation.folders().getFirst().cluster();

    List<Folder> further =
        all.folders().stream()
            .filter(folder -> !folder.cluster().equals(name) && folder.record().isPresent())
            .filter(folder -> folder.reached().isAfter(generation.reached()))
            .sorted(Comparator.comparingLong(Folder::lastRevision).reversed())
            .toList();
    if (further.isEmpty()) {
      return Optional.empty();
    }
    Catalog own = new Catalog(all.repository(), generation.folders(), List.of());
    Comparison end = new Comparison(own, generation, generation.lastRevision());
    Set<Long> restored = RestoreGraph.of(own).restoredClusters();
    for (Folder folder : further) {
      HistoryRecord record = folder.record().orElseThrow();
      boolean beganAfter = beganAfter(record, generation);
      boolean goesOn =
          end.isOfCluster(record.clusterId())
              ? isBeyond(folder, end)
                  && (beganAfter
                      ? record.revision() >= generation.knownRevision()
                          && !ranBeside(all, folder, generation)
                      : hasOutlived(all, folder, generation))
              : beganAfter && restored.contains(record.clusterId());
      if (goesOn) {
        return Optional.of(
            new RenamedCluster(
                folder.cluster(),
                folder.lastRevision(),
                "the backups of %s end at %s, and its cluster seems to go on as %s, up to revision %d"
                    .formatted(
                        name,
                        generation.reached().truncatedTo(ChronoUnit.SECONDS),
                        Bytes.ofUtf8(folder.cluster()),
                        folder.lastRevision())));
      }
    }
    return Optional.empty();
  }

  /// {@return whether a folder's cluster had its own name before a generation ended} Then only its
  /// rows could tell that they are one: clusters with default flags all have the same id.
  private static boolean ranBeside(Catalog all, Folder folder, ClusterGeneration generation) {
    return all.kin(folder).stream()
        .filter(one -> one.cluster().equals(folder.cluster()))
        .flatMap(one -> one.record().stream())
        .anyMatch(record -> !beganAfter(record, generation));
  }

  private static boolean beganAfter(HistoryRecord record, ClusterGeneration generation) {
    return !record.time().plus(GracePeriods.LATE_BACKUP).isBefore(generation.reached());
  }

  private static boolean isBeyond(Folder folder, Comparison end) {
    return folder.lastRevision() > end.revision()
        || (folder.lastRevision() == end.revision()
            && folder.head().filter(end::lacksUsersOf).isPresent());
  }

  /// Machines get a new name one after the other. Then only equal rows show that both names stand
  /// for one cluster.
  private static boolean hasOutlived(Catalog all, Folder folder, ClusterGeneration generation)
      throws IOException {
    if (generation.folders().stream()
        .flatMap(own -> own.head().stream())
        .anyMatch(
            head -> head.reached().plus(Alarms.silence(head.every())).isAfter(folder.reached()))) {
      return false;
    }
    List<Folder> both = Stream.concat(generation.folders().stream(), Stream.of(folder)).toList();
    return new ClusterGenerations(new Catalog(all.repository(), both, List.of()))
        .choose(new Moment.Latest(), Optional.of(generation.id())).folders().stream()
            .anyMatch(one -> one.path().equals(folder.path()));
  }
}
