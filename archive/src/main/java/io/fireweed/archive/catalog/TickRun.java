package io.fireweed.archive.catalog;

import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// Ticks of one folder that follow each other, of which the first reaches back to the end of some
/// route. That route may be of another folder of the line: a reader compares their rows there.
///
/// @param ticks at least one, in order
public record TickRun(Folder folder, List<ObjectName> ticks) {
  public TickRun {
    ticks = List.copyOf(ticks);
  }

  public ObjectName last() {
    return ticks.getLast();
  }

  /// {@return the run that leads furthest beyond a revision}
  public static Optional<TickRun> findAfter(List<Folder> folders, long revision) {
    return folders.stream()
        .flatMap(folder -> findAfter(folder, revision).stream())
        .max(Comparator.comparingLong(run -> run.last().to()));
  }

  private static Optional<TickRun> findAfter(Folder folder, long revision) {
    Map<ObjectName.Joint, ObjectName> arrivals = new HashMap<>();
    Optional<ObjectName> last = Optional.empty();
    for (ObjectName tick : folder.all(ObjectKind.TICK)) {
      boolean isWhole =
          !folder.archived().contains(tick)
              && folder.sizeBytes(List.of(tick)) >= Overview.SMALLEST_OBJECT_BYTES;
      if (isWhole
          && tick.from() < tick.to()
          && tick.to() > revision
          && (tick.from() <= revision || arrivals.containsKey(tick.start()))) {
        arrivals.put(tick.end(), tick);
        last = Optional.of(tick);
      }
    }
    List<ObjectName> run = new ArrayList<>();
    for (ObjectName tick = last.orElse(null); tick != null; tick = arrivals.get(tick.start())) {
      run.add(tick);
    }
    return last.map(_ -> new TickRun(folder, run.reversed()));
  }

  /// {@return as much of it as a revision needs; nothing if it ends before}
  public Optional<TickRun> findUpTo(long revision) {
    return Optional.of(ticks.stream().filter(tick -> tick.from() < revision).toList())
        .filter(_ -> revision <= last().to())
        .map(some -> new TickRun(folder, some));
  }

  /// {@return the ticks of a folder from which no other goes on}
  public static List<ObjectName> ends(Folder folder) {
    List<ObjectName> ticks = folder.all(ObjectKind.TICK);
    Set<ObjectName.Joint> continued =
        ticks.stream().map(ObjectName::start).collect(Collectors.toSet());
    return ticks.stream().filter(tick -> !continued.contains(tick.end())).toList();
  }

  /// {@return whether the newest tick among some names is cut off from the newest segment}
  static boolean hasGap(String path, NavigableMap<ObjectName, Long> objects) {
    Folder folder = new Folder(path, "", objects, Optional.empty(), Optional.empty());
    long saved = folder.savedRevision();
    return findAfter(folder, saved).map(run -> run.last().to()).orElse(saved)
        < folder.all(ObjectKind.TICK).stream().mapToLong(ObjectName::to).max().orElse(0);
  }
}
