package io.fireweed.archive.retention;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.ChainIndex;
import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.catalog.ClusterGenerations;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.compare.GracePeriods;
import io.fireweed.archive.health.Alarms;
import io.fireweed.archive.health.Gap;
import io.fireweed.archive.health.RestoreWindows;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// The folders of machines that no longer back up, as one machine that does sees them.
///
/// A [Keep] counts only the periods that have a base, so by itself it would keep such a folder's
/// bases for ever. Here they count together with those of the machine that went on.
///
/// @param heir the folder that this machine writes to
public record Retirement(Catalog catalog, Folder heir) {

  /// {@return those of the heir's generation; none while histories contradict each other}
  public List<Folder> folders() throws IOException {
    List<Folder> silent = catalog.folders().stream().filter(this::isRetired).toList();
    List<ClusterGeneration> generations =
        silent.isEmpty() ? List.of() : new ClusterGenerations(catalog).current();
    if (generations.size() != 1) {
      return List.of();
    }
    List<String> paths = generations.getFirst().folders().stream().map(Folder::path).toList();
    return silent.stream()
        .filter(folder -> paths.contains(heir.path()) && paths.contains(folder.path()))
        .toList();
  }

  private boolean isRetired(Folder folder) {
    return !folder.machine().equals(heir.machine())
        && catalog.folders().stream()
            .filter(other -> other.machine().equals(folder.machine()))
            .allMatch(this::hasEnded);
  }

  /// Its clock may be behind, so the heir must also have had its last revision for that long.
  private boolean hasEnded(Folder folder) {
    Duration missed = Alarms.silence(folder.head().map(Head::every).orElse(Duration.ZERO));
    Instant limit = heir.reached().minus(Collections.max(List.of(GracePeriods.GONE, missed)));
    long end = folder.savedRevision();
    return folder.head().map(Head::written).orElseGet(folder::reached).isBefore(limit)
        && Stream.concat(heir.data().stream(), heir.all(ObjectKind.HISTORY).stream())
            .anyMatch(name -> name.to() >= end && name.isBefore(limit));
  }

  /// {@return the bases of a retired folder that the rules still ask for, or that fill a hole}
  Set<ObjectName> keptBases(Folder retired, Keep keep) throws IOException {
    List<ObjectName> own = retired.all(ObjectKind.BASE);
    Set<ObjectName> kept =
        keep.choose(
            Stream.concat(own.stream(), heir.online().all(ObjectKind.BASE).stream())
                .sorted(ObjectName.BY_TIME)
                .toList());
    kept.retainAll(own);
    ChainIndex reach = new ChainIndex(retired);
    for (Gap hole : RestoreWindows.of(catalog, heir).holes()) {
      if (hole.kind() != Gap.Kind.EXPIRED) {
        reach.objects().stream()
            .filter(name -> name.from() <= hole.span().last() && hole.span().first() <= name.to())
            .map(reach::baseOf)
            .forEach(kept::add);
      }
    }
    return kept;
  }
}
