package io.fireweed.archive.capture;

import io.fireweed.api.rpc.Member;
import io.fireweed.api.rpc.MemberListRequest;
import io.fireweed.api.rpc.StatusRequest;
import io.fireweed.archive.Waiting;
import io.fireweed.client.CallWords;
import io.fireweed.client.ClientOptions;
import io.fireweed.client.Endpoint;
import io.fireweed.client.EtcdClient;
import io.fireweed.client.Rpc;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.format.schema.ClusterId;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The members that answer: those at the given endpoints, and the others at what they advertise.
final class LiveCluster implements AutoCloseable {
  /// When one member has answered, a frozen one is waited for no longer than this.
  private static final Duration STRAGGLER_LIMIT = Duration.ofSeconds(3);

  private final ClientOptions options;
  private final List<EtcdClient> clients = new ArrayList<>();
  private final SequencedMap<Long, LiveMember> members = new LinkedHashMap<>();
  private final List<Fault> failures = new ArrayList<>();
  private final List<LiveMember> greeted = new ArrayList<>();

  private LiveCluster(ClientOptions options) {
    this.options = options;
  }

  /// @throws MemberFailure if no voter answers
  static LiveCluster reach(ClientOptions options) throws IOException {
    LiveCluster cluster = new LiveCluster(options);
    try {
      cluster.find();
      return cluster;
    } catch (IOException | RuntimeException failure) {
      cluster.close();
      throw failure;
    }
  }

  private void find() throws IOException {
    List<LiveMember> given = greet(EtcdClient.open(options));
    given.forEach(member -> members.putIfAbsent(member.id(), member));
    if (voters().isEmpty()) {
      throw LiveMember.translated(
          failures.stream()
              .filter(fault -> !CallWords.isOutOfReach(fault))
              .findFirst()
              .orElseGet(
                  () ->
                      new UnavailableException(
                          "expected a voting member to answer, found none"
                              + failures.stream()
                                  .map(fault -> "; " + fault.getMessage())
                                  .collect(Collectors.joining()),
                          "check endpoints and certificates with: etcdctl endpoint status")));
    }
    LiveMember first = voters().getFirst();
    for (LiveMember member : given) {
      if (member.clusterId() != first.clusterId()) {
        throw new RefusedException(
            "endpoints expected of one cluster, found %s at %s and %s at %s"
                .formatted(
                    new ClusterId(first.clusterId()),
                    first.endpoint(),
                    new ClusterId(member.clusterId()),
                    member.endpoint()),
            "correct the endpoints, or stop the member that does not belong");
      }
    }
    List<Endpoint> others =
        listedBy(first).stream()
            .filter(member -> !members.containsKey(member.getID()))
            .flatMap(member -> member.getClientURLsList().stream())
            .flatMap(LiveCluster::endpoint)
            .filter(one -> !options.endpoints().contains(one))
            .distinct()
            .toList();
    if (!others.isEmpty()) {
      greet(first.client().to(others)).stream()
          .filter(member -> member.clusterId() == first.clusterId())
          .forEach(member -> members.putIfAbsent(member.id(), member));
    }
  }

  static List<Member> listedBy(LiveMember member) {
    return member.ask(Rpc.MEMBER_LIST, MemberListRequest.getDefaultInstance()).getMembersList();
  }

  private static Stream<Endpoint> endpoint(String url) {
    try {
      return Stream.of(Endpoint.parse(url));
    } catch (IllegalArgumentException odd) {
      return Stream.empty();
    }
  }

  /// Asks all at once. A call that is not waited for ends with its client.
  private List<LiveMember> greet(EtcdClient client) throws IOException {
    clients.add(client);
    CompletionService<LiveMember> calls =
        new ExecutorCompletionService<>(task -> Thread.ofPlatform().daemon().start(task));
    for (Endpoint endpoint : client.endpoints()) {
      Future<LiveMember> _ =
          calls.submit(
              () ->
                  new LiveMember(
                      client,
                      endpoint,
                      client.askOnce(
                          endpoint,
                          Rpc.STATUS,
                          StatusRequest.getDefaultInstance(),
                          LiveMember.CALL_LIMIT)));
    }
    List<LiveMember> answered = new ArrayList<>();
    for (int i = 0; i < client.endpoints().size(); i++) {
      try {
        Future<LiveMember> call =
            answered.isEmpty() && members.isEmpty()
                ? calls.take()
                : calls.poll(STRAGGLER_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
        if (call == null) {
          break;
        }
        answered.add(Waiting.on(call));
      } catch (Fault silent) {
        failures.add(silent);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("interrupted while asking the members");
      }
    }
    answered.sort(Comparator.comparingInt(member -> client.endpoints().indexOf(member.endpoint())));
    greeted.addAll(answered);
    return answered;
  }

  /// {@return whether most voters had a higher revision when they first answered}
  ///
  /// A member that gives it for a later linearizable read has then lost writes.
  boolean wasBeyond(long revision) {
    return voters().stream()
            .filter(member -> member.first().getHeader().getRevision() > revision)
            .count()
        > voters().size() / 2;
  }

  /// {@return who has answered, and the members as one of them lists them}
  Sighting sighting(LiveMember member) {
    return new Sighting(
        member.clusterId(),
        listedBy(member),
        greeted.stream()
            .filter(one -> one.clusterId() == member.clusterId())
            .map(one -> new Sighting.Answer(one.endpoint(), one.id(), one.first().getVersion()))
            .toList());
  }

  ClientOptions options() {
    return options;
  }

  Collection<LiveMember> members() {
    return List.copyOf(members.values());
  }

  /// {@return whom to ask: followers in the order given, the leader, those that know of none}
  List<LiveMember> voters() {
    return members.values().stream()
        .filter(member -> !member.first().getIsLearner())
        .sorted(
            Comparator.comparingInt(
                member ->
                    member.first().getLeader() == 0
                        ? 2
                        : member.first().getLeader() == member.id() ? 1 : 0))
        .toList();
  }

  @Override
  public void close() {
    clients.forEach(EtcdClient::close);
  }
}
