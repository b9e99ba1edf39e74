package io.fireweed.server.gateway;

import io.fireweed.net.PortUrl;
import io.fireweed.net.http.RouteTable;
import io.fireweed.net.port.ListeningPorts;
import io.fireweed.net.port.OfferedServices;
import io.fireweed.net.port.PortOptions;
import io.fireweed.server.state.AnswerRoom;
import io.grpc.ServerServiceDefinition;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;

/// A plain port on a free number, with the gateway to tiny services.
final class GatewayPort implements AutoCloseable {
  private final TinyServices services = new TinyServices();
  private final ListeningPorts port;
  private final Gateway gateway;

  GatewayPort() throws IOException {
    PortOptions options =
        PortOptions.of(new PortUrl(PortUrl.Scheme.HTTP, "127.0.0.1", 0), Optional.empty());
    List<ServerServiceDefinition> all = services.all();
    port = ListeningPorts.bind(options, List.of());
    gateway =
        Gateway.open(
            all,
            List.of(),
            options.limits().maxMessageBytes(),
            () -> true,
            new AnswerRoom(64 << 20));
    RouteTable site = new RouteTable();
    gateway.install(site);
    port.serve(new OfferedServices(all, site, new RouteTable()));
  }

  TinyServices services() {
    return services;
  }

  int number() {
    return ((InetSocketAddress) port.addresses().getFirst()).getPort();
  }

  @Override
  public void close() {
    gateway.close();
    port.close();
  }
}
