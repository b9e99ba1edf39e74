package io.fireweed.bench;

import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.fixtures.Eventually;
import java.io.IOException;
import java.nio.file.ClosedWatchServiceException;
import java.nio.file.Path;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;

/// What [Arrivals] measures, for many clusters with one watch of the kernel, which allows few.
final class FleetArrivals implements AutoCloseable {
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private final Map<String, Times> clusters = new ConcurrentHashMap<>();
  private final Map<Path, Times> byFolder = new ConcurrentHashMap<>();
  private final WatchService files;

  /// By revision.
  private record Times(NavigableMap<Long, Long> acknowledged, NavigableMap<Long, Long> stored) {}

  FleetArrivals(Path store) throws IOException {
    this.files = store.getFileSystem().newWatchService();
    Thread.ofPlatform().daemon().start(this::watch);
  }

  /// @param history the cluster's folder that gets ticks and segments
  void follow(String cluster, Path history) throws IOException {
    Times times = new Times(new ConcurrentSkipListMap<>(), new ConcurrentSkipListMap<>());
    byFolder.put(history, times);
    history.register(files, StandardWatchEventKinds.ENTRY_CREATE);
    clusters.put(cluster, times);
  }

  private void watch() {
    try {
      while (true) {
        WatchKey key = files.take();
        long now = System.nanoTime();
        NavigableMap<Long, Long> stored =
            Objects.requireNonNull(byFolder.get((Path) key.watchable())).stored();
        key.pollEvents().stream()
            .flatMap(event -> ObjectName.parse(String.valueOf(event.context())).stream())
            .filter(name -> name.kind() == ObjectKind.TICK || name.kind() == ObjectKind.SEGMENT)
            .filter(name -> stored.ceilingKey(name.to()) == null)
            .forEach(name -> stored.put(name.to(), now));
        key.reset();
      }
    } catch (InterruptedException | ClosedWatchServiceException ended) {
      // The measurement is over.
    }
  }

  void acknowledged(String cluster, long revision) {
    Times times = clusters.get(cluster);
    if (times != null) {
      times.acknowledged().put(revision, System.nanoTime());
    }
  }

  /// {@return the lag in milliseconds of each write between two times, ascending, once all are
  /// stored}
  double[] lags(Collection<String> names, long fromNanos, long toNanos) {
    return names.stream()
        .flatMapToDouble(name -> Arrays.stream(lags(name, fromNanos, toNanos)))
        .sorted()
        .toArray();
  }

  private double[] lags(String name, long fromNanos, long toNanos) {
    Times times = Objects.requireNonNull(clusters.get(name));
    NavigableMap<Long, Long> writes = new TreeMap<>(times.acknowledged());
    writes.values().removeIf(nanos -> nanos - fromNanos < 0 || nanos - toNanos > 0);
    Eventually.within(
        PATIENCE,
        () -> "the last write of " + name + " in the store",
        () -> times.stored().ceilingKey(writes.lastKey()) != null);
    return Arrivals.lags(writes, times.stored());
  }

  @Override
  public void close() throws IOException {
    files.close();
  }
}
