package io.fireweed.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.Authority;
import io.fireweed.fixtures.ClusterPlan;
import io.fireweed.fixtures.EtcdPrograms;
import io.fireweed.fixtures.NameServer;
import io.fireweed.fixtures.OwnJvm;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.fixtures.RealEtcd;
import io.fireweed.fixtures.ReleaseCases;
import io.fireweed.net.tls.PemFiles;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Ours and Go's members find each other by SRV records, in namespaces where the test's name server
/// is the machine's and loopback is the only network.
@Tag("cluster")
@Tag("release")
class SrvDiscoveryIT {
  @TempDir Path work;

  /// 3.4.23 does not start without records for TLS.
  @ParameterizedTest
  @CsvSource({"_etcd-server, GO_FROM_3_5", "_etcd-server-ssl, GO_3_4"})
  @ReleaseCases(1)
  void membersOfAllKindsAgreeOnTheCluster(String service, @Kind.Named Kind third) throws Exception {

    OwnNames names = OwnNames.assume(work, "127.0.0.1 localhost m1.a.test m2.a.test m3.a.test\n");
    // As a public authority would: trusted by the machine, and for the domain, not for the hosts.
    Authority authority = Authority.create(work, "ca");
    Authority.Identity identity = authority.issue("member", "a.test");
    KeyStore trusted = KeyStore.getInstance("JKS");
    trusted.load(null, null);
    trusted.setCertificateEntry(
        "ca", PemFiles.certificates(authority.certificateFile()).getFirst());
    try (OutputStream out = Files.newOutputStream(work.resolve("trusted"))) {
      trusted.store(out, new char[0]);
    }
    List<String> java =
        new ArrayList<>(
            List.of(
                "env",
                "SSL_CERT_FILE=" + authority.certificateFile(),
                "JAVA_TOOL_OPTIONS=-Djavax.net.ssl.trustStore=" + work.resolve("trusted")));
    java.addAll(OwnJvm.command());
    java.addAll(
        List.of(
            "-cp", System.getProperty("java.class.path"), Inside.class.getName(), work.toString()));
    Stream.of(Kind.OURS, Kind.GO_FROM_3_5, third)
        .forEach(kind -> java.add(kind.programs().etcd().toString()));
    java.addAll(
        List.of(
            service,
            "--peer-cert-file=" + identity.certificateFile(),
            "--peer-key-file=" + identity.keyFile()));
    ProgramRun run = names.run(java);
    assertThat(run.exitCode()).as(run::err).isZero();
    assertThat(work.resolve("m1.log")).content().contains("got bootstrap from DNS", "m3.a.test");
  }

  /// Takes a folder, three programs, a service and two flags; ends well when all follow a leader.
  static final class Inside {
    private Inside() {}

    public static void main(String[] words) throws IOException {
      ClusterPlan plan =
          words[4].endsWith("-ssl") ? ClusterPlan.of(3).withTlsPeers() : ClusterPlan.of(3);
      List<NameServer.Srv> records =
          plan.members().stream()
              .map(at ->
                  new NameServer.Srv(
                      0, 0, URI.create(at.peerUrl()).getPort(), at.name() + ".a.test"))
              .toList();
      List<RealEtcd> members = new ArrayList<>();
      try (NameServer _ =
          new NameServer(OwnNames.DNS_PORT, Map.of(words[4] + "-blue._tcp.a.test", records))) {
        for (ClusterPlan.Member at : plan.members()) {
          Path etcd = Path.of(words[members.size() + 1]);
          members.add(
              RealEtcd.launch(
                  new EtcdPrograms("", etcd, etcd.resolveSibling("etcdctl"), Optional.empty()),
                  plan,
                  at,
                  Path.of(words[0], at.name()),
                  List.of(
                      "--initial-cluster=",
                      "--discovery-srv=a.test",
                      "--discovery-srv-name=blue",
                      words[5],
                      words[6])));
        }
        members.forEach(member -> member.awaitReady(Member.PATIENCE));
      } finally {
        members.forEach(RealEtcd::close);
      }
    }
  }
}
