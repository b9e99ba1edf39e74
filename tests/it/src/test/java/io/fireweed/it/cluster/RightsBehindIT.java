package io.fireweed.it.cluster;

import static io.fireweed.api.error.EtcdError.INVALID_AUTH_TOKEN;
import static io.fireweed.api.error.EtcdError.PERMISSION_DENIED;
import static io.fireweed.api.error.EtcdError.USER_EMPTY;
import static io.fireweed.it.conformance.Accounts.addRole;
import static io.fireweed.it.conformance.Accounts.addUser;
import static io.fireweed.it.conformance.Accounts.allow;
import static io.fireweed.it.conformance.Accounts.allowPrefix;
import static io.fireweed.it.conformance.Accounts.changePassword;
import static io.fireweed.it.conformance.Accounts.disable;
import static io.fireweed.it.conformance.Accounts.enable;
import static io.fireweed.it.conformance.Accounts.forbid;
import static io.fireweed.it.conformance.Accounts.grant;
import static io.fireweed.it.conformance.Accounts.guard;
import static io.fireweed.it.conformance.Accounts.listUsers;
import static io.fireweed.it.conformance.Accounts.login;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.fireweed.api.rpc.ClusterGrpc;
import io.fireweed.api.rpc.CompactionRequest;
import io.fireweed.api.rpc.KVGrpc;
import io.fireweed.api.rpc.MemberListRequest;
import io.fireweed.api.rpc.auth.Permission;
import io.fireweed.api.rpc.election.ElectionGrpc;
import io.fireweed.api.rpc.election.LeaderRequest;
import io.fireweed.api.rpc.lock.LockGrpc;
import io.fireweed.api.rpc.lock.LockRequest;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.ReleaseCases;
import io.fireweed.it.conformance.ProxyProcess;
import io.fireweed.it.served.Ask;
import io.fireweed.it.served.Client;
import io.fireweed.it.served.Refusal;
import io.fireweed.it.served.WatchStream;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Rights change at the leader, and a follower is asked before it has heard of that.
@Tag("cluster")
@Tag("release")
class RightsBehindIT {
  /// How long the follower stays behind once it is asked. The answers do not depend on it.
  private static final Duration BEHIND = Duration.ofMillis(700);

  private static final String ANSWERED = "answered";
  private static final String KEY = "k/a";
  private static final String KEY_AS_JSON = "{\"key\":\"ay9h\"}";
  private static final long LEASE = 7;

  @TempDir Path temporary;

  private final SoftAssertions softly = new SoftAssertions();
  private TappedCluster tapped;
  private Member behind;
  private Client leader;
  private Client follower;
  private Client proxied;
  private Client root;

  @ParameterizedTest
  @EnumSource(names = {"OURS", "GO_3_7"})
  @ReleaseCases(1)
  void aFollowerJudgesByTheStateThatItAnswersFrom(Kind kind) throws IOException {
    try (TappedCluster started =
        new TappedCluster(
            temporary,
            "http",
            List.of(kind, kind, kind),
            "--bcrypt-cost=4",
            "--election-timeout=5000")) {
      tapped = started;
      Member first = tapped.startAll().awaitLeader();
      behind =
          tapped.cluster().members().stream().filter(m -> m != first).findFirst().orElseThrow();
      String endpoints = "--endpoints=" + behind.place().clientUrl();
      try (ProxyProcess proxy =
              new ProxyProcess(kind.subject(), temporary, "grpc-proxy", endpoints);
          Client atLeader = first.connect();
          Client atFollower = behind.connect();
          Client atProxy = proxy.connect(behind.server())) {
        leader = atLeader;
        follower = atFollower;
        proxied = atProxy;
        prepare();
        authIsEnabled();
        aUserLogsIn();
        anUnrelatedRoleIsAdded();
        aRightIsRevoked();
        aRightIsGranted();
        aPasswordIsChanged();
        theRootRoleIsGranted();
        aClientHangsUpWhileItsLockIsWritten();
        aTokenComesFromAnotherCluster();
        authIsDisabled();
      }
    }
    softly.assertAll();
  }

  /// Upstream's member neither waits for a signed token, nor lets a lock outlast its revision.
  @Test
  void aSignedTokenIsGoodAtAFollowerThatIsBehindAndForAsLongAsALockWaits() throws IOException {
    Path secret = Files.writeString(temporary.resolve("secret"), "s".repeat(64));
    List<Kind> kinds = List.of(Kind.OURS, Kind.OURS, Kind.OURS);
    String signed = "--auth-token=jwt,sign-method=HS256,priv-key=" + secret;
    try (TappedCluster started =
        new TappedCluster(
            temporary, "http", kinds, "--bcrypt-cost=4", "--election-timeout=5000", signed)) {
      tapped = started;
      Member first = tapped.startAll().awaitLeader();
      behind =
          tapped.cluster().members().stream().filter(m -> m != first).findFirst().orElseThrow();
      try (Client atLeader = first.connect();
          Client atFollower = behind.connect()) {
        leader = atLeader;
        behind.catchUp();
        tapped.holdBack(behind);
        guard(leader);
        Client user = atFollower.with("token", token("root")).patientFor(Member.PATIENCE);
        expect("auth is enabled", Map.of("Put", () -> user.put("a", "1")), ANSWERED);
        user.grant(LEASE, 3600);
        user.grant(LEASE + 1, 3600);
        user.call(LockGrpc.getLockMethod(), lock("k").toBuilder().setLease(LEASE + 1).build());
        CompletableFuture<String> waiter =
            CompletableFuture.supplyAsync(
                () -> outcome(() -> user.call(LockGrpc.getLockMethod(), lock("k"))),
                Thread::startVirtualThread);
        Eventually.within(
            Member.PATIENCE,
            () -> "a queue of two",
            () -> user.range(Ask.prefix("k/")).getCount() == 2);
        addRole("unrelated").by(user);
        leader.as("root", "root").revoke(LEASE + 1);
        assertThat(waiter.join()).isEqualTo(ANSWERED);
      }
    }
    softly.assertAll();
  }

  private void prepare() {
    guard(leader);
    root = leader.as("root", "root");
    allowPrefix("r", Permission.Type.READWRITE, "k/").by(root);
    root.grant(LEASE, 3600);
    root.put(Ask.put(KEY, "open").setLease(LEASE));
    disable().by(root);
    behind.catchUp();
    assertThat(reads("").values()).allMatch(read -> outcome(read).equals(ANSWERED));
  }

  private void authIsEnabled() {
    tapped.holdBack(behind);
    enable().by(leader);
    root = leader.as("root", "root");
    root.put(Ask.put(KEY, "secret").setLease(LEASE));
    Map<String, Supplier<?>> calls = reads("");
    calls.put("UserList", () -> listUsers().by(follower));
    MemberListRequest members = MemberListRequest.newBuilder().setLinearizable(true).build();
    calls.put("MemberList", () -> follower.call(ClusterGrpc.getMemberListMethod(), members));
    // Upstream's member judges these two by what it has applied when they come.
    if (isOurs()) {
      calls.put("TimeToLive", () -> follower.timeToLive(LEASE));
      CompactionRequest compaction = CompactionRequest.newBuilder().setRevision(2).build();
      calls.put("Compact", () -> follower.call(KVGrpc.getCompactMethod(), compaction));
    }
    expect("auth is enabled", calls, USER_EMPTY.text());
  }

  private void aUserLogsIn() {
    holdBack();
    String token = token("u");
    Map<String, Supplier<?>> calls = reads(token);
    // Upstream's member waits only for the entry before the login, so these may come too early.
    if (isOurs()) {
      Client user = follower.with("token", token);
      calls.put("serializable Range", () -> user.range(Ask.range(KEY).setSerializable(true)));
      calls.put("Put", () -> user.put("a", "1"));
      calls.put("LeaseGrant", () -> user.grant(LEASE + 1, 3600));
      calls.put("KeepAlive", () -> user.keepAlive(LEASE));
      calls.put("Status", user::status);
      calls.put("Lock", () -> user.call(LockGrpc.getLockMethod(), lock("k/first")));
      calls.put("Watch", () -> watched(user));
      calls.put("Watch by the proxy", () -> watched(proxied.with("token", token)));
    }
    expect("a user logs in", calls, ANSWERED);
  }

  private void anUnrelatedRoleIsAdded() {
    String token = token("u");
    holdBack();
    addRole("unrelated").by(root);
    Map<String, Supplier<?>> calls = reads(token);
    // Upstream's member refuses the write of the key, and leaves it to the client to ask again.
    if (isOurs()) {
      Client user = follower.with("token", token);
      calls.put("Lock", () -> user.call(LockGrpc.getLockMethod(), lock("k/second")));
    }
    expect("an unrelated role is added", calls, ANSWERED);
  }

  private void aRightIsRevoked() {
    String token = token("u");
    holdBack();
    forbid("r", "k/", Ask.endOf("k/")).by(root);
    root.put(KEY, "new");
    expect("a right is revoked", reads(token), PERMISSION_DENIED.text());
  }

  private void aRightIsGranted() {
    String token = token("u");
    holdBack();
    allow("r", Permission.Type.READ, "k/", Ask.endOf("k/")).by(root);
    expect("a right is granted", reads(token), ANSWERED);
  }

  private void aPasswordIsChanged() {
    String token = token("u");
    holdBack();
    changePassword("u", "u").by(root);
    expect("a password is changed", reads(token), INVALID_AUTH_TOKEN.text());
  }

  private void theRootRoleIsGranted() {
    Client user = follower.with("token", token("u"));
    holdBack();
    grant("u", "root").by(root);
    expect(
        "the root role is granted",
        Map.of("UserList", () -> listUsers().by(user), "UserAdd", () -> addUser("v", "v").by(user)),
        ANSWERED);
  }

  /// Upstream's member leaves the key until its lease ends.
  private void aClientHangsUpWhileItsLockIsWritten() {
    if (!isOurs()) {
      return;
    }
    Client hasty = follower.with("token", token("u")).patientFor(BEHIND);
    holdBack();
    long before = root.revision();
    String end = outcome(() -> hasty.call(LockGrpc.getLockMethod(), lock("k/left")));
    tapped.release();
    assertThat(end).isNotEqualTo(ANSWERED);
    softly.check(() ->
        Eventually.within(
            Duration.ofSeconds(30),
            () -> "the key of a lock is written and taken away",
            () -> root.revision() == before + 2));
    softly.assertThat(root.range(Ask.prefix("k/left")).getCount()).isZero();
  }

  /// Upstream's member waits for the entry that the token names, which never comes.
  private void aTokenComesFromAnotherCluster() {
    if (isOurs()) {
      holdBack();
      expect("a token is of another cluster", reads("letters.999999"), INVALID_AUTH_TOKEN.text());
    }
  }

  private void authIsDisabled() {
    holdBack();
    disable().by(root);
    expect("auth is disabled", reads(""), ANSWERED);
  }

  private boolean isOurs() {
    return behind.kind() == Kind.OURS;
  }

  private String token(String user) {
    return login(user, user).by(leader).getToken();
  }

  /// The follower has everything so far, and gets nothing more.
  private void holdBack() {
    follower.as("root", "root");
    tapped.holdBack(behind);
  }

  private static LockRequest lock(String name) {
    return LockRequest.newBuilder().setName(Ask.bytes(name)).setLease(LEASE).build();
  }

  /// {@return every way to a linearizable read of the key at the follower}
  ///
  /// @param token empty for none
  private Map<String, Supplier<?>> reads(String token) {
    Client client = token.isEmpty() ? follower : follower.with("token", token);
    Client byProxy = token.isEmpty() ? proxied : proxied.with("token", token);
    LeaderRequest election =
        LeaderRequest.newBuilder().setName(ByteString.copyFromUtf8("k")).build();
    Map<String, Supplier<?>> reads = new LinkedHashMap<>();
    reads.put("Range", () -> client.range(Ask.range(KEY)));
    reads.put("Range of a prefix", () -> client.range(Ask.prefix("k/")));
    reads.put(
        "RangeStream", () -> client.call(KVGrpc.getRangeStreamMethod(), Ask.range(KEY).build()));
    reads.put("Txn", () -> client.txn(Ask.txn().addSuccess(Ask.op(Ask.range(KEY)))));
    reads.put("Leader", () -> client.call(ElectionGrpc.getLeaderMethod(), election));
    reads.put("Range by the proxy", () -> byProxy.range(Ask.range(KEY)));
    reads.put("Range as JSON", () -> rangeAsJson(token));
    return reads;
  }

  private String rangeAsJson(String token) {
    String url = behind.place().clientUrl() + "/v3/kv/range";
    String answer = ProxyProcess.curl("-H", "Authorization:" + token, "-d", KEY_AS_JSON, url).out();
    return answer.contains("\"kvs\"") ? ANSWERED : answer;
  }

  private static String watched(Client client) {
    try (WatchStream stream = client.watch()) {
      String reason = stream.created(Ask.watch(KEY)).getCancelReason();
      return reason.isEmpty() ? ANSWERED : reason;
    }
  }

  /// Makes all calls while the follower is behind, and then lets it catch up.
  private void expect(String change, Map<String, Supplier<?>> calls, String expected) {
    Map<String, CompletableFuture<String>> outcomes = new LinkedHashMap<>();
    calls.forEach((name, call) ->
        outcomes.put(
            name, CompletableFuture.supplyAsync(() -> outcome(call), Thread::startVirtualThread)));
    CompletableFuture.allOf(outcomes.values().toArray(CompletableFuture<?>[]::new))
        .completeOnTimeout(null, BEHIND.toMillis(), MILLISECONDS)
        .join();
    tapped.release();
    outcomes.forEach((name, outcome) ->
        softly.assertThat(outcome.join()).as("%s: %s", change, name).contains(expected));
  }

  /// @param call gives a message of the API, or its outcome as text
  private static String outcome(Supplier<?> call) {
    try {
      return call.get() instanceof String text ? text : ANSWERED;
    } catch (StatusRuntimeException refused) {
      return Refusal.of(refused).text();
    }
  }
}
