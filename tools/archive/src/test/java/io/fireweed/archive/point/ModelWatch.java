package io.fireweed.archive.point;

import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.RevisionTimes;
import io.fireweed.archive.rows.Row;
import io.fireweed.archive.tick.OwnTicks;
import io.fireweed.archive.tick.TickStart;
import io.fireweed.archive.tick.TickWriter;
import io.fireweed.archive.tick.WatchBuffer;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// An agent's watch of a [ModelCluster], with the product's own watch buffer and writer of ticks.
final class ModelWatch {
  final ModelCluster cluster;
  private final ModelSite site;
  private final String machinePath;
  private final WatchBuffer buffer;
  private final TickWriter writer;
  private final OwnTicks ticks;

  /// @param after the revision at which it begins
  ModelWatch(ModelSite site, String machine, ModelCluster cluster, long after) {
    this.site = site;
    this.cluster = cluster;
    this.machinePath = "prod/" + machine + "/";
    this.buffer = new WatchBuffer(site.scratch, after);
    this.writer = new TickWriter(site.scratch);
    this.ticks = new OwnTicks(site.writing, machinePath);
    site.buffers.add(buffer);
  }

  /// {@return when it has seen revisions} That is when they were written, by its machine's clock.
  RevisionTimes catchUp(Head head, Duration clockError) throws IOException {
    while (buffer.newest() < cluster.revision) {
      long next = buffer.newest() + 1;
      List<Row> rows = new ArrayList<>();
      cluster.read(next, rows::add);
      Instant seen = cluster.at(next).time().plus(clockError);
      buffer.append(rows, seen);
      site.sightings
          .computeIfAbsent(machinePath + head.history() + "/", _ -> new ArrayList<>())
          .add(Map.entry(next, seen));
    }
    return buffer.times();
  }

  /// Stores what follows a head and its last tick. {@return the paths of the new ticks}
  List<String> tick(Head head, Duration clockError) throws IOException {
    catchUp(head, clockError);
    ticks.turnTo(head.history());
    writer.write(new TickStart(ticks, head, buffer, 1, _ -> new TreeMap<>()));
    return site.store.names(machinePath + head.history() + "/tick-").stream()
        .filter(path -> site.tickSources.putIfAbsent(path, cluster) == null)
        .toList();
  }

  /// Deletes the ticks that the segment before the newest of a head has replaced.
  void sweep(Head head) throws IOException {
    ticks.turnTo(head.history());
    site.saved.get(machinePath + head.history() + "/").stream()
        .filter(name -> name.kind() == ObjectKind.SEGMENT)
        .forEach(name -> ticks.cover(head.history(), name));
    boolean _ = ticks.sweep(OwnTicks.Haste.AT_THE_NEXT_SWEEP);
  }
}
