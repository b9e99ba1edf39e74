package io.fireweed.agent;

/// Keeps a process that lasts as small as what it needs.
///
/// The serial collector lets its old generation grow up to the heap's limit before it looks for
/// garbage there, and that limit is high for the rare step that needs it.
final class Footprint {
  private long heapBytes = Runtime.getRuntime().totalMemory();

  /// Collects if the heap has grown by an eighth since the last time.
  void trim() {
    if (Runtime.getRuntime().totalMemory() > heapBytes + heapBytes / 8) {
      System.gc();
      heapBytes = Runtime.getRuntime().totalMemory();
    }
  }
}
