package io.fireweed.undo.putback;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Gathers wishes into lists that fit one transaction, each of one stage.
final class Batches {
  private static final int MAX_BYTES = 1 << 20;

  /// A key stands in a transaction twice, with some bytes of framing.
  private static final int FRAMING_BYTES = 48;

  private final int maxKeys;
  private final Consumer<List<Wish>> sink;
  private List<Wish> batch = new ArrayList<>();
  private long sizeBytes;

  Batches(Consumer<List<Wish>> sink) {
    this(LivingKeys.MAX_OPERATIONS, sink);
  }

  Batches(int maxKeys, Consumer<List<Wish>> sink) {
    this.maxKeys = maxKeys;
    this.sink = sink;
  }

  void add(Wish wish) {
    long more = (long) wish.sizeBytes() + wish.key().length() + FRAMING_BYTES;
    if (!batch.isEmpty()
        && (batch.size() == maxKeys
            || sizeBytes + more > MAX_BYTES
            || batch.getFirst().stage() != wish.stage())) {
      flush();
    }
    batch.add(wish);
    sizeBytes += more;
  }

  /// Adds the last ones.
  void finish(Iterable<Wish> wishes, Predicate<Wish> isWanted) {
    for (Wish wish : wishes) {
      if (isWanted.test(wish)) {
        add(wish);
      }
    }
    flush();
  }

  void flush() {
    List<Wish> full = batch;
    batch = new ArrayList<>();
    sizeBytes = 0;
    if (!full.isEmpty()) {
      sink.accept(full);
    }
  }
}
