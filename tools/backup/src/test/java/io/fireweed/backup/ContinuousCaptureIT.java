package io.fireweed.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.backup.fetch.watch.SharedWatch;
import io.fireweed.backup.job.BackupJob;
import io.fireweed.backup.state.agent.SnapshotSlots;
import io.fireweed.format.fault.Advice;
import io.fireweed.host.Progress;
import io.fireweed.settings.AgentSettings;
import io.fireweed.store.HookedStore;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The session of an agent, whose steps the test makes one by one.
@Tag("backup")
@Tag("release")
class ContinuousCaptureIT {
  @TempDir Path folder;

  /// A note has the agent list the repository.
  @Test
  void aCloneThatWritesTheHeadAmidAStepIsNoticedInThatStep() throws IOException {
    try (EtcdSite site = new EtcdSite(folder, "3.4", 1);
        EtcdSite clone = new EtcdSite(Files.createDirectory(folder.resolve("clone")), "3.4", 1)) {
      BackupMachine saver = new BackupMachine(folder, site.urls());
      BackupMachine other = new BackupMachine(folder, clone.urls());
      AtomicBoolean isDue = new AtomicBoolean();
      saver.store =
          HookedStore.calling(name -> {
            if (name.contains("/segment-") && isDue.getAndSet(false)) {
              other.backup();
            }
          });
      InstantSource clock = InstantSource.system();
      try (ObjectStore store = Stores.open(saver.location, Map.of());
          ContinuousCapture capture =
              new ContinuousCapture(
                  saver.job(store),
                  AgentSettings.USUAL,
                  new SharedWatch(clock, _ -> {}),
                  SnapshotSlots.User.alone(),
                  clock,
                  Progress.NONE)) {
        assertThat(capture.step(BackupJob.Scope.WHAT_IS_DUE).notes())
            .map(Advice::text)
            .noneMatch(note -> note.contains("clone"));
        site.put("a", "1");
        isDue.set(true);
        assertThat(capture.step(BackupJob.Scope.WHAT_IS_DUE).notes())
            .map(Advice::text)
            .singleElement()
            .asString()
            .contains("a clone of this machine");
        assertThat(capture.step(BackupJob.Scope.WHAT_IS_DUE).notes()).isEmpty();
      }
    }
  }
}
