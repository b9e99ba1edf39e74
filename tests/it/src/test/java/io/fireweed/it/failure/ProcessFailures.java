package io.fireweed.it.failure;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.api.error.EtcdError;
import io.fireweed.api.rpc.KVGrpc;
import io.fireweed.api.rpc.StatusResponse;
import io.fireweed.fixtures.Eventually;
import io.fireweed.it.cluster.Kind;
import io.fireweed.it.cluster.Member;
import io.fireweed.it.served.Ask;
import io.fireweed.it.served.Client;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/// Members that are killed, frozen or out of reach.
final class ProcessFailures {
  /// What etcd says without a quorum: of a write that no leader took, the last.
  private static final String REFUSED =
      "etcdserver: (request timed out.*|leader changed|no leader)|context deadline exceeded";

  private ProcessFailures() {}

  static void minorityKilled(Round round) throws Exception {
    List<Member> all = round.begin();
    List<Member> victims = all.subList(1, 1 + all.size() / 2);
    List<Member> others = round.site().without(victims);
    try (var _ = round.undisturbed(others)) {
      victims.forEach(Member::kill);
      round.awaitWrites(others);
      victims.forEach(Member::restart);
      round.awaitWrites(victims);
    }
  }

  static void leaderKilled(Round round) throws Exception {
    leaderLost(round, Member::kill, Duration.ofMillis(300), Member::restart);
  }

  /// For so long that by its own clock the lease has ended when it wakes.
  static void leaderFrozen(Round round) throws Exception {
    leaderLost(round, Member::freeze, LeaseHolder.TTL, Member::thaw);
  }

  static void leaderCutOff(Round round) throws Exception {
    Site site = round.site();
    leaderLost(
        round,
        leader -> site.bothWays(List.of(leader), site.without(List.of(leader)), Host::ignore),
        Duration.ofSeconds(1),
        _ -> site.heal());
  }

  private static void leaderLost(
      Round round, Consumer<Member> strike, Duration away, Consumer<Member> mend) throws Exception {
    List<Member> all = round.begin();
    List<Member> others = all.subList(1, all.size());
    boolean isGoFrozen = away.equals(LeaseHolder.TTL) && all.getFirst().kind() != Kind.OURS;
    try (var _ = new LeaseHolder(round, others, isGoFrozen);
        var _ = round.answering(others)) {
      round.last(Duration.ofMillis(300)); // At any moment between two ticks.
      round.site().makeLeader(all.getFirst());
      strike.accept(all.getFirst());
      long struck = System.nanoTime();
      Eventually.within(
          Member.PATIENCE,
          others.getFirst()::lastWords,
          () -> others.stream().anyMatch(one -> leads(round.client(one).status())));
      round.elected(Duration.ofNanos(System.nanoTime() - struck));
      try (var _ = round.answering(all.stream().filter(Member::isAwake).toList())) {
        round.last(away);
      }
      mend.accept(all.getFirst());
      round.awaitWrites(all);
      round.last(Duration.ofMillis(500)); // Ended leases are looked for twice a second.
    }
  }

  private static boolean leads(StatusResponse status) {
    return status.getLeader() == status.getHeader().getMemberId();
  }

  static void majorityLost(Round round) throws Exception {
    List<Member> all = round.begin();
    Member survivor = all.get(round.number() % 2);
    List<Member> left = List.of(survivor);
    List<Member> victims = round.site().without(left);
    victims.forEach(Member::kill);
    long struck = System.nanoTime();
    try (var _ = round.refusing(left);
        var _ = round.answering(left)) {
      Eventually.within(
          Member.PATIENCE,
          survivor::lastWords,
          () ->
              round.since(struck, left).map(CallLog.Call::isWrite).distinct().count() == 2
                  && round.client(survivor).status().getLeader() == 0);
      assertThat(round.since(struck, left).map(call -> call.status().getDescription()))
          .allMatch(words -> words.matches(REFUSED));
      Client client = round.client(survivor);
      client
          .with("hasleader", "true")
          .refuses(EtcdError.NO_LEADER, KVGrpc.getRangeMethod(), Ask.range("k").build());
      assertThat(client.range(Ask.prefix("r").setSerializable(true).setCountOnly(true)).getCount())
          .isPositive();
    }
    victims.forEach(Member::restart);
  }
}
