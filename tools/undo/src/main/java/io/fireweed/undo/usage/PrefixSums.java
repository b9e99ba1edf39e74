package io.fireweed.undo.usage;

import io.fireweed.format.wire.Bytes;
import java.util.ArrayList;
import java.util.List;

/// Adds up every prefix of keys that come in ascending order. The keys of a prefix are then
/// neighbours, so only the prefixes of the last key are open.
///
/// A prefix is left out if all its keys lie under one longer prefix, which says more.
final class PrefixSums {
  private static final Bytes NO_PREFIX = Bytes.ofUtf8("(no prefix)");

  private static final class Sum {
    private final Bytes prefix;
    private Amounts amounts = Amounts.NONE;
    private long childCount;
    private boolean hasOwnKeys;

    Sum(Bytes prefix) {
      this.prefix = prefix;
    }
  }

  private final UsageQuestion question;
  private final Ranking ranking;

  /// The empty prefix comes first, and is never closed.
  private final List<Sum> open = new ArrayList<>(List.of(new Sum(Bytes.EMPTY)));

  private Amounts withoutPrefix = Amounts.NONE;

  PrefixSums(UsageQuestion question) {
    this.question = question;
    this.ranking = new Ranking(question.limit(), Amounts::writtenBytes);
  }

  void add(Share share) {
    Bytes key = share.name();
    while (!key.startsWith(open.getLast().prefix)) {
      closeLast();
    }
    // A separator at the very beginning belongs to the first part.
    for (int at = Math.max(1, open.getLast().prefix.length());
        at < key.length() && open.size() <= question.depth();
        at++) {
      if (key.at(at) == question.separator()) {
        open.add(new Sum(key.slice(0, at + 1)));
      }
    }
    if (open.size() == 1) {
      withoutPrefix = withoutPrefix.plus(share.amounts());
    }
    Sum last = open.getLast();
    last.amounts = last.amounts.plus(share.amounts());
    last.hasOwnKeys = true;
  }

  /// {@return the sum of all keys so far}
  Amounts total() {
    return open.stream().map(sum -> sum.amounts).reduce(Amounts.NONE, Amounts::plus);
  }

  Leaders finish() {
    while (open.size() > 1) {
      closeLast();
    }
    ranking.offer(new Share(NO_PREFIX, withoutPrefix));
    return ranking.leaders();
  }

  private void closeLast() {
    Sum closed = open.removeLast();
    if (closed.hasOwnKeys || closed.childCount > 1) {
      ranking.offer(new Share(closed.prefix, closed.amounts));
    }
    Sum parent = open.getLast();
    parent.amounts = parent.amounts.plus(closed.amounts);
    parent.childCount++;
  }
}
