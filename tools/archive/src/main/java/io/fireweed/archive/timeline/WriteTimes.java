package io.fireweed.archive.timeline;

import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.RevisionTimes;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Finds the [WriteTime] of a revision, from the names and labels of some folders' objects.
final class WriteTimes {
  private final NavigableMap<Long, Long> firstMillis = new TreeMap<>();
  private final NavigableMap<Long, Long> lastMillis = new TreeMap<>();

  WriteTimes(List<Folder> folders) {
    for (Folder folder : folders) {
      for (ObjectName name :
          Stream.concat(folder.data().stream(), folder.all(ObjectKind.TICK).stream()).toList()) {
        if (name.time().isPresent()) {
          Instant time = name.time().get();
          firstMillis.merge(name.to(), time.toEpochMilli(), Math::min);
          lastMillis.merge(name.to(), time.toEpochMilli(), Math::max);
        }
      }
    }
  }

  /// {@return when a revision of an object was written}
  ///
  /// @param sightings the times in the object's label
  WriteTime of(long revision, SourceObject source, RevisionTimes sightings) {
    Map.Entry<Long, Long> before = lastMillis.lowerEntry(revision);
    long afterMillis = before == null ? 0 : before.getValue();
    if (source.isTick() && source.name().time().isPresent()) {
      return between(
          afterMillis, source.name().time().get().toEpochMilli(), WriteTime.Precision.SECOND);
    }
    Map.Entry<Long, Instant> sighted = sightings.times().ceilingEntry(revision);
    Map.Entry<Long, Instant> earlier = sightings.times().lowerEntry(revision);
    if (earlier != null) {
      afterMillis = earlier.getValue().toEpochMilli();
    }
    // Revisions before the first sighting have no exact time, since the agent may have been
    // catching up.
    if (sighted != null && (sighted.getKey() == revision || earlier != null)) {
      return between(afterMillis, sighted.getValue().toEpochMilli(), WriteTime.Precision.SECOND);
    }
    Map.Entry<Long, Long> named = firstMillis.ceilingEntry(revision);
    long byMillis = named == null ? 0 : named.getValue();
    if (sighted != null && (byMillis == 0 || sighted.getValue().toEpochMilli() < byMillis)) {
      byMillis = sighted.getValue().toEpochMilli();
    }
    return between(afterMillis, byMillis, WriteTime.Precision.BOUNDS);
  }

  /// {@return a time between two bounds} The lower bound is dropped if a clock was set back.
  private static WriteTime between(long afterMillis, long byMillis, WriteTime.Precision precision) {
    return new WriteTime(
        byMillis != 0 && afterMillis > byMillis ? 0 : afterMillis, byMillis, precision);
  }
}
