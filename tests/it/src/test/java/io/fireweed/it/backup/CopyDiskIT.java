package io.fireweed.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.agent.status.AgentAlarm;
import io.fireweed.it.RecordedRepository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The machine that copies starts without the disk of its copy.
@Tag("backup")
@Tag("release")
class CopyDiskIT {
  @TempDir Path folder;

  @Test
  void theAgentRaisesAnAlarmAndWaitsForTheDisk() throws IOException {
    RecordedRepository.unpackIn(folder);
    Path configuration =
        Files.writeString(
            folder.resolve("copier.yaml"),
            """
            repository: mount/copy
            copy: {from: backups, every: 1s}
            cluster: {name: prod}
            machine-id: copier
            backup: {every: 1h, work-dir: work}
            drill: off
            """);
    try (RunningAgent agent = new RunningAgent(configuration, Map.of())) {
      agent.await(coverage -> coverage.copied().isPresent());
    }
    Files.move(folder.resolve("mount"), folder.resolve("disk"));
    Path mount = Files.createDirectory(folder.resolve("mount"));

    try (RunningAgent agent = new RunningAgent(configuration, Map.of())) {
      assertThat(agent.await(RunningAgent.raising(AgentAlarm.Kind.COPY)).alarms())
          .map(AgentAlarm::text)
          .singleElement()
          .asString()
          .contains("is gone, or was emptied");
      agent.awaitLog("comparing the copy failed");
      assertThat(mount).isEmptyDirectory();
      assertThat(agent.log()).doesNotContain("no backups yet");

      Instant mounted = Instant.now();
      Files.move(folder.resolve("disk/copy"), mount.resolve("copy"));
      agent.await(coverage -> coverage.copied().filter(mounted::isBefore).isPresent());
      agent.awaitLog("comparing the copy works again");
      assertThat(agent.await(coverage -> coverage.copied().isPresent()).alarms())
          .noneMatch(alarm -> alarm.text().contains("no backups yet"));
      assertThat(agent.log()).doesNotContain("no backups yet");
    }
  }
}
