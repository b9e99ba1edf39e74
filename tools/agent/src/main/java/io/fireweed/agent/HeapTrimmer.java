package io.fireweed.agent;

/// Keeps the heap of the long-running agent small by asking for garbage collections.
///
/// The serial collector lets the old generation grow to the heap's limit before it collects there,
/// and that limit is high because a few backup runs need the memory.
final class HeapTrimmer {
  /// The pause between two collections is this many times as long as a collection. A collection
  /// stops the ticks of all clusters, for a quarter of a second if there are a hundred.
  private static final int PAUSE_FACTOR = 100;

  private long heapBytes = Runtime.getRuntime().totalMemory();
  private long pauseEndNanos = System.nanoTime();

  /// Collects garbage if the heap has grown by an eighth since the last collection. During the
  /// pause after a collection, the heap must have grown by half.
  void trim() {
    long began = System.nanoTime();
    long growthBytes = Runtime.getRuntime().totalMemory() - heapBytes;
    if (growthBytes > heapBytes / (began - pauseEndNanos < 0 ? 2 : 8)) {
      System.gc();
      heapBytes = Runtime.getRuntime().totalMemory();
      pauseEndNanos = began + PAUSE_FACTOR * (System.nanoTime() - began);
    }
  }
}
