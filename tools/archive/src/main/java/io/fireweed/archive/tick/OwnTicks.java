package io.fireweed.archive.tick;

import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.catalog.ShortListing;
import io.fireweed.archive.catalog.Span;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.PackedObject;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.object.SmallObject;
import io.fireweed.archive.object.StoredObject;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.RefusedException;
import java.io.IOException;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// The ticks that one machine has in one place. Its folder is listed once for each history; from
/// then on this keeps count. Safe for several threads.
public final class OwnTicks {
  /// Twenty minutes of them at the usual pace. Where they cannot be deleted, they would soon fill
  /// every list.
  private static final int MAX_UNDELETED = 2400;

  private final Repository repository;
  private final String machinePath;
  private final NavigableSet<ObjectName> ticks = new TreeSet<>(ObjectName.ORDER);

  /// Those that segments held at the last sweep. A reader that listed them before may still ask.
  private final Set<ObjectName> replaced = new HashSet<>();

  /// Why the last sweep failed to delete one. Without a failure, the replaced ones only wait.
  private volatile Optional<String> deletionFailure = Optional.empty();

  private List<Span> inSegments = List.of();
  private String history = "";

  /// When a tick goes that a segment has replaced.
  public enum Haste {
    AT_ONCE,
    AT_THE_NEXT_SWEEP
  }

  public OwnTicks(Repository repository, String machinePath) {
    this.repository = repository;
    this.machinePath = machinePath;
  }

  public Repository repository() {
    return repository;
  }

  /// Turns to the ticks of a history. Those of earlier ones stay for good.
  public void turnTo(String wanted) throws IOException {
    if (isAt(wanted)) {
      return;
    }
    String path = machinePath + wanted + "/";
    Folder recent = ShortListing.ofFolder(repository.store(), path);
    List<ObjectName> stored = recent.all(ObjectKind.TICK);
    List<ObjectName> segments =
        recent
            .withChains(
                repository.store(),
                chain -> stored.stream().anyMatch(tick -> chain.touches(tick.to())))
            .all(ObjectKind.SEGMENT);
    synchronized (this) {
      history = wanted;
      ticks.clear();
      replaced.clear();
      ticks.addAll(stored);
      inSegments =
          Span.joined(
              segments.stream()
                  .filter(name -> name.from() < name.to())
                  .map(name -> new Span(name.from() + 1, name.to()))
                  .toList());
    }
  }

  private synchronized boolean isAt(String wanted) {
    return history.equals(wanted);
  }

  /// Has the next [#turnTo] list again, since somebody else has added some.
  public synchronized void forget() {
    history = "";
  }

  void put(String of, PackedObject tick) throws IOException {
    count(of, tick.name());
    StoredObject _ = tick.putInto(repository.store(), machinePath + of + "/");
  }

  void put(String of, SmallObject tick) throws IOException {
    count(of, tick.name());
    repository.store().put(machinePath + of + "/" + tick.name(), tick.content());
  }

  /// A tick counts before it is stored: a request that fails may have taken effect.
  private synchronized void count(String of, ObjectName tick) {
    Optional<String> failure = deletionFailure;
    if (failure.isPresent() && replaced.size() > MAX_UNDELETED) {
      throw new RefusedException(
          Code.STORAGE_MISCONFIGURED,
          "cannot delete "
              + replaced.size()
              + " temporary increments that an incremental backup has replaced, so no more are written; other backups continue; the last deletion failed with: "
              + failure.get(),
          "let the storage delete tick-*, or set backup.tick: off");
    }
    if (isAt(of)) {
      ticks.add(tick);
    }
  }

  /// {@return the newest of a history that goes beyond its head, and not beyond a revision}
  public synchronized Optional<ObjectName> findBeyond(Head head, long limit) {
    return ticks.reversed().stream()
        .filter(tick -> isAt(head.history()) && tick.to() > head.revision() && tick.to() <= limit)
        .findFirst();
  }

  /// {@return whether ticks lead from a head to one, whose link so stands for all rows between}
  ///
  /// A base after a hole begins another chain than the ticks before it have.
  public synchronized boolean leadTo(ObjectName last, Head head) {
    ObjectName first = last;
    for (ObjectName tick : ticks.headSet(last, false).reversed()) {
      if (first.from() > head.revision() && tick.end().equals(first.start())) {
        first = tick;
      }
    }
    return first.from() >= head.base().to()
        && (first.from() < head.revision() || first.start().equals(head.newest().end()));
  }

  /// {@return the paths of all, in order}
  public synchronized List<String> paths() {
    return ticks.stream().map(tick -> machinePath + history + "/" + tick).toList();
  }

  /// Counts only the ticks that are stored for a history from now on.
  public synchronized void beginEmpty(String wanted) {
    history = wanted;
    ticks.clear();
    replaced.clear();
    inSegments = List.of();
  }

  /// Deletes those that end at a revision or before it. Other threads wait meanwhile.
  public synchronized void deleteUpTo(long revision) throws IOException {
    while (!ticks.isEmpty() && ticks.getFirst().to() <= revision) {
      repository.store().delete(machinePath + history + "/" + ticks.getFirst());
      ticks.removeFirst();
    }
  }

  /// {@return when the last revision of each was seen}
  public synchronized NavigableMap<Long, Instant> times() {
    NavigableMap<Long, Instant> times = new TreeMap<>();
    ticks.forEach(tick -> times.put(tick.to(), tick.timeOrEpoch()));
    return times;
  }

  /// Notes that a segment of a history is stored.
  public synchronized void cover(String of, ObjectName segment) {
    long from = segment.from();
    long to = segment.to();
    if (isAt(of) && from < to) {
      inSegments =
          Span.joined(
              Stream.concat(inSegments.stream(), Stream.of(new Span(from + 1, to))).toList());
    }
  }

  /// Deletes those that segments hold, once a stored head names these. Those in a hole stay.
  ///
  /// @return whether none is left
  public boolean sweep(Haste haste) throws IOException {
    String path;
    Set<ObjectName> due;
    synchronized (this) {
      path = machinePath + history + "/";
      due = new HashSet<>(replaced);
      ticks.stream()
          .filter(tick -> inSegments.stream().anyMatch(span -> span.contains(tick.to())))
          .forEach(replaced::add);
      if (haste == Haste.AT_ONCE) {
        due.addAll(replaced);
      }
    }
    for (ObjectName tick : due.stream().sorted(ObjectName.ORDER).toList()) {
      deleteReplaced(path + tick);
      synchronized (this) {
        ticks.remove(tick);
        replaced.remove(tick);
      }
    }
    synchronized (this) {
      return ticks.isEmpty();
    }
  }

  private void deleteReplaced(String path) throws IOException {
    try {
      repository.store().delete(path);
      deletionFailure = Optional.empty();
    } catch (IOException | RuntimeException failure) {
      deletionFailure = Optional.of(FailureText.of(failure));
      throw failure;
    }
  }
}
