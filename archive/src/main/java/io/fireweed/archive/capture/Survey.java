package io.fireweed.archive.capture;

import io.fireweed.api.rpc.AlarmRequest;
import io.fireweed.api.rpc.LeaseLeasesRequest;
import io.fireweed.api.rpc.LeaseStatus;
import io.fireweed.api.rpc.LeaseTimeToLiveRequest;
import io.fireweed.api.rpc.Member;
import io.fireweed.archive.Waiting;
import io.fireweed.archive.rows.Surroundings;
import io.fireweed.client.Rpc;
import io.fireweed.format.schema.AlarmRow;
import io.fireweed.format.schema.MemberAttributes;
import io.fireweed.format.schema.MemberId;
import io.fireweed.format.schema.MemberRow;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;

/// Asks a cluster for its [Surroundings].
final class Survey {
  private static final int CALLS_AT_ONCE = 8;

  private Survey() {}

  /// @param before those of the last run: what they tell of a lease is not asked again, and a
  ///     member that does not answer keeps its version
  static Surroundings take(LiveCluster cluster, Reading now, Optional<Surroundings> before)
      throws IOException {
    LiveMember member = now.member();
    SortedMap<Long, Long> leases =
        leases(member, before.map(Surroundings::leases).orElse(new TreeMap<>()));
    List<Member> listed = LiveCluster.listedBy(member);
    SortedMap<Long, String> versions = new TreeMap<>();
    before.ifPresent(known -> versions.putAll(known.versions()));
    cluster.members().forEach(one -> versions.put(one.id(), one.first().getVersion()));
    versions.keySet().retainAll(listed.stream().map(Member::getID).toList());
    // The list of alarms goes through the log; the status tells whether there is any.
    List<AlarmRow> alarms =
        now.status().getErrorsCount() == 0
            ? List.of()
            : member.ask(Rpc.ALARM, AlarmRequest.getDefaultInstance()).getAlarmsList().stream()
                .map(
                    alarm -> new AlarmRow(new MemberId(alarm.getMemberID()), alarm.getAlarmValue()))
                .toList();
    return new Surroundings(
        leases, alarms, listed.stream().map(Survey::row).toList(), versions, now.compactRevision());
  }

  private static MemberRow row(Member member) {
    return new MemberRow(
        new MemberId(member.getID()),
        member.getPeerURLsList(),
        member.getIsLearner() ? MemberRow.Role.LEARNER : MemberRow.Role.VOTER,
        new MemberAttributes(member.getName(), member.getClientURLsList()));
  }

  private static SortedMap<Long, Long> leases(LiveMember member, Map<Long, Long> known)
      throws IOException {
    SortedMap<Long, Long> leases = new ConcurrentSkipListMap<>();
    Queue<Long> unknown = new ConcurrentLinkedQueue<>();
    for (LeaseStatus lease :
        member.ask(Rpc.LEASE_LIST, LeaseLeasesRequest.getDefaultInstance()).getLeasesList()) {
      Optional.ofNullable(known.get(lease.getID()))
          .ifPresentOrElse(
              seconds -> leases.put(lease.getID(), seconds), () -> unknown.add(lease.getID()));
    }
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      List<Future<Boolean>> askers =
          IntStream.range(0, Math.min(CALLS_AT_ONCE, unknown.size()))
              .mapToObj(_ -> threads.submit(() -> ask(member, unknown, leases), true))
              .toList();
      for (Future<Boolean> asker : askers) {
        boolean _ = Waiting.on(asker);
      }
    }
    return leases;
  }

  private static void ask(LiveMember member, Queue<Long> ids, Map<Long, Long> into) {
    for (Long id = ids.poll(); id != null; id = ids.poll()) {
      long seconds =
          member
              .ask(Rpc.LEASE_TIME_TO_LIVE, LeaseTimeToLiveRequest.newBuilder().setID(id).build())
              .getGrantedTTL();
      if (seconds > 0) {
        into.put(id, seconds);
      }
    }
  }
}
