package io.fireweed.net.port;

import io.fireweed.net.http.HttpRoutes;
import io.grpc.ServerServiceDefinition;
import java.util.List;

/// What answers on [ListeningPorts].
///
/// @param services of gRPC, interceptors included
/// @param site of HTTP
/// @param monitoring the part of it that is on `--listen-metrics-urls`
public record OfferedServices(
    List<ServerServiceDefinition> services, HttpRoutes site, HttpRoutes monitoring) {
  public OfferedServices {
    services = List.copyOf(services);
  }
}
