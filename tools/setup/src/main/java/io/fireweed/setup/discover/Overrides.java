package io.fireweed.setup.discover;

import io.fireweed.client.Endpoint;
import io.fireweed.client.UserLogin;
import io.fireweed.net.tls.TlsFiles;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// What the operator has said, and discovery therefore does not look for. Paths are absolute.
public record Overrides(
    Optional<Path> dataDir,
    List<Endpoint> endpoints,
    TlsFiles tls,
    Optional<Login> login,
    Optional<Commands> commands) {
  public Overrides {
    endpoints = List.copyOf(endpoints);
  }

  /// A user, and the file from which the password was read.
  public record Login(UserLogin user, Path passwordFile) {}

  /// The shell commands that start and stop etcd.
  public record Commands(String start, String stop) {}
}
