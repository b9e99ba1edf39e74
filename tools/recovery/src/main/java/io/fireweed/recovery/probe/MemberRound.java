package io.fireweed.recovery.probe;

import io.fireweed.api.rpc.Member;
import io.fireweed.client.CallWords;
import io.fireweed.client.ClientOptions;
import io.fireweed.client.Endpoint;
import io.fireweed.client.RefusedCertificate;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.host.Waiting;
import io.fireweed.restore.plan.Address;
import io.fireweed.restore.plan.Peer;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/// Asks members at their client ports, each on its own thread, so that a member that hangs does not
/// delay the others. Closing the round ends every call, also one that is still to begin.
public final class MemberRound implements AutoCloseable {
  /// How long to wait for the other members after the first answer, if the caller will ask again
  /// anyway.
  private static final Duration STRAGGLER_LIMIT = Duration.ofSeconds(1);

  /// How long to wait for the other members if a login is needed. A member without a quorum answers
  /// at once, while the others are still checking the password.
  private static final Duration LOGIN_LIMIT = Duration.ofSeconds(5);

  private final Network network;
  private final ClientOptions options;
  private final Queue<Network.Session> sessions = new ConcurrentLinkedQueue<>();
  private final Map<Endpoint, String> tlsFailures = new ConcurrentHashMap<>();
  private final Map<Endpoint, Finding> refusals = new ConcurrentHashMap<>();
  private final List<Answer> answers = new ArrayList<>();
  private volatile boolean isClosed;
  private boolean hasAnswer;

  /// @param listed the members that the answering member lists, including learners
  /// @param serves whether the member has shown that it has a quorum
  public record Answer(ClientProbe.Responder responder, List<Member> listed, boolean serves) {
    public List<Peer> voters() {
      return ClientProbe.votersAmong(listed);
    }

    public boolean isFrom(Peer voter) {
      return voter.id() == responder.id()
          || (voter.id() == 0
              && Address.find(responder.endpoint()).filter(voter::isAt).isPresent());
    }

    public boolean isNamed(String name) {
      return listed.stream()
          .anyMatch(member -> member.getID() == responder.id() && member.getName().equals(name));
    }
  }

  public MemberRound(Network network, ClientOptions options) {
    this.network = network;
    this.options = options;
  }

  /// Asks the endpoints that have not answered yet, and returns within the limit.
  public void ask(List<Endpoint> endpoints, Duration limit) throws IOException {
    List<Endpoint> answered = answers.stream().map(old -> old.responder().endpoint()).toList();
    long endNanos = System.nanoTime() + limit.toNanos();
    answers.addAll(
        askAll(
            endpoints.stream().distinct().filter(one -> !answered.contains(one)).toList(),
            one -> findAnswer(one, options.withCallLimit(limit).withDialLimit(limit)),
            () -> endNanos - System.nanoTime()));
  }

  /// Asks the voters that have not answered at the configured endpoints.
  public void askMissing(List<Peer> voters, Duration limit) throws IOException {
    ask(
        ClientProbe.endpoints(
                voters.stream()
                    .filter(voter -> answers.stream().noneMatch(answer -> answer.isFrom(voter)))
                    .flatMap(voter -> voter.clientUrls().stream()))
            .toList(),
        limit);
  }

  public List<Answer> answers() {
    return List.copyOf(answers);
  }

  /// {@return why a member that runs has refused this machine's login or certificate}
  public Optional<Finding> findRefusal() {
    return Map.copyOf(refusals).entrySet().stream()
        .min(Comparator.comparing(refusal -> refusal.getKey().toString()))
        .map(Map.Entry::getValue);
  }

  /// {@return the addresses at which a member has answered, even if the answer was a refusal}
  public List<Address> heard() {
    return Stream.concat(
            answers.stream().map(answer -> answer.responder().endpoint()),
            refusals.keySet().stream())
        .flatMap(endpoint -> Address.find(endpoint).stream())
        .toList();
  }

  /// Asks only for the status, for a caller that puts its further questions afresh.
  ///
  /// @throws RefusedException if a member refuses the login
  List<ClientProbe.Responder> greet(List<Endpoint> endpoints, ClientProbe.Wait wait)
      throws IOException {
    Duration brief = options.login().isPresent() ? LOGIN_LIMIT : STRAGGLER_LIMIT;
    return askAll(
        endpoints,
        one -> findResponder(one, options.withCallLimit(ClientProbe.LIMIT)),
        () -> wait == ClientProbe.Wait.BRIEFLY && hasAnswer ? brief.toNanos() : Long.MAX_VALUE);
  }

  /// {@return a warning for each endpoint at which the TLS handshake has failed}
  Map<Endpoint, String> tlsFailures() {
    return Map.copyOf(tlsFailures);
  }

  /// @param patienceNanos how long to wait for the next call to end
  /// @return the results in the order of their endpoints
  private <T> List<T> askAll(
      List<Endpoint> endpoints, Function<Endpoint, Optional<T>> call, LongSupplier patienceNanos)
      throws IOException {
    CompletionService<Optional<T>> ended =
        new ExecutorCompletionService<>(network::runInBackground);
    IdentityHashMap<Future<Optional<T>>, Integer> calls = new IdentityHashMap<>();
    endpoints.forEach(one -> calls.put(ended.submit(() -> call.apply(one)), calls.size()));
    SortedMap<Integer, T> results = new TreeMap<>();
    try {
      for (int left = calls.size(); left > 0; left--) {
        Future<Optional<T>> next = ended.poll(patienceNanos.getAsLong(), TimeUnit.NANOSECONDS);
        if (next == null) {
          break;
        }
        Waiting.on(next).ifPresent(result -> results.put(calls.get(next), result));
        hasAnswer |= !results.isEmpty();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while asking the members");
    }
    return List.copyOf(results.values());
  }

  private Optional<Answer> findAnswer(Endpoint endpoint, ClientOptions limited) {
    try {
      Optional<Answer> answer =
          findResponder(endpoint, limited)
              .map(one -> new Answer(one, one.members(), one.findRevision().isPresent()));
      if (answer.isEmpty()) {
        RefusedCertificate.find(List.of(endpoint), options.tls())
            .or(() ->
                Optional.ofNullable(tlsFailures.get(endpoint))
                    .map(text -> new Finding(Code.CERTIFICATE_UNUSABLE, text, "")))
            .ifPresent(finding -> refusals.put(endpoint, finding));
      }
      return answer;
    } catch (RefusedException refused) {
      // The exception has a code only for a refused login. Without a code, the cause is a TLS file
      // that cannot be used.
      refusals.put(endpoint, Finding.of(refused, Code.CERTIFICATE_UNUSABLE, ""));
      return Optional.empty();
    }
  }

  private Optional<ClientProbe.Responder> findResponder(Endpoint endpoint, ClientOptions limited) {
    Network.Session session = network.connect(endpoint, limited);
    sessions.add(session);
    if (isClosed) {
      close();
      return Optional.empty();
    }
    try {
      return Optional.of(session.askStatus());
    } catch (Fault failure) {
      ClientProbe.requireLoginAccepted(failure);
      if (CallWords.isDistrusted(failure)) {
        tlsFailures.put(endpoint, CallWords.toldDistrusted(endpoint, failure));
      }
      return Optional.empty();
    }
  }

  @Override
  public void close() {
    isClosed = true;
    sessions.forEach(Network.Session::close);
  }
}
