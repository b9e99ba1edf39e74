package io.fireweed.host;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;

/// Where this process runs.
public enum RunsIn {
  MACHINE,
  /// A container of Docker or Podman.
  CONTAINER,
  /// A container of Kubernetes.
  POD;

  public static RunsIn of(Map<String, String> environment) {
    if (environment.containsKey("KUBERNETES_SERVICE_HOST")) {
      return POD;
    }
    return Stream.of("/.dockerenv", "/run/.containerenv").map(Path::of).anyMatch(Files::exists)
        ? CONTAINER
        : MACHINE;
  }
}
