package io.fireweed.archive.catalog;

import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// Ticks of one folder that follow each other. They may go on from a route of another folder of the
/// line: a reader compares their rows there.
///
/// @param ticks at least one, in order
public record TickRun(Folder folder, List<ObjectName> ticks) {
  public TickRun {
    ticks = List.copyOf(ticks);
  }

  /// {@return the revision before its first}
  public long from() {
    return ticks.getFirst().from();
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
    for (ObjectName tick : usable(folder)) {
      if (tick.to() > revision && (tick.from() <= revision || arrivals.containsKey(tick.start()))) {
        arrivals.put(tick.end(), tick);
        last = Optional.of(tick);
      }
    }
    return last.map(tick -> upTo(tick, folder, arrivals));
  }

  /// {@return as much of it as a revision needs; nothing if it ends before}
  public Optional<TickRun> findUpTo(long revision) {
    return Optional.of(ticks.stream().filter(tick -> tick.from() < revision).toList())
        .filter(_ -> revision <= last().to())
        .map(some -> new TickRun(folder, some));
  }

  /// {@return the runs of a folder from which no other tick goes on, the furthest first}
  static List<TickRun> newest(Folder folder, int maxCount) {
    List<ObjectName> ticks = usable(folder);
    Map<ObjectName.Joint, ObjectName> arrivals = new HashMap<>();
    ticks.forEach(tick -> arrivals.put(tick.end(), tick));
    Set<ObjectName.Joint> continued =
        ticks.stream().map(ObjectName::start).collect(Collectors.toCollection(HashSet::new));
    return ticks.reversed().stream()
        .filter(tick -> continued.add(tick.end()))
        .limit(maxCount)
        .map(tick -> upTo(tick, folder, arrivals))
        .toList();
  }

  /// {@return the ticks of a folder, without those that the list shows to be archived or cut}
  private static List<ObjectName> usable(Folder folder) {
    return folder.all(ObjectKind.TICK).stream()
        .filter(
            tick ->
                tick.from() < tick.to()
                    && !folder.archived().contains(tick)
                    && folder.sizeBytes(List.of(tick)) >= Overview.SMALLEST_OBJECT_BYTES)
        .toList();
  }

  private static TickRun upTo(
      ObjectName last, Folder folder, Map<ObjectName.Joint, ObjectName> arrivals) {
    List<ObjectName> run = new ArrayList<>();
    for (ObjectName tick = last; tick != null; tick = arrivals.get(tick.start())) {
      run.add(tick);
    }
    return new TickRun(folder, run.reversed());
  }

  /// {@return whether the newest tick among some names is cut off from the newest segment}
  static boolean hasGap(String path, NavigableMap<ObjectName, Long> objects) {
    Folder folder = new Folder(path, "", objects, Optional.empty(), Optional.empty());
    long saved = folder.savedRevision();
    return findAfter(folder, saved).map(run -> run.last().to()).orElse(saved)
        < folder.all(ObjectKind.TICK).stream().mapToLong(ObjectName::to).max().orElse(0);
  }
}
