package io.fireweed.recovery.probe;

import com.google.protobuf.ByteString;
import io.fireweed.api.error.EtcdError;
import io.fireweed.api.rpc.Member;
import io.fireweed.api.rpc.MemberListRequest;
import io.fireweed.api.rpc.RangeRequest;
import io.fireweed.api.rpc.RangeResponse;
import io.fireweed.api.rpc.StatusRequest;
import io.fireweed.api.rpc.StatusResponse;
import io.fireweed.archive.compare.Agreement;
import io.fireweed.client.AdvertisedUrls;
import io.fireweed.client.CallWords;
import io.fireweed.client.ClientOptions;
import io.fireweed.client.Endpoint;
import io.fireweed.client.Rpc;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.schema.ClusterId;
import io.fireweed.recovery.directory.RaftPosition;
import io.fireweed.restore.plan.Address;
import io.fireweed.restore.plan.Peer;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The members that answer at their client ports right now, whichever cluster they belong to.
public final class ClientProbe implements AutoCloseable {
  public static final String AFTER_SPLIT =
      "one side was forced or has started empty: stop the one that you do not want, and keep its data directories";

  public static final String STOP_ONE =
      "Stop the one that you do not want, and keep its data directories; or correct the endpoints";
  public static final Duration LIMIT = Duration.ofSeconds(5);

  private final Network network;
  private final ClientOptions options;
  private final MemberRound round;
  private final List<Responder> answers = new ArrayList<>();
  private final List<Responder> responders = new ArrayList<>();
  private final Set<Endpoint> asked = new HashSet<>();
  private Optional<PeerProbe> peers = Optional.empty();

  /// One member that answered.
  public record Responder(Network.Connection connection, Endpoint endpoint, StatusResponse status) {
    public long id() {
      return status.getHeader().getMemberId();
    }

    public long clusterId() {
      return status.getHeader().getClusterId();
    }

    public <Q, A> A ask(Rpc<Q, A> rpc, Q request) {
      return connection.ask(rpc, request, LIMIT.multipliedBy(2));
    }

    /// {@return the revision, by a linearizable read} An answer proves that the member has a quorum
    /// and has applied that revision.
    public Optional<Long> findRevision() {
      return status.getLeader() == 0
          ? Optional.empty()
          : tryCall(() -> connection.ask(Rpc.RANGE, readAt(0), LIMIT).getHeader().getRevision());
    }

    /// Compares the member's HashKV with a db. The result is `UNKNOWN` if the db's revision is
    /// compacted, and `DIFFERENT` if the member does not answer.
    public Agreement compareHash(ReadTx db) throws IOException {
      try {
        return connection.compareHash(db);
      } catch (Fault silent) {
        return Agreement.DIFFERENT;
      }
    }

    /// {@return whether the member's raft log certainly does not continue from an earlier position}
    public boolean isInOtherLogThan(RaftPosition earlier) {
      return findRaftPosition().filter(current -> !earlier.mayLeadTo(current)).isPresent();
    }

    private Optional<RaftPosition> findRaftPosition() {
      return findRevision()
          .flatMap(revision ->
              tryCall(() -> ask(Rpc.STATUS, StatusRequest.getDefaultInstance()))
                  .map(current ->
                      new RaftPosition(
                          current.getRaftTerm(),
                          current.getRaftIndex(),
                          current.getRaftIndex() - revision)));
    }

    public boolean canRead(long revision) {
      return tryCall(() -> ask(Rpc.RANGE, readAt(revision))).isPresent();
    }

    /// @param revision 0 for the newest
    private static RangeRequest readAt(long revision) {
      return RangeRequest.newBuilder()
          .setKey(ByteString.copyFromUtf8("health"))
          .setRevision(revision)
          .setCountOnly(true)
          .build();
    }

    public boolean hasCompacted(long revision) {
      try {
        RangeResponse _ = ask(Rpc.RANGE, readAt(revision));
        return false;
      } catch (Fault failure) {
        return CallWords.isAbout(failure, EtcdError.COMPACTED);
      }
    }

    /// {@return its member list; empty if it does not answer}
    ///
    /// A gRPC proxy lists only itself, without an id.
    public List<Member> members() {
      return tryCall(
              () -> ask(Rpc.MEMBER_LIST, MemberListRequest.getDefaultInstance()).getMembersList())
          .filter(listed -> listed.stream().noneMatch(member -> member.getID() == 0))
          .orElse(List.of());
    }

    /// {@return its member list without the learners}
    public List<Peer> voters() {
      return votersAmong(members());
    }
  }

  static List<Peer> votersAmong(List<Member> listed) {
    return listed.stream().filter(one -> !one.getIsLearner()).map(ClientProbe::peerOf).toList();
  }

  public static Peer peerOf(Member member) {
    return new Peer(
        HashAgreement.nameOf(member),
        member.getID(),
        member.getPeerURLsList(),
        member.getClientURLsList());
  }

  /// How long to wait for the other members after the first has answered.
  public enum Wait {
    FOR_ALL,
    BRIEFLY
  }

  /// Asks at the configured endpoints and at `urls`, and then at the members that those list.
  public ClientProbe(Network network, ClientOptions options, List<String> urls, Wait wait)
      throws IOException {
    this.network = network;
    this.options = options;
    this.round = new MemberRound(network, options);
    try {
      ask(Stream.concat(options.endpoints().stream(), endpoints(urls.stream())), wait);
      ask(
          endpoints(
              responders.stream()
                  .filter(responder -> !responder.status().getIsLearner())
                  .flatMap(responder -> responder.members().stream())
                  .filter(member -> find(member.getID()).isEmpty())
                  .flatMap(member -> AdvertisedUrls.of(member).stream())),
          wait);
    } catch (IOException | RuntimeException failure) {
      close();
      throw failure;
    }
  }

  /// {@return the endpoints of those URLs that can be connected to} A member may advertise an
  /// invalid URL.
  public static Stream<Endpoint> endpoints(Stream<String> urls) {
    return urls.flatMap(url -> {
      try {
        return Stream.of(Endpoint.parse(url));
      } catch (IllegalArgumentException odd) {
        return Stream.empty();
      }
    });
  }

  private void ask(Stream<Endpoint> wanted, Wait wait) throws IOException {
    for (Responder responder : round.greet(wanted.filter(asked::add).toList(), wait)) {
      answers.add(responder);
      // A member that has started empty may have the same id as a member of another cluster.
      Optional<Responder> known = find(responder.clusterId(), responder.id());
      if (known.isEmpty() || known.get().members().isEmpty()) {
        known.ifPresent(responders::remove);
        responders.add(responder);
      }
    }
  }

  /// {@return the answer; nothing if the call fails} A refused login is thrown, because retrying
  /// cannot help.
  public static <T> Optional<T> tryCall(Supplier<T> call) {
    try {
      return Optional.of(call.get());
    } catch (Fault failure) {
      requireLoginAccepted(failure);
      return Optional.empty();
    }
  }

  public static void requireLoginAccepted(Fault failure) {
    if (CallWords.isDenied(failure)) {
      throw new RefusedException(
          Code.LOGIN_REFUSED,
          FailureText.of(failure),
          "name a user with the role root as cluster.user, and run the command again; a restored cluster has the passwords of its point. If other members take this login, they are another cluster");
    }
  }

  public boolean hasAsked(List<String> urls) {
    return endpoints(urls.stream()).allMatch(asked::contains);
  }

  /// {@return the endpoints at which a server runs, but cannot be asked because the TLS handshake
  /// fails}
  public List<Endpoint> tlsFailures() {
    List<Address> heard = heard();
    return round.tlsFailures().keySet().stream()
        .filter(one -> Address.find(one).filter(heard::contains).isEmpty())
        .sorted(Comparator.comparing(Endpoint::toString))
        .toList();
  }

  /// {@return this probe, after a warning for each of [#tlsFailures]}
  public ClientProbe warnOfTlsFailures(Consumer<String> warnings) {
    describeTlsFailures().forEach(warnings);
    return this;
  }

  public List<String> describeTlsFailures() {
    return tlsFailures().stream().map(round.tlsFailures()::get).toList();
  }

  /// @param unchecked receives a warning for each member that runs but answers at neither port
  public PeerProbe peers(Consumer<String> unchecked) throws IOException {
    if (peers.isEmpty()) {
      peers = Optional.of(new PeerProbe(network, options, this, unchecked));
    }
    return peers.orElseThrow();
  }

  public List<Responder> responders() {
    return List.copyOf(responders);
  }

  /// {@return a responder for each address that answered, so that a member may appear twice}
  public List<Responder> answers() {
    return List.copyOf(answers);
  }

  /// {@return the addresses at which a member has answered}
  public List<Address> heard() {
    return answers.stream()
        .flatMap(responder -> Address.find(responder.endpoint()).stream())
        .toList();
  }

  public Optional<Responder> find(long cluster, long member) {
    return responders.stream()
        .filter(responder -> responder.clusterId() == cluster && responder.id() == member)
        .findFirst();
  }

  public Optional<Responder> find(long member) {
    return responders.stream().filter(responder -> responder.id() == member).findFirst();
  }

  /// {@return a member that has just shown a quorum; the leader, if it answers}
  public Optional<Responder> findServing(LongPredicate cluster) {
    return responders.stream()
        .filter(responder -> cluster.test(responder.clusterId()))
        .sorted(Comparator.comparing(responder -> responder.status().getLeader() != responder.id()))
        .filter(responder -> responder.findRevision().isPresent())
        .findFirst();
  }

  public Optional<Responder> findServing(long cluster) {
    return findServing(id -> id == cluster);
  }

  /// {@return a description of two quorums that have the same cluster id}
  ///
  /// `--force-new-cluster` keeps the ids. The members are asked twice, because an ordinary
  /// membership change looks like a split for a moment.
  public Optional<String> findSplit(long cluster) {
    return findSides(cluster).flatMap(_ -> findSides(cluster));
  }

  /// {@return a member outside a cluster that answers too, and would give clients different data}
  ///
  /// @param endpoints the endpoints that clients use. Other addresses may have been given to
  ///   unrelated servers.
  Optional<Advice> findOutsider(long cluster, List<Endpoint> endpoints) {
    List<Long> listed =
        findServing(cluster).stream()
            .flatMap(serving -> serving.members().stream())
            .map(Member::getID)
            .toList();
    for (Responder responder : answers) {
      if (responder.clusterId() == cluster
          && !listed.isEmpty()
          && !listed.contains(responder.id())) {
        return Optional.of(
            Advice.of(
                    "a member runs at %s that the cluster does not list, as after --force-new-cluster, and it may have writes that the cluster lacks. On that machine, stop it, then: "
                        .formatted(responder.endpoint()))
                .runAnywhere("fireweed node join"));
      }
    }
    return findOther(cluster, endpoints).map(other -> Advice.of(other + ". " + STOP_ONE));
  }

  /// {@return another cluster that serves at an endpoint which clients know}
  public Optional<String> findOther(long cluster, List<Endpoint> endpoints) {
    return others(cluster, endpoints).findFirst().map(ClientProbe::describeOther);
  }

  /// {@return the members of other clusters that serve at these endpoints}
  public Stream<Responder> others(long cluster, List<Endpoint> endpoints) {
    return answers.stream()
        .filter(responder ->
            responder.clusterId() != cluster
                && endpoints.contains(responder.endpoint())
                && responder.findRevision().isPresent());
  }

  public static String describeOther(Responder responder) {
    return "cluster %s also runs at %s, which is in cluster.endpoints"
        .formatted(new ClusterId(responder.clusterId()), responder.endpoint());
  }

  private Optional<String> findSides(long cluster) {
    Map<List<String>, Endpoint> sides = new LinkedHashMap<>();
    for (Responder responder : answers) {
      if (responder.clusterId() == cluster && responder.findRevision().isPresent()) {
        sides.putIfAbsent(
            Peer.names(responder.voters()).stream().sorted().toList(), responder.endpoint());
      }
    }
    sides.remove(List.<String>of());
    return Optional.of(
            "there are two clusters with one id: "
                + sides.entrySet().stream()
                    .map(side -> side.getKey() + " at " + side.getValue())
                    .sorted()
                    .collect(Collectors.joining(", and ")))
        .filter(_ -> sides.size() > 1)
        .or(() -> findCopy(cluster));
  }

  /// If one member id answers at two addresses, it is either one member with two addresses, or a
  /// one-member cluster and a copy of it.
  private Optional<String> findCopy(long cluster) {
    for (Responder responder : answers) {
      Optional<Responder> first =
          find(cluster, responder.id())
              .filter(one ->
                  responder.clusterId() == cluster && !one.endpoint().equals(responder.endpoint()));
      if (first.isPresent() && areDifferentClusters(first.get(), responder)) {
        return Optional.of(
            "there are two clusters with one id: one member and a copy of it serve at "
                + Stream.of(first.get(), responder)
                    .map(one -> one.endpoint().toString())
                    .sorted()
                    .collect(Collectors.joining(" and ")));
      }
    }
    return Optional.empty();
  }

  /// Consecutive linearizable reads of one cluster never return a lower revision.
  private static boolean areDifferentClusters(Responder one, Responder other) {
    List<Long> read =
        Stream.of(one, other, one).flatMap(responder -> responder.findRevision().stream()).toList();
    return read.size() == 3
        && (read.get(0) > read.get(1)
            || read.get(1) > read.get(2)
            || Stream.of(one, other)
                    .map(Responder::members)
                    .filter(listed -> !listed.isEmpty())
                    .map(Set::copyOf)
                    .distinct()
                    .count()
                > 1);
  }

  @Override
  public void close() {
    round.close();
  }
}
