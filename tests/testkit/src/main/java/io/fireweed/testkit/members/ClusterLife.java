package io.fireweed.testkit.members;

import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;

/// One life of a cluster, from its founding, a restore or a forced new beginning to the moment when
/// everything stopped: what really happened.
final class ClusterLife {
  private final String name;
  private final WholeCluster cluster;
  private final KeyModel base;
  private final Map<Long, HeldLog> logs = new TreeMap<>();

  /// @param base what the store held before the first entry
  ClusterLife(String name, WholeCluster cluster, KeyModel base) throws IOException {
    this.name = name;
    this.cluster = cluster;
    this.base = base;
    for (WholeMember member : cluster.members()) {
      logs.put(member.id(), HeldLog.read(member.disk(), member.places().walDir()));
    }
  }

  String name() {
    return name;
  }

  WholeCluster cluster() {
    return cluster;
  }

  CommittedLog committed() {
    return cluster.committed();
  }

  KeyModel base() {
    return base;
  }

  /// {@return the logs as everything stopped, by member}
  Map<Long, HeldLog> logs() {
    return logs;
  }

  /// {@return the newest revision that a client was told of}
  long told() {
    return cluster.clients().newest();
  }

  /// {@return the store after the committed entries up to `index`}
  KeyModel at(long index) {
    return base.copy().apply(committed().entries().headMap(index, true).values());
  }

  /// {@return the store after every entry of a log, committed or not}
  KeyModel after(HeldLog log) {
    return at(log.first() - 1).apply(log.entries().values());
  }

  @Override
  public String toString() {
    return name;
  }
}
