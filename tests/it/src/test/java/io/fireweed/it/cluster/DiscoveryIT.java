package io.fireweed.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.Authority;
import io.fireweed.fixtures.ClusterPlan;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.FreePorts;
import io.fireweed.fixtures.RealEtcd;
import io.fireweed.fixtures.ReleaseCases;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.peers.InitialCluster;
import io.fireweed.format.peers.NewCluster;
import io.fireweed.server.boot.RunningMember;
import io.fireweed.server.config.MemberConfig;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Members that meet at a service, which is one of Go's. Ours run in this process.
@Tag("cluster")
@Tag("release")
class DiscoveryIT {
  private static final String REGISTRY = "/_etcd/registry/";

  @TempDir Path work;
  private final ClusterPlan plan = ClusterPlan.of(3);
  private final List<AutoCloseable> opened = new CopyOnWriteArrayList<>();
  private final ExecutorService starts = Executors.newCachedThreadPool();

  @AfterEach
  void endAll() throws Exception {
    starts.shutdownNow();
    starts.close();
    for (AutoCloseable one : opened.reversed()) {
      one.close();
    }
  }

  static List<Kind> partners() {
    return List.of(Kind.GO_3_5, Kind.GO_3_4);
  }

  @ParameterizedTest
  @MethodSource("partners")
  @ReleaseCases(1)
  void oursAndGosMeetOverV2(Kind partner) throws Exception {
    RealEtcd service = service(ClusterPlan.of(1), "--enable-v2");
    String url = service.clientUrl() + "/v2/keys" + REGISTRY + "t";
    String flag = "--discovery=" + url;
    refused(0, "size key not found", flag);
    refused(0, "bad discovery endpoint", "--discovery=" + service.clientUrl() + "/t");
    refused(0, "invalid URL", "--discovery=t");
    refused(0, "should not be set when joining", flag, "--initial-cluster-state=existing");
    // Nobody listens at the URL; Go's server answers what is meant for a proxy as its own.
    refused(
        0,
        "size key not found",
        "--discovery=" + place(2).metricsUrl() + "/v2/keys/t",
        "--discovery-proxy=" + service.clientAddress());
    http("PUT", url + "/_config/size?value=2");

    FutureTask<?> opening =
        new FutureTask<>(() -> {
          open(0, flag);
          return true;
        });
    Thread first = Thread.ofPlatform().start(opening);
    try {
      Eventually.within(
          Member.PATIENCE, () -> "a registration", () -> http("GET", url).contains("m1="));
    } finally {
      first.interrupt();
      first.join();
    }
    assertThat(opening.state()).isEqualTo(Future.State.FAILED);
    RealEtcd go =
        RealEtcd.launch(
            partner.programs(),
            plan,
            place(1),
            work.resolve("go"),
            List.of("--initial-cluster=", flag));
    opened.add(go);
    Eventually.within(Member.PATIENCE, go::logText, () -> http("GET", url).contains("m2="));
    RunningMember ours = ready(start(0, flag));
    Eventually.within(
        Member.PATIENCE,
        go::logText,
        () -> go.etcdctl("member", "list").out().contains(place(0).clientUrl()));
    refused(2, "cluster is full", flag);

    end(ours);
    Path data = work.resolve("m1/member");
    Path away = Files.move(data, work.resolve("away"));
    Eventually.within(
        Member.PATIENCE,
        go::logText,
        () -> refusal(0, flag).contains("has already been bootstrapped"));
    go.kill();
    refused(0, "found duplicate id", flag);

    service.kill();
    Files.move(away, data);
    assertThat(open(0, flag).id()).isEqualTo(ours.id());
  }

  @Test
  void membersMeetOverV3WithTlsAndAPassword() throws Exception {
    Authority authority = Authority.create(work, "ca");
    Authority.Identity identity = authority.issue("nobody");
    ClusterPlan own = ClusterPlan.of(1);
    String secure = "127.0.0.1:" + FreePorts.one();
    RealEtcd service =
        service(
            own,
            "--listen-client-urls=" + own.endpoints() + ",https://" + secure,
            "--cert-file=" + identity.certificateFile(),
            "--key-file=" + identity.keyFile(),
            "--trusted-ca-file=" + authority.certificateFile(),
            "--bcrypt-cost=4");
    put(service, "t/_config/size", "2");
    put(service, "t/members/0", "nobody");
    put(service, "bad/_config/size", "0");
    put(service, "twins/_config/size", "2");
    put(service, "twins/members/1", "m3=" + place(1).peerUrl());
    service.etcdctl("--command-timeout=50s", "user", "add", "root:pw").requireSuccess();
    service.etcdctl("--command-timeout=50s", "auth", "enable").requireSuccess();
    Function<String, String[]> with =
        flag ->
            new String[] {
              "--discovery-endpoints=127.0.0.1:" + FreePorts.one() + "," + secure,
              "--discovery-token=t",
              "--discovery-cert=" + identity.certificateFile(),
              "--discovery-key=" + identity.keyFile(),
              "--discovery-cacert=" + authority.certificateFile(),
              "--discovery-user=root:pw",
              flag
            };
    refused(2, "authentication failed", with.apply("--discovery-user=root:wrong"));
    refused(2, "must both be present", with.apply("--discovery-key="));
    refused(2, "size key not found", with.apply("--discovery-token=none"));
    refused(2, "size key is bad", with.apply("--discovery-token=bad"));
    refused(2, "found duplicate name", with.apply("--discovery-token=twins"));

    String[] flags = with.apply("--discovery-request-timeout=1m");
    Future<RunningMember> first = start(0, flags);
    RunningMember second = ready(start(1, with.apply("--discovery-insecure-skip-tls-verify")));
    InitialCluster both =
        InitialCluster.parse("a=" + place(0).peerUrl() + ",b=" + place(1).peerUrl());
    assertThat(List.of(ready(first).clusterId(), second.clusterId()))
        .containsOnly(NewCluster.of(both, "t").id().value());
    refused(2, "cluster is full", flags);
    end(second);
    end(first.get());
    Files.move(work.resolve("m1"), work.resolve("away"));
    refused(0, "found duplicate id", flags);
  }

  private RealEtcd service(ClusterPlan at, String... flags) {
    RealEtcd service = RealEtcd.start(Kind.GO_3_4.programs(), at, work.resolve("service"), flags);
    opened.add(service);
    return service;
  }

  private static void put(RealEtcd service, String key, String value) {
    service.etcdctl("--command-timeout=50s", "put", REGISTRY + key, value).requireSuccess();
  }

  private static String http(String method, String url) throws Exception {
    try (HttpClient client = HttpClient.newHttpClient()) {
      return client
          .send(
              HttpRequest.newBuilder(URI.create(url))
                  .method(method, HttpRequest.BodyPublishers.noBody())
                  .timeout(Member.PATIENCE)
                  .build(),
              HttpResponse.BodyHandlers.ofString())
          .body();
    }
  }

  private ClusterPlan.Member place(int index) {
    return plan.members().get(index);
  }

  private RunningMember open(int index, String... more) throws Exception {
    ClusterPlan.Member at = place(index);
    Stream<String> flags =
        Stream.of(
            "--name=" + at.name(),
            "--data-dir=" + work.resolve(at.name()),
            "--listen-client-urls=" + at.clientUrl(),
            "--advertise-client-urls=" + at.clientUrl(),
            "--listen-peer-urls=" + at.peerUrl(),
            "--initial-advertise-peer-urls=" + at.peerUrl());
    RunningMember member =
        RunningMember.open(
            new LocalDisk(),
            MemberConfig.of(Stream.concat(flags, Stream.of(more)).toArray(String[]::new)));
    opened.add(member);
    return member;
  }

  private Future<RunningMember> start(int index, String... flags) {
    return starts.submit(() -> open(index, flags));
  }

  private static RunningMember ready(Future<RunningMember> start) throws Exception {
    RunningMember member = start.get(2, TimeUnit.MINUTES);
    assertThat(member.ready().get(2, TimeUnit.MINUTES)).isTrue();
    return member;
  }

  private void end(RunningMember member) throws IOException {
    opened.remove(member);
    member.close();
  }

  private void refused(int index, String words, String... flags) throws Exception {
    assertThat(refusal(index, flags)).contains(words);
  }

  private String refusal(int index, String... flags) throws Exception {
    try {
      throw new AssertionError("started: " + start(index, flags).get(2, TimeUnit.MINUTES).id());
    } catch (ExecutionException e) {
      return e.toString();
    }
  }
}
