package io.fireweed.recovery.node;

import com.google.protobuf.ByteString;
import io.fireweed.api.error.EtcdError;
import io.fireweed.api.rpc.Member;
import io.fireweed.api.rpc.MemberListRequest;
import io.fireweed.api.rpc.RangeRequest;
import io.fireweed.api.rpc.StatusResponse;
import io.fireweed.archive.Waiting;
import io.fireweed.client.CallWords;
import io.fireweed.client.ClientOptions;
import io.fireweed.client.Endpoint;
import io.fireweed.client.EtcdClient;
import io.fireweed.client.Rpc;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.recovery.plan.Peer;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Who answers at this moment, of whatever cluster. Connections are new, so none waits out a
/// failure.
final class RollCall implements AutoCloseable {
  private static final Duration LIMIT = Duration.ofSeconds(5);

  /// How long others are waited for after the first answer, by a caller that will ask again.
  private static final Duration STRAGGLER_LIMIT = Duration.ofSeconds(1);

  private final List<EtcdClient> clients = new ArrayList<>();
  private final List<Voice> voices = new ArrayList<>();
  private final Set<Endpoint> asked = new HashSet<>();

  /// One member that answered.
  record Voice(EtcdClient client, Endpoint endpoint, StatusResponse status) {
    long id() {
      return status.getHeader().getMemberId();
    }

    long clusterId() {
      return status.getHeader().getClusterId();
    }

    <Q, A> A ask(Rpc<Q, A> rpc, Q request) {
      return client.askOnce(endpoint, rpc, request, LIMIT.multipliedBy(2));
    }

    /// {@return the revision by a linearizable read, which takes a quorum; it is then applied here}
    Optional<Long> findRevision() {
      return status.getLeader() == 0
          ? Optional.empty()
          : tried(
              () ->
                  client
                      .askOnce(
                          endpoint,
                          Rpc.RANGE,
                          RangeRequest.newBuilder()
                              .setKey(ByteString.copyFromUtf8("health"))
                              .setCountOnly(true)
                              .build(),
                          LIMIT)
                      .getHeader()
                      .getRevision());
    }

    /// {@return the members as it knows them; none if it does not tell}
    List<Member> members() {
      return tried(
              () -> ask(Rpc.MEMBER_LIST, MemberListRequest.getDefaultInstance()).getMembersList())
          .orElse(List.of());
    }
  }

  /// Whether every member is given its full time.
  enum Haste {
    THOROUGH,
    QUICK
  }

  /// Asks at the configured endpoints, at those of some members, and at those that these know of.
  RollCall(ClientOptions options, List<Peer> known, Haste haste) throws IOException {
    try {
      clients.add(EtcdClient.open(options.withCallLimit(LIMIT)));
      ask(
          Stream.concat(
              options.endpoints().stream(),
              endpoints(known.stream().flatMap(peer -> peer.clientUrls().stream()))),
          haste);
      ask(
          endpoints(
              voices.stream()
                  .filter(voice -> !voice.status().getIsLearner())
                  .flatMap(voice -> voice.members().stream())
                  .filter(member -> find(member.getID()).isEmpty())
                  .flatMap(member -> member.getClientURLsList().stream())),
          haste);
    } catch (IOException | RuntimeException failure) {
      close();
      throw failure;
    }
  }

  private static Stream<Endpoint> endpoints(Stream<String> urls) {
    return urls.flatMap(
        url -> {
          try {
            return Stream.of(Endpoint.parse(url));
          } catch (IllegalArgumentException odd) {
            return Stream.empty();
          }
        });
  }

  private void ask(Stream<Endpoint> wanted, Haste haste) throws IOException {
    List<Endpoint> endpoints = wanted.filter(asked::add).toList();
    CompletionService<Optional<Voice>> calls =
        new ExecutorCompletionService<>(task -> Thread.ofPlatform().daemon().start(task));
    for (Endpoint endpoint : endpoints) {
      // A client each: a token of one cluster is worth nothing in another.
      EtcdClient client = clients.getFirst().to(List.of(endpoint));
      clients.add(client);
      Future<?> _ =
          calls.submit(() -> tried(() -> new Voice(client, endpoint, client.status(endpoint))));
    }
    try {
      for (int i = 0; i < endpoints.size(); i++) {
        Future<Optional<Voice>> call =
            haste == Haste.THOROUGH || voices.isEmpty()
                ? calls.take()
                : calls.poll(STRAGGLER_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
        if (call == null) {
          return;
        }
        Waiting.on(call).filter(voice -> find(voice.id()).isEmpty()).ifPresent(voices::add);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while asking the members");
    }
  }

  /// {@return the answer, if there is one} A login that is refused will be refused again.
  static <T> Optional<T> tried(Supplier<T> call) {
    try {
      return Optional.of(call.get());
    } catch (Fault failure) {
      requireRights(failure);
      return Optional.empty();
    }
  }

  static void requireRights(Fault failure) {
    if (Stream.of(
            EtcdError.AUTH_FAILED,
            EtcdError.USER_EMPTY,
            EtcdError.PERMISSION_DENIED,
            EtcdError.MAINTENANCE_PERMISSION_DENIED)
        .anyMatch(error -> CallWords.isAbout(failure, error))) {
      throw new RefusedException(
          String.valueOf(failure.getMessage()),
          "name a user with the role root as cluster.user, and run the command again");
    }
  }

  List<Voice> voices() {
    return List.copyOf(voices);
  }

  Optional<Voice> find(long member) {
    return voices.stream().filter(voice -> voice.id() == member).findFirst();
  }

  /// {@return a member that has just shown a quorum, the leader if that answers}
  Optional<Voice> findServing(LongPredicate cluster) {
    return voices.stream()
        .filter(voice -> cluster.test(voice.clusterId()))
        .sorted(Comparator.comparing(voice -> voice.status().getLeader() != voice.id()))
        .filter(voice -> voice.findRevision().isPresent())
        .findFirst();
  }

  /// {@return whether something takes connections where a member's peers reach it, as a frozen
  /// process does}
  static boolean listens(Peer peer) {
    return endpoints(peer.peerUrls().stream())
        .filter(endpoint -> endpoint.port() > 0)
        .anyMatch(
            endpoint -> {
              try (Socket socket = new Socket()) {
                socket.connect(
                    new InetSocketAddress(
                        InetAddress.getAllByName(endpoint.host())[0], endpoint.port()),
                    (int) STRAGGLER_LIMIT.toMillis());
                return true;
              } catch (IOException silent) {
                return false;
              }
            });
  }

  /// {@return whether this machine has an address at which a member's peers reach it}
  static boolean isLocal(Peer peer) {
    return endpoints(peer.peerUrls().stream())
        .anyMatch(
            endpoint -> {
              try {
                for (InetAddress address : InetAddress.getAllByName(endpoint.host())) {
                  if (address.isLoopbackAddress()
                      || NetworkInterface.getByInetAddress(address) != null) {
                    return true;
                  }
                }
                return false;
              } catch (IOException unknown) {
                return false;
              }
            });
  }

  @Override
  public void close() {
    clients.forEach(EtcdClient::close);
  }
}
