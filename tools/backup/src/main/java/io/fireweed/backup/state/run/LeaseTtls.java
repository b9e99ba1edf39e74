package io.fireweed.backup.state.run;

import io.fireweed.api.rpc.LeaseLeasesRequest;
import io.fireweed.api.rpc.LeaseStatus;
import io.fireweed.api.rpc.LeaseTimeToLiveRequest;
import io.fireweed.archive.rows.LeaseTable;
import io.fireweed.backup.connect.AnsweringMember;
import io.fireweed.backup.connect.LinearizableRead;
import io.fireweed.backup.connect.LiveCluster;
import io.fireweed.backup.connect.MemberFailure;
import io.fireweed.backup.workdir.Workspace;
import io.fireweed.client.MemberMetrics;
import io.fireweed.client.Rpc;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.Waiting;
import java.io.IOException;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/// The granted TTLs of the leases that a member lists. Each TTL costs one call.
///
/// TTLs are remembered between runs, but an id may be granted again with another TTL. So each run
/// asks again for the leases of new keys, and for a rotating share of the others.
///
/// etcd can only list all leases, and needs about a second for 200,000. So a member with many
/// leases is not asked while its metrics show that none was granted or has ended since the last
/// list.
public final class LeaseTtls {
  private static final int CALLS_AT_ONCE = 16;
  private static final int SHARE = 256;
  private static final String COUNTERS = "lease-counters";

  /// A shorter list costs a member no more than its metrics do.
  private static final int MANY = 2_000;

  private static final String LAST_ASKED = "lease-turn";

  private final AnsweringMember member;

  /// The leader, which is asked for the TTLs of leases directly, because a follower would forward
  /// each call to it.
  private final AnsweringMember leader;

  /// The ids in order.
  private final long[] listed;

  /// What the member's metrics showed before the list was made.
  private final Optional<String> counters;

  private final Map<Long, Long> answers = new ConcurrentHashMap<>();
  private LeaseTable granted = LeaseTable.EMPTY;

  private LeaseTtls(
      AnsweringMember member, AnsweringMember leader, long[] listed, Optional<String> counters) {
    this.member = member;
    this.leader = leader;
    this.listed = listed;
    this.counters = counters;
  }

  /// Lists the cluster's current leases.
  ///
  /// @param known the leases as the previous run knew them
  public static LeaseTtls list(
      LiveCluster cluster, LinearizableRead now, LeaseTable known, Workspace workspace)
      throws IOException {
    AnsweringMember member = now.member();
    AnsweringMember leader =
        cluster.voters().stream()
            .filter(one -> one.id() == now.status().getLeader())
            .findFirst()
            .orElse(member);
    Optional<String> counters =
        known.size() < MANY
            ? Optional.empty()
            : new MemberMetrics(member.endpoint(), cluster.options().tls())
                .findLeaseCounters(member.id());
    if (counters.isPresent()
        && workspace.find(COUNTERS).equals(Optional.of(stamp(counters.get(), known)))) {
      LeaseTtls unchanged = new LeaseTtls(member, leader, known.ids().toArray(), counters);
      unchanged.granted = known;
      return unchanged;
    }
    long[] listed =
        member.ask(Rpc.LEASE_LIST, LeaseLeasesRequest.getDefaultInstance()).getLeasesList().stream()
            .mapToLong(LeaseStatus::getID)
            .sorted()
            .distinct()
            .toArray();
    LeaseTtls leases = new LeaseTtls(member, leader, listed, counters);
    leases.learn(known);
    return leases;
  }

  /// Notes the member's counters for the next run, if the leases that it will know are complete.
  void keepCounters(LeaseTable kept, Workspace workspace) throws IOException {
    if (counters.isPresent() && Arrays.equals(listed, kept.ids().toArray())) {
      workspace.keep(COUNTERS, stamp(counters.get(), kept));
    }
  }

  /// The leases are in another file, which a crash may leave older or newer than the counters.
  private static Bytes stamp(String counters, LeaseTable leases) {
    CRC32C checksum = new CRC32C();
    leases.encode().feed(checksum);
    return Bytes.ofLong(checksum.getValue()).plus(Bytes.ofUtf8(counters));
  }

  /// Accepts the TTLs of current leases from a snapshot or an earlier run, so that the member need
  /// not be asked for them.
  public void learn(LeaseTable times) {
    granted = granted.with(LeaseTable.of(listed().filter(times::containsKey), times::secondsOf));
  }

  int unknownCount() {
    return listed.length - granted.size();
  }

  /// {@return the leases whose TTL is known}
  LeaseTable granted() {
    return granted;
  }

  private LongStream listed() {
    return Arrays.stream(listed);
  }

  /// Asks for the TTLs of all new leases, and again for a rotating share of the known leases.
  public void refresh(Workspace workspace) throws IOException {
    long last = workspace.find(LAST_ASKED).map(bytes -> bytes.longAt(0)).orElse(0L);
    List<Long> share =
        LongStream.concat(
                granted.ids().filter(id -> id > last), granted.ids().filter(id -> id <= last))
            .limit(SHARE)
            .boxed()
            .toList();
    LongStream unknown =
        unknownCount() == 0 ? LongStream.empty() : listed().filter(id -> !granted.containsKey(id));
    ask(Stream.concat(unknown.boxed(), share.stream()).toList());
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
    // A lease that has ended since the list keeps the TTL that was known.
    granted =
        granted.with(
            LeaseTable.of(
                answers.keySet().stream().mapToLong(Long::longValue).filter(id -> answerTo(id) > 0),
                this::answerTo));
  }

  private long answerTo(long id) {
    return answers.getOrDefault(id, 0L);
  }

  private void askAt(AnsweringMember whom, Collection<Long> ids) throws IOException {
    Queue<Long> open = new ConcurrentLinkedQueue<>();
    ids.stream()
        .filter(id -> Arrays.binarySearch(listed, id) >= 0 && !answers.containsKey(id))
        .forEach(open::add);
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
      answers.put(id, seconds);
    }
  }
}
