package io.fireweed.it.cluster;

import io.fireweed.fixtures.ClusterPlan;
import io.fireweed.fixtures.Eventually;
import io.fireweed.format.schema.ClusterId;
import io.fireweed.format.schema.MemberId;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// A cluster with a [PeerTap] in front of each founder, and with awkward ids: the cluster's and the
/// first member's have less than 16 digits, the second member's is above 2^63.
final class TappedCluster implements AutoCloseable {
  private static final Duration ATTEMPTS_LIMIT = Duration.ofMinutes(10);

  private final Cluster cluster;
  private final Map<Member, PeerTap> taps = new HashMap<>();
  private final String token;

  /// Starts nobody yet.
  ///
  /// @param scheme of the peer URLs
  TappedCluster(Path folder, String scheme, List<Kind> kinds, String... flags) throws IOException {
    kinds.forEach(Kind::programs);
    cluster =
        Cluster.planned(ClusterPlan.of(kinds.size() + Cluster.LATER_MAX), folder, List.of(flags));
    for (Kind kind : kinds) {
      Member member = cluster.place(kind);
      int port = URI.create(member.place().peerUrl()).getPort();
      member.listenAt(scheme + "://127.0.0.1:" + port);
      taps.put(member, new PeerTap(port));
    }
    token =
        Stream.iterate(0, i -> i + 1)
            .map(i -> "t" + i)
            .filter(this::isAwkward)
            .findFirst()
            .orElseThrow();
  }

  private boolean isAwkward(String candidate) {
    List<MemberId> ids = cluster.members().stream().map(member -> id(member, candidate)).toList();
    return ids.getFirst().value() >>> 60 == 0
        && ids.get(1).value() < 0
        && ClusterId.of(ids).value() >>> 60 == 0;
  }

  private static MemberId id(Member member, String token) {
    return MemberId.atBootstrap(List.of(member.place().peerUrl()), token);
  }

  Cluster cluster() {
    return cluster;
  }

  PeerTap tap(Member member) {
    return Objects.requireNonNull(taps.get(member));
  }

  /// Starts all, and waits until they serve.
  Cluster startAll() {
    cluster.members().forEach(this::start);
    cluster.awaitReady();
    return cluster;
  }

  void start(Member member, String... more) {
    String listen =
        "--listen-peer-urls=%s://127.0.0.1:%d"
            .formatted(URI.create(member.place().peerUrl()).getScheme(), tap(member).target());
    member.start(
        new ClusterPlan(token, cluster.present().members()),
        "new",
        Stream.concat(Stream.of(listen), Stream.of(more)).toArray(String[]::new));
  }

  /// {@return the requests by which a founder opens the streams that it reads}
  Predicate<String> streamsTo(Member member) {
    String end = "/" + id(member, token) + " HTTP/";
    return request -> request.startsWith("GET /raft/stream/") && request.contains(end);
  }

  /// The member is heard by the others, and hears nothing.
  void deafen(Member member) {
    taps.values().forEach(tap -> tap.lose(streamsTo(member)));
    tap(member).lose(request -> !request.startsWith("GET /raft/stream/"));
  }

  /// The member is heard by the others, and hears them only after [#release].
  void holdBack(Member member) {
    taps.values().forEach(tap -> tap.hold(streamsTo(member)));
    tap(member).hold(request -> !request.startsWith("GET /raft/stream/"));
  }

  /// The member hears the others, and `listener` hears it only after [#release].
  void muffle(Member member, Member listener) {
    tap(member).hold(streamsTo(listener));
  }

  void release() {
    taps.values().forEach(tap -> tap.hold(PeerTap.NONE));
  }

  void cutAll() {
    taps.values().forEach(PeerTap::cut);
  }

  /// Repeats an attempt until it holds with that leader and without an election: on a busy machine
  /// one may come at any time, but not every time.
  void inOneTerm(Member leader, Eventually.Condition attempt) {
    Eventually.within(
        ATTEMPTS_LIMIT,
        leader::lastWords,
        () -> {
          cluster.makeLeader(leader);
          var before = leader.status();
          return before.getLeader() == before.getHeader().getMemberId()
              && attempt.holds()
              && leader.status().getRaftTerm() == before.getRaftTerm();
        });
  }

  @Override
  public void close() throws IOException {
    cluster.close();
    for (PeerTap tap : taps.values()) {
      tap.close();
    }
  }
}
