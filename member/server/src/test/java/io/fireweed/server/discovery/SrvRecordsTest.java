package io.fireweed.server.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.fixtures.NameServer;
import io.fireweed.fixtures.NameServer.Srv;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.format.peers.HostNames;
import io.fireweed.format.peers.InitialCluster;
import io.fireweed.format.peers.PeerUrl;
import io.fireweed.server.config.Bootstrap;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("server")
class SrvRecordsTest {
  @Test
  void endpointsComeByPriorityEncryptedOnesFirst() throws IOException {
    try (NameServer server =
        new NameServer(
            0,
            Map.of(
                "_etcd-client._tcp.a.test",
                List.of(new Srv(20, 0, 2379, "c.a.test"), new Srv(10, 0, 2380, "d.a.test")),
                "_etcd-client-ssl._tcp.a.test",
                List.of(new Srv(0, 0, 443, "e.a.test"))))) {
      assertThat(new SrvRecords(server.url()).endpoints("a.test", "", SrvRecords.Wanted.ALL))
          .containsExactly("https://e.a.test:443", "http://d.a.test:2380", "http://c.a.test:2379");
      assertThat(new SrvRecords(server.url()).endpoints("a.test", "", SrvRecords.Wanted.ENCRYPTED))
          .containsExactly("https://e.a.test:443");
    }
  }

  @Test
  void aNameIsPartOfTheService() throws IOException {
    try (NameServer server =
        new NameServer(
            0, Map.of("_etcd-client-foo._tcp.a.test", List.of(new Srv(0, 0, 2379, "c.a.test"))))) {
      assertThat(new SrvRecords(server.url()).endpoints("a.test", "foo", SrvRecords.Wanted.ALL))
          .containsExactly("http://c.a.test:2379");
    }
  }

  @Test
  void aDomainWithoutRecordsIsToldWithBothServices() throws IOException {
    try (NameServer server = new NameServer(0, Map.of())) {
      assertThatThrownBy(
              () -> new SrvRecords(server.url()).endpoints("a.test", "", SrvRecords.Wanted.ALL))
          .isInstanceOf(UnavailableException.class)
          .hasMessage(
              "dns lookup errors: lookup _etcd-client-ssl._tcp.a.test: no such host and lookup"
                  + " _etcd-client._tcp.a.test: no such host");
    }
  }

  @Test
  void aMemberFindsItselfByAddressAndNobodyMeltsOrIsLeftOut() throws IOException {
    assertThat(cluster("http://127.0.0.2:1"))
        .hasToString("0=http://b.test:1,1=https://a.test:1,2=http://late.test:1");
  }

  @Test
  void aMemberThatFitsNoRecordIsRefused() {
    assertThatThrownBy(() -> cluster("http://b.test:2"))
        .hasMessageEndingWith("cannot find local etcd member \"0\" in SRV records");
    assertThatThrownBy(() -> cluster("http://a.test:1"))
        .hasMessageContaining("has scheme mismatch with expected peer");
  }

  private static InitialCluster cluster(String own) throws IOException {
    try (NameServer server =
        new NameServer(
            0,
            Map.of(
                "_etcd-server-ssl._tcp.test",
                List.of(new Srv(0, 0, 1, "a.test")),
                "_etcd-server._tcp.test",
                List.of(new Srv(0, 0, 1, "b.test"), new Srv(1, 0, 1, "late.test"))))) {
      HostNames names =
          host ->
              Optional.of(host.replace("b.test", "127.0.0.2"))
                  .filter(found -> !found.equals("late.test"));
      return SrvCluster.of(
          new SrvRecords(server.url()),
          new Bootstrap.DnsSrv("test", ""),
          "0",
          List.of(PeerUrl.parse(own)),
          names);
    }
  }
}
