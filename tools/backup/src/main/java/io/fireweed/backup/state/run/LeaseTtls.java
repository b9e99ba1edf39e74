package io.fireweed.backup.state.run;

import io.fireweed.api.rpc.LeaseLeasesRequest;
import io.fireweed.api.rpc.LeaseTimeToLiveRequest;
import io.fireweed.backup.connect.AnsweringMember;
import io.fireweed.backup.connect.LinearizableRead;
import io.fireweed.backup.connect.LiveCluster;
import io.fireweed.backup.connect.MemberFailure;
import io.fireweed.backup.workdir.Workspace;
import io.fireweed.client.Rpc;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.Waiting;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The granted TTLs of the leases that a member lists. Each TTL costs one call.
///
/// TTLs are remembered between runs, but an id may be granted again with another TTL. So each run
/// asks again for the leases of new keys, and for a rotating share of the others.
public final class LeaseTtls {
  private static final int CALLS_AT_ONCE = 16;
  private static final int SHARE = 256;
  private static final String LAST_ASKED = "lease-turn";

  private final AnsweringMember member;

  /// The leader, which is asked for the TTLs of leases directly, because a follower would forward
  /// each call to it.
  private final AnsweringMember leader;

  private final NavigableSet<Long> listed = new TreeSet<>();
  private final NavigableMap<Long, Long> granted = new ConcurrentSkipListMap<>();
  private final Set<Long> asked = ConcurrentHashMap.newKeySet();

  private LeaseTtls(AnsweringMember member, AnsweringMember leader) {
    this.member = member;
    this.leader = leader;
  }

  /// Lists the cluster's current leases.
  ///
  /// @param known the granted TTLs in seconds by lease id, as the previous run knew them
  public static LeaseTtls list(LiveCluster cluster, LinearizableRead now, Map<Long, Long> known) {
    AnsweringMember member = now.member();
    AnsweringMember leader =
        cluster.voters().stream()
            .filter(one -> one.id() == now.status().getLeader())
            .findFirst()
            .orElse(member);
    LeaseTtls leases = new LeaseTtls(member, leader);
    member
        .ask(Rpc.LEASE_LIST, LeaseLeasesRequest.getDefaultInstance())
        .getLeasesList()
        .forEach(lease -> leases.listed.add(lease.getID()));
    leases.learn(known);
    return leases;
  }

  /// Accepts the TTLs of current leases from a snapshot or an earlier run, so that the member need
  /// not be asked for them.
  public void learn(Map<Long, Long> times) {
    times.forEach(
        (id, seconds) -> {
          if (listed.contains(id)) {
            granted.put(id, seconds);
          }
        });
  }

  int unknownCount() {
    return listed.size() - granted.size();
  }

  /// {@return the granted TTL in seconds by lease id, for the leases whose TTL is known}
  SortedMap<Long, Long> granted() {
    return new TreeMap<>(granted);
  }

  /// Asks for the TTLs of all new leases, and again for a rotating share of the known leases.
  public void refresh(Workspace workspace) throws IOException {
    long last = workspace.find(LAST_ASKED).map(bytes -> bytes.longAt(0)).orElse(0L);
    List<Long> share =
        Stream.concat(listed.tailSet(last, false).stream(), listed.headSet(last, true).stream())
            .filter(granted::containsKey)
            .limit(SHARE)
            .toList();
    ask(
        Stream.concat(listed.stream().filter(id -> !granted.containsKey(id)), share.stream())
            .toList());
    if (share.size() == SHARE) {
      workspace.keep(LAST_ASKED, Bytes.ofLong(share.getLast()));
    }
  }

  /// Asks for the TTLs of the given leases, except for leases that the cluster did not list or that
  /// were already asked for.
  public void ask(Collection<Long> ids) throws IOException {
    try {
      askAt(leader, ids);
    } catch (MemberFailure | RefusedException failure) {
      if (leader.id() == member.id()) {
        throw failure;
      }
      askAt(member, ids);
    }
  }

  private void askAt(AnsweringMember whom, Collection<Long> ids) throws IOException {
    Queue<Long> open = new ConcurrentLinkedQueue<>();
    ids.stream().filter(id -> listed.contains(id) && !asked.contains(id)).forEach(open::add);
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      List<Future<Boolean>> askers =
          IntStream.range(0, Math.min(CALLS_AT_ONCE, open.size()))
              .mapToObj(_ -> threads.submit(() -> drain(whom, open), true))
              .toList();
      for (Future<Boolean> asker : askers) {
        boolean _ = Waiting.on(asker);
      }
    }
  }

  private void drain(AnsweringMember whom, Queue<Long> ids) {
    for (Long id = ids.poll(); id != null; id = ids.poll()) {
      long seconds =
          whom.ask(Rpc.LEASE_TIME_TO_LIVE, LeaseTimeToLiveRequest.newBuilder().setID(id).build())
              .getGrantedTTL();
      asked.add(id);
      if (seconds > 0) {
        granted.put(id, seconds);
      }
    }
  }
}
