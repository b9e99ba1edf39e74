package io.fireweed.server.member;

import io.fireweed.api.error.EtcdError;
import io.fireweed.format.wire.Bytes;
import io.fireweed.storage.apply.Answered;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;

/// The requests of this member that are not applied yet, by id.
final class Waits {
  private final Map<Long, Waiting> waiting = new ConcurrentHashMap<>();
  private final LongAdder bytes = new LongAdder();
  private final LongAdder failed = new LongAdder();
  private final ConcurrentLinkedQueue<Waiting> dropped = new ConcurrentLinkedQueue<>();

  private final Map<Long, Follower> followers = new ConcurrentHashMap<>();

  /// Somebody who wants to know of a request even after its time is up.
  private record Follower(long untilNanos, Consumer<Answered> whenApplied) {}

  Waiting add(long requestId, Bytes data, long beganNanos, long deadlineNanos) {
    Waiting added = new Waiting(requestId, data, beganNanos, deadlineNanos, this);
    waiting.put(requestId, added);
    bytes.add(data.length());
    return added;
  }

  void follow(long requestId, long untilNanos, Consumer<Answered> whenApplied) {
    followers.put(requestId, new Follower(untilNanos, whenApplied));
  }

  /// Forgets the followers whose time is up.
  void stopFollowing(long nanoTime) {
    followers.values().removeIf(one -> nanoTime - one.untilNanos() >= 0);
  }

  /// {@return how many wait}
  int size() {
    return waiting.size();
  }

  /// {@return what they have together}
  long bytes() {
    return bytes.sum();
  }

  /// {@return how many were not applied in time, or were not taken}
  long failedCount() {
    return failed.sum();
  }

  /// One is given up.
  void failed() {
    failed.increment();
  }

  /// Tells whoever waits for the request, if anybody of this member does.
  void applied(long requestId, Answered answered) {
    Follower follower = followers.remove(requestId);
    if (follower != null) {
      follower.whenApplied().accept(answered);
    }
    Waiting found = waiting.remove(requestId);
    if (found != null) {
      bytes.add(-found.data().length());
      found.answer().complete(answered);
    }
  }

  void forget(long requestId) {
    Waiting found = waiting.remove(requestId);
    if (found != null) {
      bytes.add(-found.data().length());
    }
  }

  /// The core did not take it.
  void dropped(Waiting proposal) {
    dropped.add(proposal);
  }

  /// {@return what the core did not take and whose time is not up}
  List<Waiting> takeDropped() {
    List<Waiting> again = new ArrayList<>();
    for (Waiting one = dropped.poll(); one != null; one = dropped.poll()) {
      if (!one.isOver()) {
        one.again();
        again.add(one);
      }
    }
    return again;
  }

  /// {@return those whose time is up}
  List<Waiting> late(long nanoTime) {
    return waiting.values().stream().filter(one -> one.isOver(nanoTime)).toList();
  }

  /// Refuses all: the member stops.
  void end() {
    waiting.values().forEach(one -> one.refuse(EtcdError.STOPPED));
  }
}
