package io.fireweed.undo.usage;

import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.ToLongFunction;

/// Keeps the leaders among any number of shares. Of two equal shares, the lower name leads.
final class Ranking {
  private final Top largest;
  private final Top busiest;

  /// @param activity what makes a share busy
  Ranking(int limit, ToLongFunction<Amounts> activity) {
    this.largest = new Top(limit, Amounts::storedBytes);
    this.busiest = new Top(limit, activity);
  }

  void offer(Share share) {
    largest.offer(share);
    busiest.offer(share);
  }

  Leaders leaders() {
    return new Leaders(largest.descending(), busiest.descending());
  }

  private static final class Top {
    private final int limit;
    private final ToLongFunction<Amounts> weight;
    private final Comparator<Share> order;
    private final Queue<Share> kept;

    Top(int limit, ToLongFunction<Amounts> weight) {
      this.limit = limit;
      this.weight = weight;
      this.order =
          Comparator.comparingLong((Share share) -> weight.applyAsLong(share.amounts()))
              .thenComparing(Share::name, Comparator.reverseOrder());
      this.kept = new PriorityQueue<>(order);
    }

    void offer(Share share) {
      if (weight.applyAsLong(share.amounts()) == 0) {
        return;
      }
      if (kept.size() < limit) {
        kept.add(share);
      } else if (order.compare(share, kept.element()) > 0) {
        kept.remove();
        kept.add(share);
      }
    }

    List<Share> descending() {
      return kept.stream().sorted(order.reversed()).toList();
    }
  }
}
