package io.fireweed.restore.drill;

import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.UnavailableException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;

/// Three empty members on 127.0.0.1, in a directory of their own. Both go with this, or with the
/// JVM.
public final class PlayCluster implements AutoCloseable {
  private static final int PORT_TRIES = 3;
  private static final Duration START_LIMIT = Duration.ofMinutes(3);

  private final WorkArea area;
  private final TrialCluster cluster;
  private final List<String> endpoints;

  private PlayCluster(WorkArea area, TrialCluster cluster, TrialPorts ports) {
    this.area = area;
    this.cluster = cluster;
    this.endpoints = ports.members().stream().map(TrialPorts.Member::clientUrl).toList();
  }

  /// Waits until they are healthy.
  ///
  /// @param parent where its directory is made
  /// @throws UnavailableException if they do not become so
  public static PlayCluster start(DrillPlan.EtcdChoice choice, Path parent) throws IOException {
    // Its name is part of commands that people read.
    Path directory =
        parent
            .toAbsolutePath()
            .resolve("fireweed-" + HexFormat.of().toHexDigits(new SecureRandom().nextInt()));
    WorkArea area =
        WorkArea.in(
            Files.createDirectory(
                directory,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"))),
            DrillPlan.Remains.REMOVED);
    try {
      EtcdProgram program =
          switch (EtcdProgram.search(choice, area.directory())) {
            case EtcdProgram.Search.Found(EtcdProgram found) -> found;
            case EtcdProgram.Search.Unusable(String reason) ->
                throw new NotFoundException("there is no etcd to start: " + reason);
          };
      for (int tries = 1; ; tries++) {
        TrialPorts ports = TrialPorts.free();
        TrialCluster cluster =
            TrialCluster.launch(
                program,
                ports,
                Files.createDirectory(area.directory().resolve("members-" + tries)),
                area);
        TrialCluster.Start start = cluster.awaitHealthy(START_LIMIT);
        if (start instanceof TrialCluster.Start.Healthy) {
          return new PlayCluster(area, cluster, ports);
        }
        if (start instanceof TrialCluster.Start.Failed || tries == PORT_TRIES) {
          throw new UnavailableException(
              "the three members did not become healthy:\n  "
                  + String.join("\n  ", cluster.lastWords()),
              "see whether this machine has 1 GB of memory free");
        }
        cluster.kill();
      }
    } catch (IOException | RuntimeException failure) {
      area.close();
      throw failure;
    }
  }

  /// {@return where the caller may keep files that are to go with it}
  public Path directory() {
    return area.directory();
  }

  public List<String> endpoints() {
    return endpoints;
  }

  @Override
  public void close() throws IOException {
    cluster.kill();
    area.close();
  }
}
