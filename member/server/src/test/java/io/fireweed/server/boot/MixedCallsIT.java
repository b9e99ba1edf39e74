package io.fireweed.server.boot;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.fireweed.api.error.EtcdError;
import io.fireweed.api.rpc.AuthEnableRequest;
import io.fireweed.api.rpc.AuthGrpc;
import io.fireweed.api.rpc.AuthUserAddRequest;
import io.fireweed.api.rpc.AuthUserGrantRoleRequest;
import io.fireweed.api.rpc.AuthenticateRequest;
import io.fireweed.api.rpc.ClusterGrpc;
import io.fireweed.api.rpc.HashKVRequest;
import io.fireweed.api.rpc.HashKVResponse;
import io.fireweed.api.rpc.KVGrpc;
import io.fireweed.api.rpc.LeaseGrantRequest;
import io.fireweed.api.rpc.LeaseGrpc;
import io.fireweed.api.rpc.LeaseKeepAliveRequest;
import io.fireweed.api.rpc.LeaseKeepAliveResponse;
import io.fireweed.api.rpc.LeaseTimeToLiveRequest;
import io.fireweed.api.rpc.LeaseTimeToLiveResponse;
import io.fireweed.api.rpc.MaintenanceGrpc;
import io.fireweed.api.rpc.Member;
import io.fireweed.api.rpc.MemberAddRequest;
import io.fireweed.api.rpc.MemberAddResponse;
import io.fireweed.api.rpc.MemberListRequest;
import io.fireweed.api.rpc.MemberPromoteRequest;
import io.fireweed.api.rpc.MemberRemoveRequest;
import io.fireweed.api.rpc.MemberUpdateRequest;
import io.fireweed.api.rpc.MoveLeaderRequest;
import io.fireweed.api.rpc.PutRequest;
import io.fireweed.api.rpc.RangeRequest;
import io.fireweed.api.rpc.StatusRequest;
import io.fireweed.fixtures.ClusterPlan;
import io.fireweed.fixtures.EtcdPrograms;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.RealEtcd;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.server.config.MemberConfig;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Two members of ours and one of etcd in one cluster: whoever leads, clients of every member are
/// answered alike.
@Tag("server")
@Tag("release")
@Timeout(600)
class MixedCallsIT {
  private static final Duration PATIENCE = Duration.ofSeconds(120);
  private static final long LEASE = 7;
  private static final long TTL_SECONDS = 3000;

  @TempDir Path work;

  private final List<ManagedChannel> channels = new ArrayList<>();
  private ClusterPlan plan;

  @ParameterizedTest
  @ValueSource(strings = {"3.4", "3.5"})
  void clientsOfEveryMemberAreAnswered(String release) throws Exception {
    EtcdPrograms programs = EtcdPrograms.assume(release);
    plan = ClusterPlan.of(3);
    for (ClusterPlan.Member member : plan.members()) {
      channels.add(NettyChannelBuilder.forTarget(member.clientAddress()).usePlaintext().build());
    }
    try (RunningMember first = ours(0);
        RunningMember second = ours(1);
        RealEtcd _ =
            RealEtcd.launch(
                programs, plan, plan.members().getLast(), work.resolve("m3"), List.of())) {
      assertThat(first.ready().get(120, TimeUnit.SECONDS)).isTrue();
      assertThat(second.ready().get(120, TimeUnit.SECONDS)).isTrue();
      theClusterGetsTheVersionOfTheOldest(release);
      grantAndAttach();
      Set<Long> led = new HashSet<>();
      for (int target = 0; target < 3; target++) {
        led.add(leadBy(target));
        leasesAreKnownEverywhere();
        aLearnerComesStaysOneAndGoes(target);
      }
      assertThat(led).hasSize(3);
      hashesAreEqual();
      tokensAreGoodEverywhere();
    } finally {
      channels.forEach(ManagedChannel::shutdownNow);
    }
  }

  private RunningMember ours(int at) throws IOException, InterruptedException {
    ClusterPlan.Member member = plan.members().get(at);
    return RunningMember.open(
        new LocalDisk(),
        MemberConfig.of(
            "--name=" + member.name(),
            "--data-dir=" + work.resolve(member.name()),
            "--listen-client-urls=" + member.clientUrl(),
            "--advertise-client-urls=" + member.clientUrl(),
            "--listen-peer-urls=" + member.peerUrl(),
            "--initial-advertise-peer-urls=" + member.peerUrl(),
            "--initial-cluster=" + plan.initialCluster()));
  }

  private void theClusterGetsTheVersionOfTheOldest(String release) {
    HttpClient http = HttpClient.newHttpClient();
    for (ClusterPlan.Member member : plan.members()) {
      URI version = URI.create(member.peerUrl() + "/version");
      List<String> answers = new ArrayList<>();
      Eventually.within(
          PATIENCE,
          () -> "cluster version " + release + " at " + version + ", last " + answers.getLast(),
          () -> {
            HttpRequest request = HttpRequest.newBuilder(version).build();
            answers.add(http.send(request, BodyHandlers.ofString()).body());
            return answers.getLast().contains("\"etcdcluster\":\"" + release + ".0\"");
          });
    }
  }

  private void grantAndAttach() {
    ManagedChannel channel = channels.getFirst();
    LeaseGrantRequest grant =
        LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(TTL_SECONDS).build();
    var _ =
        once(() -> LeaseGrpc.newBlockingStub(channel).leaseGrant(grant), EtcdError.LEASE_EXISTS);
    PutRequest put =
        PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).setLease(LEASE).build();
    var _ = insist(() -> KVGrpc.newBlockingStub(channel).put(put));
  }

  /// Hands leadership on. {@return the id of the member that leads now}
  private long leadBy(int target) {
    MaintenanceGrpc.MaintenanceBlockingStub next =
        MaintenanceGrpc.newBlockingStub(channels.get(target));
    long id =
        insist(() -> next.status(StatusRequest.getDefaultInstance())).getHeader().getMemberId();
    Eventually.within(
        PATIENCE,
        () -> "leadership of m" + (target + 1),
        () -> {
          for (ManagedChannel channel : channels) {
            try {
              var _ =
                  MaintenanceGrpc.newBlockingStub(channel)
                      .moveLeader(MoveLeaderRequest.newBuilder().setTargetID(id).build());
            } catch (StatusRuntimeException notLeader) {
              // Another one is.
            }
          }
          for (ManagedChannel channel : channels) {
            if (MaintenanceGrpc.newBlockingStub(channel)
                    .status(StatusRequest.getDefaultInstance())
                    .getLeader()
                != id) {
              return false;
            }
          }
          return true;
        });
    return id;
  }

  private void leasesAreKnownEverywhere() {
    etcdCatchesUp();
    for (ManagedChannel channel : channels) {
      assertThat(renew(channel, LEASE)).isEqualTo(TTL_SECONDS);
      assertThat(renew(channel, 99)).isZero();
      LeaseGrpc.LeaseBlockingStub leases = LeaseGrpc.newBlockingStub(channel);
      LeaseTimeToLiveRequest known =
          LeaseTimeToLiveRequest.newBuilder().setID(LEASE).setKeys(true).build();
      LeaseTimeToLiveResponse left = insist(() -> leases.leaseTimeToLive(known));
      assertThat(left.getGrantedTTL()).isEqualTo(TTL_SECONDS);
      assertThat(left.getTTL()).isBetween(TTL_SECONDS - 300, TTL_SECONDS);
      assertThat(left.getKeysList()).containsExactly(ByteString.copyFromUtf8("a"));
      LeaseTimeToLiveRequest unknown = LeaseTimeToLiveRequest.newBuilder().setID(99).build();
      assertThat(insist(() -> leases.leaseTimeToLive(unknown)).getTTL()).isEqualTo(-1);
    }
  }

  private static long renew(ManagedChannel channel, long lease) {
    List<Long> ttls = new ArrayList<>();
    Eventually.within(
        PATIENCE,
        () -> "an answer to a renewal",
        () -> {
          ttls.add(tryToRenew(channel, lease));
          return ttls.getLast() != Long.MIN_VALUE;
        });
    return ttls.getLast();
  }

  private static long tryToRenew(ManagedChannel channel, long lease) throws InterruptedException {
    BlockingQueue<Long> ttls = new LinkedBlockingQueue<>();
    StreamObserver<LeaseKeepAliveRequest> call =
        LeaseGrpc.newStub(channel)
            .leaseKeepAlive(
                new StreamObserver<LeaseKeepAliveResponse>() {
                  @Override
                  public void onNext(LeaseKeepAliveResponse response) {
                    ttls.add(response.getTTL());
                  }

                  @Override
                  public void onError(Throwable failure) {
                    ttls.add(Long.MIN_VALUE);
                  }

                  @Override
                  public void onCompleted() {}
                });
    call.onNext(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
    Long ttl = ttls.poll(60, TimeUnit.SECONDS);
    call.onCompleted();
    return ttl == null ? Long.MAX_VALUE : ttl;
  }

  /// Everything is asked of one member of ours, and must be so at all.
  private void aLearnerComesStaysOneAndGoes(int round) {
    ClusterGrpc.ClusterBlockingStub cluster = ClusterGrpc.newBlockingStub(channels.get(round % 2));
    MemberAddRequest add =
        MemberAddRequest.newBuilder()
            .addPeerURLs("http://127.0.0.1:" + (round + 1))
            .setIsLearner(true)
            .build();
    // Right after an election not everybody has been reached for 5 s.
    long id =
        once(() -> cluster.memberAdd(add), EtcdError.PEER_URL_EXISTS)
            .map(MemberAddResponse::getMember)
            .or(() -> listed(channels.getFirst()).stream().filter(Member::getIsLearner).findAny())
            .orElseThrow()
            .getID();
    MemberUpdateRequest update =
        MemberUpdateRequest.newBuilder()
            .setID(id)
            .addPeerURLs("http://127.0.0.1:" + (round + 11))
            .build();
    var _ = once(() -> cluster.memberUpdate(update), EtcdError.PEER_URL_EXISTS);
    etcdCatchesUp();
    for (ManagedChannel channel : channels) {
      assertThat(listed(channel))
          .hasSize(4)
          .filteredOn(member -> member.getID() == id)
          .singleElement()
          .satisfies(member -> {
            assertThat(member.getIsLearner()).isTrue();
            assertThat(member.getPeerURLs(0)).endsWith(":" + (round + 11));
          });
      promotionIsRefused(channel, id);
    }
    MemberRemoveRequest remove = MemberRemoveRequest.newBuilder().setID(id).build();
    var _ = once(() -> cluster.memberRemove(remove), EtcdError.MEMBER_NOT_FOUND);
    etcdCatchesUp();
    for (ManagedChannel channel : channels) {
      assertThat(listed(channel)).hasSize(3).noneMatch(member -> member.getName().isEmpty());
    }
  }

  private static void promotionIsRefused(ManagedChannel channel, long id) {
    MemberPromoteRequest promote = MemberPromoteRequest.newBuilder().setID(id).build();
    Eventually.within(
        PATIENCE,
        () -> "the refusal of a learner that is not ready",
        () -> {
          try {
            var _ = ClusterGrpc.newBlockingStub(channel).memberPromote(promote);
          } catch (StatusRuntimeException refused) {
            if (says(refused, EtcdError.LEARNER_NOT_READY)) {
              return true;
            }
            throw refused;
          }
          throw new AssertionError("a learner that never ran was promoted");
        });
  }

  /// Etcd 3.4 tells of members and leases from what it has applied. A read of keys waits for all.
  private void etcdCatchesUp() {
    RangeRequest read = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build();
    var _ = insist(() -> KVGrpc.newBlockingStub(channels.getLast()).range(read));
  }

  private static List<Member> listed(ManagedChannel channel) {
    MemberListRequest list = MemberListRequest.newBuilder().setLinearizable(true).build();
    return insist(() -> ClusterGrpc.newBlockingStub(channel).memberList(list)).getMembersList();
  }

  /// A busy machine may have an election at any time, and etcd then refuses for some seconds.
  private static <T> T insist(Supplier<T> call) {
    List<T> answers = new ArrayList<>();
    Eventually.within(PATIENCE, () -> "an answer", () -> answers.add(call.get()));
    return answers.getFirst();
  }

  /// Insists on a call that cannot succeed twice.
  ///
  /// @param done what a repetition is told when an earlier try took effect
  /// @return the answer, nothing if it was lost
  private static <T> Optional<T> once(Supplier<T> call, EtcdError done) {
    List<T> answers = new ArrayList<>();
    AtomicInteger failures = new AtomicInteger();
    Eventually.within(
        PATIENCE,
        () -> "an answer",
        () -> {
          try {
            return answers.add(call.get());
          } catch (StatusRuntimeException refused) {
            if (!says(refused, done)) {
              failures.incrementAndGet();
              throw refused;
            }
            assertThat(failures.get()).as("tries before %s", done).isPositive();
            return true;
          }
        });
    return answers.stream().findFirst();
  }

  private static boolean says(StatusRuntimeException refused, EtcdError error) {
    return EtcdError.find(refused.getStatus()).equals(Optional.of(error));
  }

  private void hashesAreEqual() {
    List<Integer> hashes = new ArrayList<>();
    for (ManagedChannel channel : channels) {
      HashKVResponse hash =
          MaintenanceGrpc.newBlockingStub(channel)
              .hashKV(HashKVRequest.newBuilder().setRevision(2).build());
      hashes.add(hash.getHash());
    }
    assertThat(new HashSet<>(hashes)).hasSize(1);
  }

  private void tokensAreGoodEverywhere() {
    AuthGrpc.AuthBlockingStub auth = AuthGrpc.newBlockingStub(channels.getFirst());
    AuthUserAddRequest root =
        AuthUserAddRequest.newBuilder().setName("root").setPassword("x").build();
    var _ = once(() -> auth.userAdd(root), EtcdError.USER_ALREADY_EXISTS);
    AuthUserGrantRoleRequest role =
        AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build();
    var _ = insist(() -> auth.userGrantRole(role));
    var _ =
        once(() -> auth.authEnable(AuthEnableRequest.getDefaultInstance()), EtcdError.USER_EMPTY);
    for (ManagedChannel giving : channels) {
      List<String> tokens = new ArrayList<>();
      Eventually.within(
          PATIENCE,
          () -> "a token",
          () ->
              tokens.add(
                  AuthGrpc.newBlockingStub(giving)
                      .authenticate(
                          AuthenticateRequest.newBuilder().setName("root").setPassword("x").build())
                      .getToken()));
      for (ManagedChannel taking : channels) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), tokens.getFirst());
        Eventually.within(
            PATIENCE,
            () -> "a put with the token of another member",
            () -> {
              try {
                var _ =
                    KVGrpc.newBlockingStub(taking)
                        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                        .put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build());
                return true;
              } catch (StatusRuntimeException refused) {
                // The entry that gave it may not have arrived there.
                if (refused.getStatus().getCode() == Status.Code.UNAUTHENTICATED) {
                  return false;
                }
                throw refused;
              }
            });
      }
    }
  }
}
