package io.fireweed.restore.drill;

import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.UnavailableException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// Three empty members on private sockets, in a directory of their own. Both go with this, or with
/// the JVM.
public final class PlayCluster implements AutoCloseable {
  private static final Duration START_LIMIT = Duration.ofMinutes(3);

  private final WorkArea area;
  private final TrialCluster cluster;
  private final List<String> endpoints;

  private PlayCluster(WorkArea area, TrialCluster cluster, TrialSockets sockets) {
    this.area = area;
    this.cluster = cluster;
    this.endpoints = sockets.members().stream().map(TrialSockets.Member::clientUrl).toList();
  }

  /// Waits until they are healthy.
  ///
  /// @param parent where its directory is made
  /// @throws UnavailableException if they do not become so
  public static PlayCluster start(DrillPlan.EtcdChoice choice, Path parent) throws IOException {
    WorkArea area = WorkArea.open(parent, DrillPlan.Remains.REMOVED);
    try {
      EtcdProgram program =
          switch (EtcdProgram.search(choice, area.directory())) {
            case EtcdProgram.Search.Found(EtcdProgram found) -> found;
            case EtcdProgram.Search.Unusable(String reason) ->
                throw new NotFoundException("there is no etcd to start: " + reason);
          };
      TrialSockets sockets = area.newSockets();
      Path members = Files.createDirectory(area.directory().resolve("members"));
      TrialCluster cluster = TrialCluster.launch(program, sockets, members, area);
      if (cluster.awaitHealthy(START_LIMIT).isPresent()) {
        throw new UnavailableException(
            "the three members did not become healthy:\n  "
                + String.join("\n  ", cluster.lastWords()),
            "see whether this machine has 1 GB of memory free");
      }
      return new PlayCluster(area, cluster, sockets);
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
