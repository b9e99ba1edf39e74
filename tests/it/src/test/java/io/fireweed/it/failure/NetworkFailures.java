package io.fireweed.it.failure;

import io.fireweed.it.cluster.Member;
import java.time.Duration;
import java.util.List;

/// Members that run, and do not all reach each other.
final class NetworkFailures {
  /// Longer than any election timeout.
  private static final Duration CUT = Duration.ofMillis(2200);

  private enum Partition {
    LEADER_IN_MAJORITY,
    LEADER_IN_MINORITY,
    /// The leader's packets leave, and none arrives.
    DEAF_LEADER,
    /// The leader can call the others, and they cannot call it.
    LEADER_BEHIND_FIREWALL,
    /// The same for a follower.
    FOLLOWER_BEHIND_FIREWALL,
    /// Two halves that do not reach each other, and one member that reaches both.
    BRIDGE
  }

  private NetworkFailures() {}

  static void partition(Round round) throws Exception {
    Site site = round.site();
    List<Member> all = round.begin();
    List<Member> leader = all.subList(0, 1);
    List<Member> near = all.subList(0, 2);
    List<Member> far = all.subList(3, 5);
    switch (Partition.values()[round.number() % Partition.values().length]) {
      case LEADER_IN_MAJORITY -> {
        site.bothWays(far, site.without(far), Host::ignore);
        goOnWithout(round, far);
      }
      case LEADER_IN_MINORITY -> {
        site.bothWays(near, site.without(near), Host::ignore);
        goOnWithout(round, near);
      }
      case DEAF_LEADER -> {
        site.oneWay(leader, site.without(leader), Host::ignore);
        goOnWithout(round, leader);
      }
      case LEADER_BEHIND_FIREWALL -> firewall(round, leader);
      case FOLLOWER_BEHIND_FIREWALL -> firewall(round, far.subList(0, 1));
      case BRIDGE -> {
        site.bothWays(near, far, Host::ignore);
        round.last(CUT);
        round.awaitWrites(all.subList(2, 3));
      }
    }
    site.heal();
  }

  private static void goOnWithout(Round round, List<Member> minority) throws Exception {
    try (var _ = round.refusing(minority)) {
      round.last(CUT);
      round.awaitWrites(round.site().without(minority));
    }
  }

  private static void firewall(Round round, List<Member> behind) throws Exception {
    List<Member> others = round.site().without(behind);
    round.site().oneWay(behind, others, Host::ignoreCalls);
    round.last(CUT);
    round.awaitWrites(others);
  }

  /// A follower is away until the leader's log has been cut behind it, and the keys compacted.
  static void farBehind(Round round) throws Exception {
    Site site = round.site();
    List<Member> all = round.begin();
    List<Member> others = all.subList(0, 2);
    Member away = all.getLast();
    try (var _ = round.undisturbed(others)) {
      LogWords received = LogWords.fromNow(away);
      site.bothWays(List.of(away), others, Host::reject);
      round.awaitWrites(others);
      if (round.number() % 2 == 0) { // Else its watches must be told all that they missed.
        round.compact(others.getLast());
      }
      LogWords.fromNow(all.getFirst()).await("compacted Raft logs", 2);
      site.heal();
      round.awaitWrites(all);
      if (received.count("applied snapshot") == 0) {
        round.late(away.name() + " caught up without a snapshot, after an election");
      }
      round.compact(away);
    }
  }
}
