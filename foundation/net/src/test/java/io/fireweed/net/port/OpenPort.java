package io.fireweed.net.port;

import io.fireweed.fixtures.ProgramRun;
import io.fireweed.net.PortUrl;
import io.fireweed.net.http.HttpAnswer;
import io.fireweed.net.http.HttpBody;
import io.fireweed.net.http.RouteTable;
import io.fireweed.net.tls.PortTlsOptions;
import io.grpc.ServerServiceDefinition;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A port with a few keys and pages, for one test.
final class OpenPort implements AutoCloseable {
  private final TinyKeys services = new TinyKeys();

  private final ListeningPorts port;

  private OpenPort(PortOptions options) throws IOException {
    List<ServerServiceDefinition> all = services.all();
    port = ListeningPorts.bind(options, List.of());

    RouteTable monitoring =
        new RouteTable()
            .at(
                "/health",
                (head, reply) -> {
                  reply.send(HttpAnswer.of(200, HttpAnswer.PLAIN, "well " + head.commonName()));
                  return HttpBody.ignored();
                });
    RouteTable site =
        new RouteTable()
            .at("/health", monitoring)
            .at(
                "/echo",
                (head, reply) ->
                    HttpBody.whole(
                        1_000_000,
                        reply,
                        HttpAnswer.error(413, "too large"),
                        body -> reply.send(HttpAnswer.of(200, HttpAnswer.PLAIN, body))));
    port.serve(new OfferedServices(all, site, monitoring));
  }

  /// {@return a plain port on a free number}
  static OpenPort plain() throws IOException {
    return with(PortOptions.of(new PortUrl(PortUrl.Scheme.HTTP, "127.0.0.1", 0), Optional.empty()));
  }

  static OpenPort with(PortOptions options) throws IOException {
    return new OpenPort(options);
  }

  static OpenPort tls(PortTlsOptions tls) throws IOException {
    return with(
        PortOptions.of(new PortUrl(PortUrl.Scheme.HTTPS, "127.0.0.1", 0), Optional.of(tls)));
  }

  TinyKeys services() {
    return services;
  }

  ListeningPorts port() {
    return port;
  }

  /// {@return the number of the first port}
  int number() {
    return number(0);
  }

  int number(int at) {
    return ((InetSocketAddress) port.addresses().get(at)).getPort();
  }

  String address() {
    return "127.0.0.1:" + number();
  }

  /// {@return what curl prints}
  static ProgramRun curl(String... arguments) {
    List<String> command = new ArrayList<>(List.of("curl", "-s", "-S", "--max-time", "60"));
    command.addAll(List.of(arguments));
    return ProgramRun.of(command, Map.of(), Duration.ofSeconds(90));
  }

  @Override
  public void close() {

    port.close();
  }
}
