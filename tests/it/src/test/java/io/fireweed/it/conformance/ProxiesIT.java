package io.fireweed.it.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.fireweed.api.rpc.ClusterGrpc;
import io.fireweed.api.rpc.KVGrpc;
import io.fireweed.api.rpc.MaintenanceGrpc;
import io.fireweed.api.rpc.Member;
import io.fireweed.api.rpc.MemberListRequest;
import io.fireweed.api.rpc.SnapshotRequest;
import io.fireweed.api.rpc.WatchCreateRequest;
import io.fireweed.api.rpc.WatchGrpc;
import io.fireweed.api.rpc.WatchRequest;
import io.fireweed.api.rpc.WatchResponse;
import io.fireweed.api.rpc.auth.Permission;
import io.fireweed.api.rpc.election.CampaignRequest;
import io.fireweed.api.rpc.election.ElectionGrpc;
import io.fireweed.api.rpc.election.ResignRequest;
import io.fireweed.api.rpc.lock.LockGrpc;
import io.fireweed.api.rpc.lock.LockRequest;
import io.fireweed.api.rpc.lock.UnlockRequest;
import io.fireweed.api.rpc.mvcc.Event;
import io.fireweed.fixtures.Authority;
import io.fireweed.fixtures.ClusterPlan;
import io.fireweed.fixtures.EtcdCluster;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.FreePorts;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.fixtures.RealEtcd;
import io.fireweed.it.served.Ask;
import io.fireweed.it.served.Client;
import io.fireweed.it.served.Server;
import io.fireweed.it.served.Subject;
import io.fireweed.it.served.WatchStream;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The gateway and the gRPC proxy, beside Go's.
@Tag("server")
@Tag("release")
class ProxiesIT {
  private static final String PROXY = "grpc-proxy";
  private static final String SHARED = "\netcd_grpc_proxy_watchers_coalescing_total ";

  @TempDir Path folder;

  private Server member() throws IOException {
    return Subject.EMBEDDED.start(Files.createTempDirectory(folder, "member"));
  }

  @Test
  void answersAsGosProxyInANamespace() throws IOException {
    List<Object> expected = script(Subject.ETCD_3_5);
    assertThat(script(Subject.OURS)).containsExactlyElementsOf(expected);
  }

  private List<Object> script(Subject subject) throws IOException {
    List<Object> seen = new ArrayList<>();
    try (Server member = member();
        Client direct = member.connect();
        ProxyProcess proxy =
            new ProxyProcess(
                subject, folder, PROXY, "--endpoints=" + member.address(), "--namespace=n/");
        Client client = proxy.connect(member);
        WatchStream watch = client.watch()) {
      client.grant(7, 3600);
      direct.put(Ask.put("outside", "x").setLease(7));
      seen.add(
          watch
              .created(Ask.watch("a").setRangeEnd(Ask.OPEN).setPrevKv(true).setStartRevision(1))
              .getWatchId());
      client.put("a", "1");
      seen.add(client.put(Ask.put("a", "2").setLease(7).setPrevKv(true)).getPrevKv());
      seen.add(
          client
              .txn(
                  Ask.txn()
                      .addCompare(Ask.valueIs("a", "2"))
                      .addSuccess(Ask.op(Ask.txn().addSuccess(Ask.op(Ask.put("b", "3")))))
                      .addSuccess(Ask.op(Ask.range("b"))))
              .getResponses(1)
              .getResponseRange()
              .getKvsList());
      seen.add(client.range(Ask.range("\0").setRangeEnd(Ask.OPEN)).getKvsList());
      seen.add(client.timeToLive(7).getKeysList());
      seen.add(client.refusal(KVGrpc.getPutMethod(), Ask.put("", "x").build()).text());
      seen.add(client.refusal(KVGrpc.getPutMethod(), Ask.put("big", "x".repeat(3 << 20)).build()));
      seen.add(
          client.delete(Ask.delete("\0").setRangeEnd(Ask.OPEN).setPrevKv(true)).getPrevKvsList());
      seen.add(watch.events(5));
      seen.add(direct.range(Ask.range("\0").setRangeEnd(Ask.OPEN)).getKvsList());
      seen.add(members(client).toString().replace(proxy.address(), "proxy"));
      proxy.awaitText("/health", "{\"health\":\"true\",\"reason\":\"\"}");
      proxy.awaitText("/proxy/health", "\"true\"");
      proxy.awaitText("/metrics", "etcd_server_has_leader 1");
      seen.add(proxy.get("/version"));
      if (subject == Subject.OURS) {
        keepsTheOtherServicesInside(client, direct);
      }
      seen.add(proxy.stop());
    }
    return seen;
  }

  private static List<Member> members(Client client) {
    return client
        .call(ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance())
        .getMembersList();
  }

  private static void keepsTheOtherServicesInside(Client client, Client direct) {
    // Go's proxy may cancel a renewal whose client has no more to send.
    assertThat(client.keepAlive(7).getTTL()).isEqualTo(3600);
    ByteString key =
        client
            .call(
                LockGrpc.getLockMethod(),
                LockRequest.newBuilder().setName(Ask.bytes("l")).setLease(7).build())
            .getKey();
    var leader =
        client
            .call(
                ElectionGrpc.getCampaignMethod(),
                CampaignRequest.newBuilder().setName(Ask.bytes("e")).setLease(7).build())
            .getLeader();
    assertThat(direct.range(Ask.prefix("n/")).getKvsList())
        .extracting(row -> row.getKey().toStringUtf8())
        .containsExactly("n/e/7", "n/l/7");
    client.call(LockGrpc.getUnlockMethod(), UnlockRequest.newBuilder().setKey(key).build());
    client.call(
        ElectionGrpc.getResignMethod(), ResignRequest.newBuilder().setLeader(leader).build());
    assertThat(direct.range(Ask.prefix("n/")).getKvsList()).isEmpty();
    Accounts.addRole("r").by(client);
    Accounts.allow("r", Permission.Type.READ, "k").by(client);
    Accounts.allow("r", Permission.Type.READ, "z").by(direct);
    assertThat(Accounts.getRole("r").by(direct).getPerm(0).getKey()).isEqualTo(Ask.bytes("n/k"));
    assertThat(Accounts.getRole("r").by(client).getPermList())
        .extracting(Permission::getKey)
        .containsExactly(Ask.bytes("k"));
    assertThat(
            client
                .refusal(MaintenanceGrpc.getSnapshotMethod(), SnapshotRequest.getDefaultInstance())
                .text())
        .contains("--namespace");
  }

  @Test
  void sharedWatchesOutliveTheirMemberAndKeepUsersApart() throws IOException {
    try (Server member = member();
        ProxyProcess proxy =
            new ProxyProcess(Subject.OURS, folder, PROXY, "--endpoints=" + member.address());
        Client client = proxy.connect(member);
        WatchStream one = client.watch();
        WatchStream two = client.watch();
        WatchStream deletes = client.watch()) {
      one.created(Ask.watch("k"));
      long first = client.put("k", "1");
      two.created(Ask.watch("k").setStartRevision(first).setWatchId(9));
      deletes.created(Ask.watch("k").addFilters(WatchCreateRequest.FilterType.NOPUT));
      proxy.awaitText("/proxy/metrics", SHARED + 1);
      member.stop();
      member.restart();
      try (Client direct = member.connect()) {
        direct.put("k", "2");
        direct.delete(Ask.delete("k"));
      }
      for (WatchStream stream : List.of(one, two)) {
        assertThat(revisions(stream.events(3))).containsExactly(first, first + 1, first + 2);
      }
      assertThat(revisions(deletes.events(1))).containsExactly(first + 2);
      assertThat(two.created(Ask.watch("k").setWatchId(9)).getCancelReason()).contains("duplicate");
      long last = client.put("other", "x");
      try (WatchStream quiet = client.watch()) {
        quiet.created(Ask.watch("p"));
        quiet.created(Ask.watch("q"));
        quiet.askProgress();
        assertThat(quiet.next().getHeader().getRevision()).isEqualTo(last);
      }
      client.compact(last);
      one.created(Ask.watch("k").setStartRevision(first));
      assertThat(one.next().getCompactRevision()).isEqualTo(last);
      two.cancel(9);
      assertThat(two.next().getCanceled()).isTrue();
      keepsUsersApart(client);
    }
  }

  private static void keepsUsersApart(Client client) {
    Accounts.guard(client);
    Client root = client.as("root", "root");
    try (WatchStream ofRoot = root.watch();
        WatchStream ofUser = client.as("u", "u").watch();
        WatchStream ofNobody = client.watch()) {
      ofRoot.created(Ask.watch("k"));
      assertThat(ofUser.created(Ask.watch("k")).getCancelReason()).contains("permission denied");
      assertThat(ofNobody.created(Ask.watch("k")).getCanceled()).isTrue();
      ofUser.created(Ask.watch("a"));
      long secret = root.put("k", "x");
      long open = root.put("a", "x");
      assertThat(revisions(ofRoot.events(1))).containsExactly(secret);
      assertThat(revisions(ofUser.events(1))).containsExactly(open);
    }
  }

  @Test
  void watchesSeeEveryRevisionOnceWhileEachMemberIsKilled() throws IOException {
    ClusterPlan plan = ClusterPlan.of(3);
    try (EtcdCluster cluster = EtcdCluster.start(Subject.ETCD_3_5.programs(), plan, folder);
        ProxyProcess proxy =
            new ProxyProcess(Subject.OURS, folder, PROXY, "--endpoints=" + plan.endpoints());
        Client client = proxy.connect(Subject.ETCD_3_5.attach(cluster.members().getFirst()))) {
      Map<WatchStream, Long> seen = new HashMap<>();
      for (RealEtcd member : cluster.members()) {
        long last = 0;
        for (int i = 0; i < 10; i++) {
          WatchStream stream = client.watch();
          seen.put(stream, stream.created(Ask.watch("k")).getHeader().getRevision());
          if (i == 5) {
            member.kill();
          }
          last = putOnceMore(client);
          seen.keySet().forEach(WatchStream::askProgress);
        }
        long through = last;
        seen.replaceAll((stream, from) -> readWithoutGaps(stream, from, through));
        member.restart();
      }
      long through = putOnceMore(client);
      seen.replaceAll((stream, from) -> readWithoutGaps(stream, from, through));
      proxy.awaitText("/proxy/metrics", SHARED + 29);
    }
  }

  private static long putOnceMore(Client client) {
    for (int attempt = 1; ; attempt++) {
      try {
        return client.put("k", "v");
      } catch (StatusRuntimeException election) {
        if (attempt == 20) {
          throw election;
        }
      }
    }
  }

  private static long readWithoutGaps(WatchStream stream, long from, long through) {
    long at = from;
    while (at < through) {
      WatchResponse response = stream.next();
      if (response.getEventsCount() == 0) {
        assertThat(response.getHeader().getRevision()).isEqualTo(at);
      }
      for (long revision : revisions(response.getEventsList())) {
        assertThat(revision).isEqualTo(++at);
      }
    }
    return at;
  }

  private static List<Long> revisions(List<Event> events) {
    return events.stream().map(event -> event.getKv().getModRevision()).toList();
  }

  @Test
  void slowReaderLeavesTheSharedWatchAndMissesNothing() throws IOException {
    try (Server member = member();
        ProxyProcess proxy =
            new ProxyProcess(Subject.OURS, folder, PROXY, "--endpoints=" + member.address());
        Client client = proxy.connect(member);
        Client other = proxy.connect(member);
        WatchStream quick = client.watch()) {
      quick.created(Ask.watch("k"));
      var slow =
          other.stream(
              WatchGrpc.getWatchMethod(),
              WatchRequest.newBuilder().setCreateRequest(Ask.watch("k").setFragment(true)).build());
      assertThat(slow.next().getCreated()).isTrue();
      proxy.awaitText("/proxy/metrics", SHARED + 1);
      List<Long> written = new ArrayList<>();
      for (int i = 0; i < 40; i++) {
        written.add(client.put("k", "x".repeat(200_000)));
      }
      assertThat(revisions(quick.events(40))).isEqualTo(written);
      proxy.awaitText("/proxy/metrics", SHARED + 0);
      List<Event> late = new ArrayList<>();
      while (late.size() < 40) {
        WatchResponse piece = slow.next();
        assertThat(piece.getSerializedSize()).isLessThan(2 << 20);
        late.addAll(piece.getEventsList());
      }
      assertThat(revisions(late)).isEqualTo(written);
      proxy.awaitText("/proxy/metrics", SHARED + 1);
      Path saved = folder.resolve("saved.db");
      Subject.ETCD_3_5
          .programs()
          .etcdctl(List.of("--endpoints=" + proxy.address(), "snapshot", "save", saved.toString()))
          .requireSuccess();
      assertThat(Files.size(saved)).isGreaterThan(8_000_000);
    }
  }

  @Test
  void registersBesideGosProxy() throws IOException {
    try (Server member = member()) {
      String[] flags = {
        "--endpoints=" + member.address(),
        "--resolver-prefix=p",
        "--resolver-ttl=600",
        "--namespace=n/",
        "--endpoints-auto-sync-interval=1s",
        "--experimental-serializable-ordering"
      };
      try (ProxyProcess gos = new ProxyProcess(Subject.ETCD_3_5, folder, PROXY, flags);
          ProxyProcess ours = new ProxyProcess(Subject.OURS, folder, PROXY, flags);
          Client one = gos.connect(member);
          Client two = ours.connect(member)) {
        Eventually.within(
            ProxyProcess.PATIENCE,
            () -> "two proxies in both lists",
            () -> members(one).size() == 2 && members(two).size() == 2);
        assertThat(members(two)).containsExactlyInAnyOrderElementsOf(members(one));
        assertThat(two.range(Ask.prefix("p/").setSerializable(true)).getCount()).isEqualTo(2);
        assertThat(ours.stop()).isEqualTo(143);
        assertThat(one.range(Ask.prefix("p/")).getCount()).isEqualTo(1);
      }
    }
  }

  @Test
  void gatewayPassesOverAnEndpointThatIsDown() throws IOException {
    try (Server member = member()) {
      for (Subject subject : Subject.oneEtcdAndOurs()) {
        try (ProxyProcess gateway =
                new ProxyProcess(
                    subject,
                    folder,
                    "gateway",
                    "--endpoints=127.0.0.1:" + FreePorts.one() + "," + member.url());
            Client client = gateway.connect(member)) {
          assertThat(client.put("k", "v")).isEqualTo(client.revision());
          assertThat(gateway.get("/version")).contains("etcdserver");
          assertThat(gateway.stop()).isEqualTo(143);
        }
      }
    }
  }

  @Test
  void servesOpenShiftsMetricsAndLendsNobodyItsName() throws IOException {
    Authority authority = Authority.create(folder, "ca");
    Authority.Identity named = authority.issue("peer");
    String ca = authority.certificateFile().toString();
    String cert = named.certificateFile().toString();
    String key = named.keyFile().toString();
    List<String> urls =
        FreePorts.several(3).stream().map(port -> "https://127.0.0.1:" + port).toList();
    ClusterPlan plan = ClusterPlan.of(1);
    ClusterPlan.Member own = plan.members().getFirst();
    try (EtcdCluster _ =
        EtcdCluster.start(
            Subject.ETCD_3_5.programs(),
            plan,
            folder,
            "--listen-client-urls=" + own.clientUrl() + "," + urls.get(0),
            "--listen-metrics-urls=" + own.metricsUrl() + "," + urls.get(1),
            "--cert-file=" + cert,
            "--key-file=" + key,
            "--trusted-ca-file=" + ca)) {
      for (Authority.Identity shown : List.of(named, authority.issueUnnamed())) {
        boolean hasName = shown.equals(named);
        try (ProxyProcess proxy =
            new ProxyProcess(
                Subject.OURS,
                folder,
                PROXY,
                "--endpoints",
                urls.get(hasName ? 1 : 0),
                "--metrics-addr",
                urls.get(2),
                "--advertise-client-url",
                "",
                "--key",
                shown.keyFile().toString(),
                "--key-file",
                key,
                "--cert",
                shown.certificateFile().toString(),
                "--cert-file",
                cert,
                "--cacert",
                ca,
                "--trusted-ca-file",
                ca,
                "--listen-cipher-suites",
                "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256,TLS_AES_128_GCM_SHA256",
                "--tls-min-version",
                "TLS1.2")) {
          String metrics = urls.get(2) + "/metrics";
          assertThat(
                  ProxyProcess.curl("--cacert", ca, "--cert", cert, "--key", key, metrics)
                      .requireSuccess()
                      .out())
              .contains("etcd_server_has_leader");
          assertThat(ProxyProcess.curl("--cacert", ca, metrics).exitCode()).isNotZero();
          ProgramRun put =
              Subject.ETCD_3_5
                  .programs()
                  .etcdctl(
                      List.of(
                          "--endpoints=https://" + proxy.address(),
                          "--cacert=" + ca,
                          "--cert=" + cert,
                          "--key=" + key,
                          "--command-timeout=50s",
                          "put",
                          "k",
                          "v"));
          assertThat(put.out() + put.err()).contains(hasName ? "Common Name (peer)" : "OK");
        }
      }
    }
  }

  @Test
  void knowsGosFlagsAndRefusesInItsWords() {
    for (String command : List.of("gateway", PROXY)) {
      assertThat(run(Subject.OURS, command, "--help").requireSuccess().out())
          .contains(
              Pattern.compile("--[a-z-]+ ")
                  .matcher(run(Subject.ETCD_3_5, command, "--help").out())
                  .results()
                  .map(found -> found.group())
                  .toList());
    }
    for (String flag :
        List.of("--x", "--resolver-ttl=3", "--resolver-prefix=p", "--tls-min-version=1")) {
      ProgramRun gos = run(Subject.ETCD_3_5, PROXY, flag);
      ProgramRun ours = run(Subject.OURS, PROXY, flag);
      assertThat(ours.exitCode()).isEqualTo(gos.exitCode());
      assertThat(ours.err()).contains(gos.err().lines().findFirst().orElseThrow());
    }
  }

  private static ProgramRun run(Subject subject, String command, String flag) {
    return ProgramRun.of(
        List.of(
            subject.programs().etcd().toString(),
            command,
            "start",
            "--listen-addr=127.0.0.1:" + FreePorts.one(),
            "--endpoints=127.0.0.1:" + FreePorts.one(),
            flag),
        Map.of(),
        ProxyProcess.PATIENCE);
  }
}
