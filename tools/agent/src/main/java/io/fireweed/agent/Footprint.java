package io.fireweed.agent;

/// Keeps a process that lasts as small as what it needs.
///
/// The serial collector lets its old generation grow up to the heap's limit before it looks for
/// garbage there, and that limit is high for the rare step that needs it.
final class Footprint {
  /// A collection stops every cluster's ticks, with a hundred clusters for a quarter of a second.
  private static final int REST_FACTOR = 100;

  private long heapBytes = Runtime.getRuntime().totalMemory();
  private long restedNanos = System.nanoTime();

  /// Collects if the heap has grown by an eighth since the last time. That takes at most a
  /// hundredth of the time, unless the heap has grown by half.
  void trim() {
    long began = System.nanoTime();
    long growthBytes = Runtime.getRuntime().totalMemory() - heapBytes;
    if (growthBytes > heapBytes / (began - restedNanos < 0 ? 2 : 8)) {
      System.gc();
      heapBytes = Runtime.getRuntime().totalMemory();
      restedNanos = began + REST_FACTOR * (System.nanoTime() - began);
    }
  }
}
