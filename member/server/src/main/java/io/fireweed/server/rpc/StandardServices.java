package io.fireweed.server.rpc;

import io.grpc.ServerServiceDefinition;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.protobuf.services.HealthStatusManager;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import java.io.IOException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The services that every gRPC tool knows: `grpc.health.v1.Health`, serving under the empty name,
/// and reflection in its current and its earlier form, which etcd does not have.
public final class StandardServices implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(StandardServices.class);

  /// What may fail while it is done.
  @FunctionalInterface
  public interface Work {
    void run() throws IOException;
  }

  private final HealthStatusManager health = new HealthStatusManager();

  public StandardServices() {
    health.setStatus(HealthStatusManager.SERVICE_NAME_ALL_SERVICES, ServingStatus.SERVING);
  }

  /// {@return the services}
  @SuppressWarnings("deprecation") // Older tools ask for the earlier form.
  public List<ServerServiceDefinition> all() {
    return List.of(
        health.getHealthService().bindService(),
        ProtoReflectionServiceV1.newInstance().bindService(),
        io.grpc.protobuf.services.ProtoReflectionService.newInstance().bindService());
  }

  /// Does `work`, and tells those who ask for the member's health not to call it meanwhile.
  ///
  /// @param why for the log
  public synchronized void pausedFor(String why, Work work) throws IOException {
    tell(ServingStatus.NOT_SERVING, why);
    try {
      work.run();
    } finally {
      tell(ServingStatus.SERVING, "");
    }
  }

  private void tell(ServingStatus status, String why) {
    health.setStatus(HealthStatusManager.SERVICE_NAME_ALL_SERVICES, status);
    LOG.atInfo()
        .addKeyValue("service", HealthStatusManager.SERVICE_NAME_ALL_SERVICES)
        .addKeyValue("status", status)
        .addKeyValue("reason", why)
        .log("grpc service status changed");
  }

  /// Tells those who watch the member's health that it goes.
  @Override
  public void close() {
    health.enterTerminalState();
  }
}
