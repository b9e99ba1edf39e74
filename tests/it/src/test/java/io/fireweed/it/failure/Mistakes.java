package io.fireweed.it.failure;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.api.rpc.ClusterGrpc;
import io.fireweed.api.rpc.MemberAddRequest;
import io.fireweed.api.rpc.MemberListRequest;
import io.fireweed.api.rpc.MemberListResponse;
import io.fireweed.api.rpc.MemberRemoveRequest;
import io.fireweed.fixtures.ClusterPlan;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.it.cluster.Cluster;
import io.fireweed.it.cluster.Kind;
import io.fireweed.it.cluster.Member;
import io.fireweed.it.served.Client;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/// What operators do wrong, and the way back that `docs/server/operate.md` or
/// `docs/restore/runbook.md` names.
final class Mistakes {
  private enum Start {
    ONE_NEVER_STARTS,
    WRONG_URL,
    WRONG_TOKEN
  }

  private Mistakes() {}

  /// A cluster of two fails to begin; then all three begin anew with another token.
  static void bootstrap(Round round) throws IOException {
    Cluster cluster = round.site().cluster();
    Member wrong = cluster.members().get(round.number() % 2);
    Member other = cluster.members().get(1 - round.number() % 2);
    ClusterPlan two =
        new ClusterPlan("failed" + round.number(), List.of(wrong.place(), other.place()));
    wipe(cluster.members());
    LogWords said = LogWords.fromNow(wrong);
    switch (Start.values()[round.number() % Start.values().length]) {
      case ONE_NEVER_STARTS -> {
        wrong.start(two, "new");
        said.await("failed to publish local member to cluster through raft", 1);
      }
      case WRONG_URL -> {
        wrong.start(two, "new", "--initial-advertise-peer-urls=" + nobodyAt(wrong));
        cluster.awaitEnd(wrong);
        said.await("but missing from --initial-advertise-peer-urls=" + nobodyAt(wrong), 1);
        assertThat(wrong.running().exitCode()).isEqualTo(1);
      }
      case WRONG_TOKEN -> {
        other.start(two, "new");
        wrong.start(two, "new", "--initial-cluster-token=typo");
        said.await("cluster ID mismatch", 1);
      }
    }
    wipe(cluster.members());
    ClusterPlan anew = new ClusterPlan("anew" + round.number(), cluster.present().members());
    cluster.members().forEach(member -> member.start(anew, "new"));
    cluster.awaitReady();
    round.begin();
  }

  /// One of two is no quorum. Ours forces the directory; whoever had it takes it back.
  static void wrongVoter(Round round) throws Exception {
    List<Member> all = round.begin();
    Member member = all.getFirst();
    Kind kind = member.kind();
    add(round.client(member), nobodyAt(member));
    try (var _ = round.refusing(all)) {
      round.last(Duration.ofMillis(300));
      member.kill();
    }
    member.become(Kind.OURS);
    member.start(round.site().cluster().present(), "new", "--force-new-cluster");
    round.awaitWrites(all);
    member.stop();
    member.become(kind);
    member.restart();
    round.insist(member, client -> assertThat(listed(client).getMembersList()).hasSize(1));
  }

  static void lostDirectory(Round round) throws IOException {
    Cluster cluster = round.site().cluster();
    List<Member> all = round.begin();
    // One of Go's is found out only by a leader that knew it, so not if it led itself.
    Member lost = all.get(round.number() % 4 == 3 && all.getFirst().kind() == Kind.OURS ? 0 : 1);
    long id = round.client(lost).status().getHeader().getMemberId();
    wipe(List.of(lost));
    LogWords said = LogWords.fromNow(lost);
    lost.start(cluster.present(), "existing");
    cluster.awaitEnd(lost);
    said.await(
        lost.kind() == Kind.OURS ? "has already been bootstrapped" : "truncated, or lost?", 1);
    wipe(List.of(lost));
    round.insist(
        all.getLast(),
        client -> {
          if (listed(client).getMembersList().stream().anyMatch(one -> one.getID() == id)) {
            client.call(
                ClusterGrpc.getMemberRemoveMethod(),
                MemberRemoveRequest.newBuilder().setID(id).build());
          }
          if (listed(client).getMembersCount() < all.size()) {
            add(client, lost.place().peerUrl());
          }
        });
    cluster.startAdded(lost);
    round.insist(
        lost, client -> assertThat(client.status().getHeader().getMemberId()).isNotEqualTo(id));
  }

  private static String nobodyAt(Member member) {
    return member.place().peerUrl() + "0";
  }

  private static void add(Client client, String url) {
    client.call(
        ClusterGrpc.getMemberAddMethod(), MemberAddRequest.newBuilder().addPeerURLs(url).build());
  }

  private static MemberListResponse listed(Client client) {
    return client.call(
        ClusterGrpc.getMemberListMethod(),
        MemberListRequest.newBuilder().setLinearizable(true).build());
  }

  private static void wipe(List<Member> members) throws IOException {
    for (Member member : members) {
      member.kill();
      new LocalDisk().deleteTree(member.directory());
    }
  }
}
