package io.fireweed.backup.fetch.watch;

import io.fireweed.api.rpc.LeaseTimeToLiveRequest;
import io.fireweed.archive.object.EndedLeases;
import io.fireweed.archive.tick.TickStart;
import io.fireweed.backup.connect.AnsweringMember;
import io.fireweed.backup.connect.MemberFailure;
import io.fireweed.client.Rpc;
import io.fireweed.format.fault.Fault;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongUnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Looks up the granted TTLs of the leases that the keys in a tick use. A tick waits only briefly
/// for the member, so a late answer goes into the next tick. A restore guesses a missing TTL, and
/// reports that it did.
public final class TickLeases implements TickStart.LeaseTimes {
  private static final int MAX_CALLS = 256;
  private static final int CALLS_AT_ONCE = 8;
  private static final Duration LIMIT = Duration.ofMillis(150);

  /// How long a lease's TTL is cached. The same lease id may be granted again with another TTL.
  private static final Duration MEMORY = Duration.ofSeconds(30);

  private static final int MAX_LONG_LEASES = 10_000;

  private final LongUnaryOperator grantedSeconds;
  private final BooleanSupplier isConnected;
  private final Map<Long, Long> granted = new ConcurrentHashMap<>();

  /// The TTLs of the long leases that ticks have used last. They outlast the leases.
  private final SequencedMap<Long, Long> longLeases = new LinkedHashMap<>();

  private List<Long> overdue = List.of();
  private long forgottenNanos = System.nanoTime();

  /// Prepares to ask a member for the TTLs of leases.
  ///
  /// @param isConnected returns false once the connection is closing and no more calls may be made
  TickLeases(AnsweringMember member, BooleanSupplier isConnected) {
    this(
        id ->
            member
                .ask(Rpc.LEASE_TIME_TO_LIVE, LeaseTimeToLiveRequest.newBuilder().setID(id).build())
                .getGrantedTTL(),
        isConnected);
  }

  TickLeases(LongUnaryOperator grantedSeconds, BooleanSupplier isConnected) {
    this.grantedSeconds = grantedSeconds;
    this.isConnected = isConnected;
  }

  @Override
  public synchronized SortedMap<Long, Long> of(Set<Long> named) {
    List<Long> ids = Stream.concat(named.stream(), overdue.stream()).distinct().toList();
    if (System.nanoTime() - forgottenNanos > MEMORY.toNanos()) {
      granted.keySet().retainAll(overdue);
      forgottenNanos = System.nanoTime();
    }
    Queue<Long> open =
        ids.stream()
            .filter(id -> !granted.containsKey(id))
            .limit(MAX_CALLS)
            .collect(Collectors.toCollection(ConcurrentLinkedQueue::new));
    CountDownLatch askers = new CountDownLatch(Math.min(CALLS_AT_ONCE, open.size()));
    for (long i = askers.getCount(); i > 0; i--) {
      Thread.startVirtualThread(() -> drain(open, askers));
    }
    try {
      boolean _ = askers.await(LIMIT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    open.clear();
    overdue = ids.stream().filter(id -> !granted.containsKey(id)).limit(MAX_CALLS).toList();
    SortedMap<Long, Long> known = new TreeMap<>();
    ids.stream()
        .filter(id -> granted.getOrDefault(id, 0L) > 0)
        .forEach(id -> known.put(id, granted.get(id)));
    known.forEach(this::remember);
    return known;
  }

  /// {@return the TTL in seconds of a long lease that a recent tick has used} No member is asked.
  public Optional<Long> findLong(long id) {
    synchronized (longLeases) {
      return Optional.ofNullable(longLeases.get(id));
    }
  }

  private void remember(long id, long seconds) {
    synchronized (longLeases) {
      longLeases.remove(id);
      if (EndedLeases.isLong(seconds)) {
        longLeases.put(id, seconds);
      }
      if (longLeases.size() > MAX_LONG_LEASES) {
        longLeases.pollFirstEntry();
      }
    }
  }

  private void drain(Queue<Long> ids, CountDownLatch askers) {
    try {
      for (Long id = ids.poll(); id != null && isConnected.getAsBoolean(); id = ids.poll()) {
        granted.put(id, grantedSeconds.applyAsLong(id));
      }
    } catch (MemberFailure | Fault | RejectedExecutionException silent) {
      // The tick is stored without the missing TTLs, because saving its keys in time matters more.
    } finally {
      askers.countDown();
    }
  }
}
