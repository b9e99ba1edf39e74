package io.fireweed.cli.fireweed;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.object.Keys;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;

/// A test with one repository and agents, which end with it.
abstract class TickScene extends BackupScene {
  private final List<TickingMachine> agents = new ArrayList<>();

  @AfterEach
  void killAgents() throws IOException {
    for (TickingMachine agent : agents) {
      agent.close();
    }
  }

  void encryptIf(boolean isEncrypted) throws IOException {
    if (isEncrypted) {
      repo.encrypted(Keys.newPair());
    }
  }

  /// {@return one that has taken its first step}
  TickingMachine agent(RecordedCluster etcd, String machine) throws IOException {
    return agent(repo, etcd, machine, Duration.ZERO);
  }

  TickingMachine agent(BackedUp to, RecordedCluster etcd, String machine, Duration clockError)
      throws IOException {
    agents.add(new TickingMachine(to, etcd, machine, clockError));
    return agents.getLast().step();
  }

  /// {@return the one tick of a machine that ends at a revision}
  Path tick(String machine, long revision) throws IOException {
    List<Path> found = repo.files("/%s/.*/tick-\\d+-0*%d-".formatted(machine, revision));
    assertThat(found).hasSize(1);
    return found.getFirst();
  }

  FireweedRun monitor() {
    return repo.run("points", "", "--max-age=2h");
  }

  /// Holds a restore of the newest point, monitoring and `verify` to be content.
  void requireSound(RecordedCluster etcd) {
    requireLatest(etcd, "");
    monitor().requireExit(0);
    repo.verify().requireExit(0);
  }
}
