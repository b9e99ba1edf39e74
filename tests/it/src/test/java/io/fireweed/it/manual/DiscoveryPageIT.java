package io.fireweed.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.NameServer;
import io.fireweed.fixtures.OwnJvm;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.it.Page;
import io.fireweed.it.cluster.Kind;
import io.fireweed.it.cluster.OwnNames;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The commands of `docs/server/discovery.md`.
@Tag("manual")
@Tag("release")
class DiscoveryPageIT {
  private static final Page PAGE = Page.of("docs/server/discovery.md");

  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"Another cluster (v3)", "A v2 service"})
  void membersMeetAtAService(String heading) throws Exception {
    try (Operator operator = new Operator(folder)) {
      // Only older releases can be the service of the v2 protocol.
      operator.install(Kind.GO_3_4, Kind.OURS);
      operator.configure(9, "m9=http://10.0.0.9:2380", "ETCD_ENABLE_V2=true");
      operator.type(9, "systemctl start etcd");
      operator.install(Kind.OURS, Kind.OURS);
      meet(operator, heading);
    }
  }

  @Test
  void membersMeetByDns() throws IOException {
    String hosts =
        """
        127.0.0.1 localhost m1.example.com
        127.0.0.2 m2.example.com
        127.0.0.3 m3.example.com
        """;
    List<String> java = new ArrayList<>(OwnJvm.command());
    java.addAll(List.of("-cp", OwnJvm.classPath(), Inside.class.getName(), folder.toString()));
    ProgramRun run = OwnNames.assume(folder, hosts).run(java);
    assertThat(run.exitCode()).as(run::err).isZero();
  }

  private static void meet(Operator operator, String heading) throws Exception {
    operator.follow(PAGE, heading);
    for (int n = 1; n <= 3; n++) {
      assertThat(operator.type(n, "etcdctl --endpoints $HOST:2379 member list")).hasLineCount(3);
    }
  }

  /// Runs where the test's name server is the only one. Takes a folder.
  static final class Inside {
    private Inside() {}

    public static void main(String[] words) throws Exception {
      try (Operator operator = new Operator(Path.of(words[0]))) {
        int port = operator.addresses().port("2380");
        List<NameServer.Srv> records =
            Stream.of("m1", "m2", "m3")
                .map(name -> new NameServer.Srv(0, 0, port, name + ".example.com"))
                .toList();
        String service = PAGE.listing("text").split("\\. ", 2)[0];
        try (NameServer _ = new NameServer(OwnNames.DNS_PORT, Map.of(service, records))) {
          meet(operator, "DNS SRV");
        }
      }
    }
  }
}
