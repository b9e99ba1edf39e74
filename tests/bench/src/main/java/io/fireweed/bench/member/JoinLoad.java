package io.fireweed.bench.member;

import io.fireweed.api.rpc.MemberAddRequest;
import io.fireweed.api.rpc.MemberAddResponse;
import io.fireweed.api.rpc.MemberRemoveRequest;
import io.fireweed.fixtures.ClusterPlan;
import io.fireweed.fixtures.Eventually;
import io.fireweed.format.disk.LocalDisk;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/// An empty member joins as a learner while puts go on, and is removed again.
final class JoinLoad {
  private static final Duration LIMIT = Duration.ofMinutes(5);
  private static final Duration SAMPLE = Duration.ofMillis(100);

  /// What a join cost. Memory is what is resident and no mapped file.
  ///
  /// @param seconds from the start of the process until it serves clients
  /// @param p99Micros of puts meanwhile
  /// @param leaderBytes the leader's peak above what it held before
  /// @param joinerBytes the new member's peak above the same
  record Cost(double seconds, double p99Micros, long leaderBytes, long joinerBytes) {}

  private final Team team;

  JoinLoad(Team team) {
    this.team = team;
  }

  Cost run() throws IOException {
    ClusterPlan.Member place = ClusterPlan.of(team.members().size() + 1).members().getLast();
    Contender leader = team.leader();
    long id = add(leader, place);
    for (Contender member : team.members()) { // It ends if it asks one that has not heard of it.
      member.driver().ask(Driver.unary("KV/Range"), Requests.get(0));
    }
    Cost cost = join(leader, place);
    byte[] remove = MemberRemoveRequest.newBuilder().setID(id).build().toByteArray();
    leader.driver().ask(Driver.unary("Cluster/MemberRemove"), remove);
    new LocalDisk().deleteTree(team.directory(place));
    return cost;
  }

  private static long add(Contender leader, ClusterPlan.Member place) {
    MemberAddRequest add =
        MemberAddRequest.newBuilder().setIsLearner(true).addPeerURLs(place.peerUrl()).build();
    long[] id = new long[1];
    Eventually.within(
        LIMIT,
        () -> leader.name() + " takes a learner",
        () -> {
          byte[] answer = leader.driver().ask(Driver.unary("Cluster/MemberAdd"), add.toByteArray());
          id[0] = MemberAddResponse.parseFrom(answer).getMember().getID();
          return true;
        });
    return id[0];
  }

  /// A member lets clients in when it has applied its own introduction, so it has caught up then.
  private Cost join(Contender leader, ClusterPlan.Member place) throws IOException {
    long idle = leader.memoryBytes("RssAnon");
    long leaderPeak = idle;
    long joinerPeak = 0;
    long start = System.nanoTime();
    try (SteadyWriter writer = SteadyWriter.start(leader.driver());
        Contender joiner = team.launch(place)) {
      CompletableFuture<Void> ready = CompletableFuture.runAsync(joiner::awaitReady);
      while (!ready.isDone()) {
        leaderPeak = Math.max(leaderPeak, leader.memoryBytes("RssAnon"));
        joinerPeak = Math.max(joinerPeak, joiner.memoryBytes("RssAnon"));
        Load.pause(SAMPLE);
      }
      ready.join();
      double seconds = (System.nanoTime() - start) / 1e9;
      return new Cost(seconds, writer.end(), leaderPeak - idle, joinerPeak - idle);
    }
  }
}
