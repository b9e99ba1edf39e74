package io.fireweed.archive.catalog;

import io.fireweed.archive.object.HistoryRecord;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The histories that hold one cluster between its creation or restore and its replacement. A
/// cluster with three agents has three histories, and they form one generation.
///
/// @param folders the first folder gives the generation its id
/// @param knownRevision the highest revision that the cluster is known to have had, ignoring ticks
public record ClusterGeneration(List<Folder> folders, long knownRevision) {
  public ClusterGeneration {
    folders = List.copyOf(folders);
  }

  public String id() {
    return folders.getFirst().id();
  }

  /// {@return the moment up to which some machine has saved every write}
  public Instant reached() {
    return folders.stream().map(Folder::reached).max(Comparator.naturalOrder()).orElseThrow();
  }

  /// {@return the highest revision that the cluster is known to have had, including ticks}
  public long lastRevision() {
    return folders.stream().mapToLong(Folder::lastRevision).reduce(knownRevision, Math::max);
  }

  /// {@return whether all backups of this generation were made before a time}
  public boolean endsBefore(Instant time) {
    return time.isAfter(reached())
        && Stream.concat(data(), ticks()).noneMatch(name -> name.isAfter(time));
  }

  /// {@return when the last revision of an object was known to exist} For a segment without a time,
  /// that is the time of the first backup that has its revisions, or else the end of the backups.
  public Instant timeOf(ObjectName name) {
    return name.time().or(() -> findFirstTimeWith(name.to())).orElseGet(this::reached);
  }

  private Optional<Instant> findFirstTimeWith(long revision) {
    return data()
        .filter(name -> name.to() >= revision)
        .flatMap(name -> name.time().stream())
        .min(Comparator.naturalOrder());
  }

  public Stream<ObjectName> ticks() {
    return folders.stream().flatMap(folder -> folder.all(ObjectKind.TICK).stream());
  }

  /// {@return the bases and segments of all folders}
  public Stream<ObjectName> data() {
    return folders.stream().flatMap(folder -> folder.data().stream());
  }

  /// {@return the record that names the history from which this generation was restored}
  public Optional<HistoryRecord> findContinuation() {
    return folders.stream()
        .flatMap(folder -> folder.record().stream())
        .filter(record -> record.restore().isPresent())
        .findFirst();
  }
}
