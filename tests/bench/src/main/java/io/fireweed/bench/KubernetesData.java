package io.fireweed.bench;

import io.fireweed.bench.member.BusyCluster;
import io.fireweed.testkit.GeneratedHistory;
import java.io.IOException;

/// Objects as Kubernetes stores them, with twenty writes a second and a compaction every five
/// minutes. Its repository has one full snapshot, and the increments of the six hours until the
/// next one.
final class KubernetesData implements CommandData {
  static final String NAME = "kubernetes";

  private static final int OBJECTS = 200 * GeneratedHistory.PUTS_PER_MEGABYTE;
  private static final int INCREMENTS = 715;
  private static final int WRITES_AN_INCREMENT = 600;
  private static final int INCREMENTS_A_COMPACTION = 10;

  /// The other values only look like objects, so `export` needs these.
  private static final int WHOLE_OBJECTS = 200;

  private final int percent;
  private final GeneratedHistory history;
  private long revisionAtCompaction;

  KubernetesData(int percent) {
    this.percent = percent;
    this.history = new GeneratedHistory(OBJECTS * percent / FULL_PERCENT);
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public int incrementCount() {
    return INCREMENTS;
  }

  @Override
  public void fill(BusyCluster cluster) throws IOException {
    cluster.writeInBulk(WHOLE_OBJECTS, CommandData.numbered(MixedData::object));
    cluster.writeInBulk(OBJECTS * percent / FULL_PERCENT, history::nextPut);
  }

  @Override
  public boolean advance(BusyCluster cluster, int increment) throws IOException {
    if (increment % INCREMENTS_A_COMPACTION == 0) {
      if (revisionAtCompaction > 0) {
        cluster.compact(revisionAtCompaction);
      }
      revisionAtCompaction = cluster.revision();
    }
    cluster.writeAtOnce(WRITES_AN_INCREMENT * percent / FULL_PERCENT, history::nextPut);
    return false;
  }
}
