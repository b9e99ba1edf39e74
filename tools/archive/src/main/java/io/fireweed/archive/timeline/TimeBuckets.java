package io.fireweed.archive.timeline;

/// A time span, including both its ends, divided into equal buckets.
public record TimeBuckets(long fromMillis, long toMillis, int count) {
  public TimeBuckets {
    if (fromMillis < 0 || toMillis <= fromMillis || count < 1) {
      throw new IllegalArgumentException(fromMillis + " to " + toMillis + " in " + count);
    }
  }

  /// {@return the bucket that holds a time, or the nearest bucket}
  public int indexOf(long millis) {
    return Math.clamp((long) ((millis - fromMillis) / widthMillis()), 0, count - 1);
  }

  /// {@return when a bucket begins}
  double startMillis(int index) {
    return fromMillis + index * widthMillis();
  }

  private double widthMillis() {
    return (toMillis - fromMillis) / (double) count;
  }
}
