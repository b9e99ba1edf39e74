package io.fireweed.it.cluster;

import io.fireweed.fixtures.Authority;
import io.fireweed.fixtures.ClusterPlan;
import io.fireweed.fixtures.EtcdPrograms;
import io.fireweed.fixtures.RealEtcd;
import io.fireweed.it.served.OurPrograms;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Hosts with names as Docker and people give them, which `java.net.URI` and the JDK's TLS refuse:
/// in the URLs of members and clients, in certificates and in the greetings of TLS.
@Tag("cluster")
@Tag("release")
class NamedHostsIT {
  private static final int HEAP_MEBIBYTES = 128;

  @TempDir Path temporary;

  @Test
  void membersAndClientsFindEachOtherByAnyName() throws IOException {
    Path hosts = temporary.resolve("hosts");
    Files.writeString(hosts, "127.0.0.1 stack_etcd_1 etcd-0.1\n");
    EtcdPrograms programs =
        OurPrograms.fromClassPath(HEAP_MEBIBYTES, "-Djdk.net.hosts.file=" + hosts);
    Authority authority = Authority.create(temporary, "names");
    Authority.Identity identity = authority.issue("member", "stack_etcd_1", "etcd-0.1");
    ClusterPlan local = ClusterPlan.of(2);
    ClusterPlan plan =
        new ClusterPlan(
            "names",
            List.of(
                named(local.members().get(0), "stack_etcd_1", NamedHostsIT::secure),
                named(local.members().get(1), "etcd-0.1", url -> url)));

    List<RealEtcd> running = new ArrayList<>();
    try {
      for (int i = 0; i < 2; i++) {
        ClusterPlan.Member place = plan.members().get(i);
        List<String> flags =
            List.of(
                "--listen-client-urls=" + place.clientUrl().replaceAll("//.*:", "//127.0.0.1:"),
                "--listen-peer-urls=" + secure(local.members().get(i).peerUrl()),
                "--cert-file=" + identity.certificateFile(),
                "--key-file=" + identity.keyFile(),
                "--peer-cert-file=" + identity.certificateFile(),
                "--peer-key-file=" + identity.keyFile(),
                "--peer-trusted-ca-file=" + authority.certificateFile());
        running.add(RealEtcd.launch(programs, plan, place, temporary.resolve(place.name()), flags));
      }
      running.forEach(member -> member.awaitReady(Member.PATIENCE));

      programs
          .etcdctl(
              List.of(
                  "--endpoints=" + plan.endpoints(),
                  "--cacert=" + authority.certificateFile(),
                  "endpoint",
                  "health"))
          .requireSuccess();
    } finally {
      running.forEach(RealEtcd::close);
    }
  }

  /// @param forClients what becomes of the URL for clients: TLS, or none
  private static ClusterPlan.Member named(
      ClusterPlan.Member member, String host, UnaryOperator<String> forClients) {
    return new ClusterPlan.Member(
        member.name(),
        forClients.apply(member.clientUrl()).replace("127.0.0.1", host),
        secure(member.peerUrl()).replace("127.0.0.1", host),
        member.metricsUrl());
  }

  private static String secure(String url) {
    return url.replace("http://", "https://");
  }
}
