package io.fireweed.client;

import com.google.protobuf.MessageLite;
import io.fireweed.api.error.EtcdError;
import io.fireweed.api.rpc.AuthGrpc;
import io.fireweed.api.rpc.AuthenticateRequest;
import io.fireweed.host.Waiting;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.Deadline;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// Calls to a cluster, member after member.
///
/// | kind | goes on to the next member when |
/// |---|---|
/// | read | this one is unavailable or took too long |
/// | write | no connection was made, so nobody can have taken it |
/// | patient read or write | as above, and again from the first until the time is over |
/// | call to one member | never |
///
/// A learner says that it does not answer such calls: then the next one is asked, always. A call
/// ends at once if only learners can be asked. Who cannot be [reached][Connections#standing] is
/// passed over while others can.
///
/// Each member is asked at most once a round, except that a token which is not accepted is renewed
/// and the call repeated once. A call that a change of users or roles has overtaken had no effect,
/// and is repeated up to [#MAX_OVERTAKEN] times. The member that answered last is asked first next
/// time.
final class ClusterCalls {
  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
  private static final Metadata.Key<String> HAS_LEADER =
      Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

  private static final long ROUND_PAUSE_MILLIS = 100;
  private static final long LAST_ROUND_MILLIS = 20;
  private static final long OVERTAKEN_PAUSE_MILLIS = 25;
  private static final int MAX_OVERTAKEN = 100;

  /// Short, since a lease runs out meanwhile; connections that take longer are still made.
  private static final Duration STREAM_DIAL_LIMIT = Duration.ofMillis(500);

  private final ClientOptions options;
  private final Connections connections;
  private volatile int firstIndex;
  private volatile String token;
  private volatile boolean loggedIn;

  ClusterCalls(ClientOptions options, Connections connections) {
    this.options = options;
    this.connections = connections;
    this.token = options.token();
  }

  <T> T read(String call, Function<Channel, T> body) {
    return inTurn(call, body, CallFaults::mayAskAnother);
  }

  <T> T write(String call, Function<Channel, T> body) {
    return inTurn(call, body, CallFaults::wasNotTaken);
  }

  <T> T at(Endpoint endpoint, String call, Function<Channel, T> body) {
    try {
      return withToken(endpoint, body);
    } catch (StatusRuntimeException e) {
      throw CallFaults.of(call, endpoint, e);
    }
  }

  /// Asks until somebody answers, round after round, for at most the limit of one call.
  <Q, A> A patiently(Rpc<Q, A> rpc, Q request) {
    return patiently(options.endpoints(), firstIndex, rpc, request);
  }

  /// Asks one member until it answers, for at most the limit of one call.
  <Q, A> A patientlyAt(Endpoint endpoint, Rpc<Q, A> rpc, Q request) {
    return patiently(List.of(endpoint), 0, rpc, request);
  }

  private <Q, A> A patiently(List<Endpoint> endpoints, int first, Rpc<Q, A> rpc, Q request) {
    Function<StatusRuntimeException, Boolean> goesOn =
        switch (rpc.kind()) {
          case READ -> CallFaults::isUnavailable;
          case WRITE -> CallFaults::wasNotTaken;
        };
    int index = connections.standing(endpoints, first, options.dialLimit());
    // Connecting, and what a new program loads for that, is not the member's time.
    Deadline deadline = Deadline.after(options.callLimit().toNanos(), TimeUnit.NANOSECONDS);
    Set<Endpoint> learners = new HashSet<>();
    for (int turn = 0; ; turn++) {
      try {
        A answer =
            withToken(
                endpoints.get(index),
                channel -> rpc.on(channel, CallOptions.DEFAULT.withDeadline(deadline), request));
        firstIndex = endpoints.size() == 1 ? firstIndex : index;
        return answer;
      } catch (StatusRuntimeException e) {
        if (CallFaults.isLearner(e)) {
          learners.add(endpoints.get(index));
        }
        boolean roundEnds = turn % endpoints.size() == endpoints.size() - 1;
        if (!goesOn.apply(e)
            || learners.containsAll(endpoints)
            || deadline.isExpired()
            || (roundEnds && !pause(deadline, ROUND_PAUSE_MILLIS))) {
          throw CallFaults.of(rpc.name(), endpoints.get(index), e);
        }
        int next =
            connections.standing(endpoints, (index + 1) % endpoints.size(), timeLeft(deadline));
        if (deadline.isExpired()) {
          throw CallFaults.of(rpc.name(), endpoints.get(index), e);
        }
        index = next;
      }
    }
  }

  private Duration timeLeft(Deadline deadline) {
    long nanos = Math.max(0, deadline.timeRemaining(TimeUnit.NANOSECONDS));
    return Duration.ofNanos(Math.min(nanos, options.dialLimit().toNanos()));
  }

  /// {@return whether there is time left after a pause}
  private static boolean pause(Deadline deadline, long millis) {
    long left = deadline.timeRemaining(TimeUnit.MILLISECONDS);
    if (!Waiting.hasPaused(Duration.ofMillis(Math.min(left, millis)))) {
      return false;
    }
    // A round without time would fail for that alone, and hide why the others did.
    return deadline.timeRemaining(TimeUnit.MILLISECONDS) >= LAST_ROUND_MILLIS;
  }

  private <T> T inTurn(
      String call, Function<Channel, T> body, Function<StatusRuntimeException, Boolean> goesOn) {
    List<Endpoint> unasked = new ArrayList<>(options.endpoints());
    Collections.rotate(unasked, -firstIndex);
    while (true) {
      Endpoint endpoint = unasked.remove(connections.standing(unasked, 0, options.dialLimit()));
      try {
        T answer = withToken(endpoint, body);
        firstIndex = options.endpoints().indexOf(endpoint);
        return answer;
      } catch (StatusRuntimeException e) {
        if (unasked.isEmpty() || !goesOn.apply(e)) {
          throw CallFaults.of(call, endpoint, e);
        }
      }
    }
  }

  /// {@return the member to ask first}
  Endpoint firstEndpoint() {
    return options.endpoints().get(firstIndex);
  }

  /// {@return a member that can be reached, if there is one: for a stream, which stays with it}
  Endpoint standingEndpoint() {
    List<Endpoint> endpoints = options.endpoints();
    return endpoints.get(connections.standing(endpoints, firstIndex, options.dialLimit()));
  }

  /// {@return the member to ask when that one fails: the next that can be reached, if any}
  Endpoint after(Endpoint endpoint) {
    List<Endpoint> endpoints = options.endpoints();
    int next = (endpoints.indexOf(endpoint) + 1) % endpoints.size();
    return endpoints.get(connections.standing(endpoints, next, STREAM_DIAL_LIMIT));
  }

  /// {@return whether a stream waits for that member in vain while another can be reached}
  boolean isAstray(Endpoint endpoint) {
    return !connections.stands(endpoint)
        && options.endpoints().stream().anyMatch(connections::stands);
  }

  /// {@return whether anybody is left to ask}
  boolean hasOtherThan(Set<Endpoint> refusing) {
    return !refusing.containsAll(options.endpoints());
  }

  /// {@return whether a stream that has ended so is worth opening again, at the next member}
  boolean mayReopen(StatusRuntimeException failure) {
    Status.Code code = failure.getStatus().getCode();
    return code == Status.Code.UNAVAILABLE
        || code == Status.Code.INTERNAL
        || CallFaults.wantsLogin(failure)
        || (CallFaults.isLearner(failure) && options.endpoints().size() > 1);
  }

  /// {@return a channel to one member for streams, which it ends when it has no leader}
  Channel withLeader(Endpoint endpoint) {
    return ClientInterceptors.intercept(authenticated(endpoint), new LeaderWanted());
  }

  boolean holdsToken() {
    return !token.isEmpty();
  }

  /// Lets the next call ask for a new token.
  void forgetToken() {
    loggedIn = false;
  }

  private Channel authenticated(Endpoint endpoint) {
    Channel channel = connections.to(endpoint);
    if (options.login().isPresent() && !loggedIn) {
      token = login(channel, options.login().get());
      loggedIn = true;
    }
    return ClientInterceptors.intercept(channel, new TokenBearer());
  }

  private <T> T withToken(Endpoint endpoint, Function<Channel, T> body) {
    return connections.keptOpen(() -> whileOvertaken(endpoint, body));
  }

  /// The first repetition is always made: a slow first attempt may have used up the time.
  private <T> T whileOvertaken(Endpoint endpoint, Function<Channel, T> body) {
    Deadline deadline = Deadline.after(options.callLimit().toNanos(), TimeUnit.NANOSECONDS);
    for (int attempt = 1; ; attempt++) {
      try {
        return renewingToken(endpoint, body);
      } catch (StatusRuntimeException e) {
        if (!CallFaults.isOvertaken(e)
            || !mayRepeatOvertaken(attempt)
            || (attempt > 1 && !pause(deadline, OVERTAKEN_PAUSE_MILLIS))) {
          throw e;
        }
        if (hasSignedToken()) {
          forgetToken();
        }
      }
    }
  }

  /// {@return whether a call that was overtaken so many times may succeed the next time}
  boolean mayRepeatOvertaken(int count) {
    return count < MAX_OVERTAKEN && (!hasSignedToken() || options.login().isPresent());
  }

  /// A JWT, which has three parts, names its auth revision. For a simple token or a certificate the
  /// member uses the current one.
  private boolean hasSignedToken() {
    return token.chars().filter(letter -> letter == '.').count() == 2;
  }

  private <T> T renewingToken(Endpoint endpoint, Function<Channel, T> body) {
    Channel channel = authenticated(endpoint);
    try {
      return body.apply(channel);
    } catch (StatusRuntimeException e) {
      if (options.login().isEmpty() || !CallFaults.wantsLogin(e) || CallFaults.isOvertaken(e)) {
        throw e;
      }
      forgetToken();
      return body.apply(authenticated(endpoint));
    }
  }

  /// {@return a token, or an empty text from a cluster that asks nobody who he is}
  private String login(Channel channel, UserLogin login) {
    try {
      return AuthGrpc.newBlockingStub(channel)
          .withDeadlineAfter(options.callLimit().toNanos(), TimeUnit.NANOSECONDS)
          .authenticate(
              AuthenticateRequest.newBuilder()
                  .setName(login.user())
                  .setPassword(login.password())
                  .build())
          .getToken();
    } catch (StatusRuntimeException e) {
      if (EtcdError.find(e.getStatus()).filter(EtcdError.AUTH_NOT_ENABLED::equals).isPresent()) {
        return "";
      }
      throw e;
    }
  }

  /// Puts the present token into each call's metadata.
  private final class TokenBearer implements ClientInterceptor {
    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(
        MethodDescriptor<Q, A> method, CallOptions callOptions, Channel next) {
      return new SimpleForwardingClientCall<Q, A>(next.newCall(method, callOptions)) {
        @Override
        public void start(Listener<A> listener, Metadata headers) {
          if (!token.isEmpty()) {
            headers.put(TOKEN, token);
          }
          super.start(listener, headers);
        }

        @Override
        public void sendMessage(Q message) {
          int limit = options.wires().sendLimitBytes();
          int size = message instanceof MessageLite lite ? lite.getSerializedSize() : 0;
          if (size > limit) {
            // In the words of Go's client.
            throw Status.RESOURCE_EXHAUSTED
                .withDescription(
                    "trying to send message larger than max (" + size + " vs. " + limit + ")")
                .asRuntimeException();
          }
          super.sendMessage(message);
        }
      };
    }
  }

  /// Asks a member to answer only while it knows a leader.
  private static final class LeaderWanted implements ClientInterceptor {
    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(
        MethodDescriptor<Q, A> method, CallOptions callOptions, Channel next) {
      return new SimpleForwardingClientCall<Q, A>(next.newCall(method, callOptions)) {
        @Override
        public void start(Listener<A> listener, Metadata headers) {
          headers.put(HAS_LEADER, "true");
          super.start(listener, headers);
        }
      };
    }
  }
}
