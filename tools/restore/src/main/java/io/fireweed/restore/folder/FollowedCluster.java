package io.fireweed.restore.folder;

import io.fireweed.restore.folder.ClusterTraits.Relation;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The cluster that a watcher has begun with, and what it has learnt of the names in its folder.
///
/// @param traits of the last snapshot that has continued the cluster
/// @param time when that snapshot was taken
/// @param own the [NameShape#writer]s of its snapshots
/// @param foreign those of other clusters' snapshots, and of other files
public record FollowedCluster(
    ClusterTraits traits, Instant time, Set<String> own, Set<String> foreign) {
  public FollowedCluster {
    own = Set.copyOf(own);
    foreign = Set.copyOf(foreign);
  }

  /// The newest snapshot does not continue the cluster.
  ///
  /// @param rival the cluster as that snapshot shows it, to be followed if an operator accepts it
  public record Conflict(String text, FollowedCluster rival) {}

  /// The newest snapshot, which the caller closes, and what is to be remembered of it.
  public record Newest(
      FetchedFile fetched, FollowedCluster followed, Optional<Conflict> conflict) {}

  /// {@return the newest snapshot of a followed cluster, or else of the folder's only cluster}
  ///
  /// @throws io.fireweed.format.fault.Fault as [FolderReader#take] does
  public static Newest fetchNewest(FolderReader reader, Optional<FollowedCluster> known)
      throws IOException {
    SnapshotFolder whole = reader.folder();
    SnapshotFolder part = known.map(cluster -> cluster.withoutOthers(whole)).orElse(whole);
    FileChooser chooser =
        new FileChooser(
            reader,
            part.newest(),
            known.filter(cluster -> part.series().stream().anyMatch(cluster::knows)));
    FetchedFile fetched = chooser.choose();
    try {
      ListedFile file = fetched.taken().listed();
      FollowedCluster found =
          new FollowedCluster(chooser.traits(), file.time(), chooser.own(), chooser.foreign());
      return known
          .map(cluster -> cluster.goOn(fetched, found, whole))
          .orElseGet(() -> new Newest(fetched, found, Optional.empty()));
    } catch (IOException | RuntimeException failure) {
      fetched.close();
      throw failure;
    }
  }

  private Newest goOn(FetchedFile fetched, FollowedCluster found, SnapshotFolder folder) {
    Set<String> listed =
        folder.files().stream().map(file -> file.shape().writer()).collect(Collectors.toSet());
    Set<String> others = joined(foreign, found.foreign, listed);
    Optional<String> text = findConflict(found, fetched.taken().listed());
    if (text.isPresent()) {
      return new Newest(
          fetched,
          new FollowedCluster(traits, time, own, others),
          Optional.of(new Conflict(text.get(), found)));
    }
    FollowedCluster later = found.traits.revision() < traits.revision() ? this : found;
    Set<String> all = joined(own, found.own, listed);
    return new Newest(
        fetched,
        new FollowedCluster(
            later.traits,
            later.time,
            all,
            others.stream().filter(name -> !all.contains(name)).collect(Collectors.toSet())),
        Optional.empty());
  }

  private static Set<String> joined(Set<String> one, Set<String> more, Collection<String> listed) {
    return Stream.concat(one.stream(), more.stream())
        .filter(listed::contains)
        .collect(Collectors.toSet());
  }

  /// A lower revision is ordinary if the newest file was deleted, or if another member has taken
  /// its snapshot in the same round.
  private Optional<String> findConflict(FollowedCluster found, ListedFile file) {
    boolean isSameRound =
        Duration.between(time, found.time).compareTo(Schedule.TOGETHER) < 0
            && traits.compareKeys(found.traits) == Relation.SAME;
    if (found.traits.revision() < traits.revision() && !found.time.isBefore(time) && !isSameRound) {
      return Optional.of(
          "the revision has fallen from %d to %d in %s%s: the cluster was wiped, replaced or restored from an older state"
              .formatted(
                  traits.revision(),
                  found.traits.revision(),
                  file.shownName(),
                  found.traits.keys().areNone() ? ", which has no keys" : ""));
    }
    return traits.relationTo(found.traits) == Relation.SAME
        ? Optional.empty()
        : Optional.of(
            file.shownName()
                + " does not have the keys of the earlier snapshots: the cluster was wiped or replaced");
  }

  /// {@return whether a file is named as this cluster's are} A job that counts its files uses no
  /// name twice, so two of this cluster show that the next number is its own as well.
  boolean hasOwnName(ListedFile file, SnapshotFolder folder) {
    if (own.contains(file.shape().writer())) {
      return true;
    }
    String family = NameShape.family(file.shape().writer());
    List<String> writers =
        folder.seriesOf(file).files().stream()
            .map(other -> other.shape().writer())
            .filter(writer -> NameShape.family(writer).equals(family))
            .toList();
    return file.time().isAfter(time)
        && Set.copyOf(writers).size() == writers.size()
        && writers.stream().filter(own::contains).count() > 1;
  }

  /// {@return whether a series has files of this cluster}
  public boolean knows(Series series) {
    return series.files().stream().anyMatch(file -> own.contains(file.shape().writer()));
  }

  /// {@return the files that are not known to be foreign; all, if no others are left}
  public SnapshotFolder withoutOthers(SnapshotFolder folder) {
    SnapshotFolder part = folder.only(file -> !foreign.contains(file.shape().writer()));
    return part.series().isEmpty() ? folder : part;
  }

  /// {@return the series with this cluster's newest snapshot, as far as a listing shows it}
  ///
  /// @throws io.fireweed.format.fault.NotFoundException if the folder has no snapshot
  public Series newestIn(SnapshotFolder folder) {
    SnapshotFolder part = withoutOthers(folder);
    Set<String> known =
        part.series().stream().filter(this::knows).map(Series::name).collect(Collectors.toSet());
    return part.only(file -> known.isEmpty() || known.contains(file.shape().series()))
        .newestSeries();
  }

  /// {@return this cluster, with all foreign files to be read again}
  public FollowedCluster forgettingOthers() {
    return new FollowedCluster(traits, time, own, Set.of());
  }
}
