package io.fireweed.server.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.NameServer;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("server")
class DnsRecordsTest {
  @ParameterizedTest
  @CsvSource({
    "10.244.1.7, 7.1.244.10.in-addr.arpa",
    "fd00::a7, 7.a.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.d.f.ip6.arpa"
  })
  void anAddressHasAllItsNames(String address, String reversed) throws IOException {
    List<String> names = List.of("7.etcd.test", "etcd-0.headless.test");
    List<NameServer.Srv> records =
        names.stream().map(name -> new NameServer.Srv(0, 0, 0, name)).toList();
    try (NameServer server = new NameServer(0, Map.of(reversed, records))) {
      DnsRecords dns = new DnsRecords(server.url());

      assertThat(dns.namesOf(InetAddress.ofLiteral(address))).hasSameElementsAs(names);
      assertThat(dns.namesOf(InetAddress.ofLiteral("10.244.1.8"))).isEmpty();
    }
  }
}
