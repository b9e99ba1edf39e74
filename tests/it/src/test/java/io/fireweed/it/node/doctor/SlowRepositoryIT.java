package io.fireweed.it.node.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.recovery.backup.MachineBackup;
import io.fireweed.recovery.diagnosis.Diagnosis;
import io.fireweed.recovery.diagnosis.Reinstalled;
import io.fireweed.recovery.diagnosis.Situation;
import io.fireweed.recovery.diagnosis.Survey;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.restore.repository.OpenRepository;
import io.fireweed.settings.Settings;
import io.fireweed.store.HookedStore;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A repository that answers late is not a repository that cannot be read.
@Tag("operation")
@Tag("release")
class SlowRepositoryIT extends Scenarios {
  private final CompletableFuture<String> waiting = new CompletableFuture<>();

  @Test
  void aSurveySaysWhatItWaitsForAndThenHasTheBackups() throws IOException {
    site.begin();
    m3.kill();
    m1.header();
    Settings settings = m1.settings();
    Machine machine =
        new MachineBackup(settings, settings.clusters().getFirst(), m1.id, Map.of(), _ -> {})
            .machine(settings.member().orElseThrow());
    try (ObjectStore real = Stores.open(site.repository, Map.of());
        Scratch scratch = new Scratch(site.folder)) {
      ObjectStore slow = new HookedStore(real, _ -> {}, _ -> !waiting.join().isEmpty());
      Diagnosis diagnosis =
          new Survey(machine, settings, new Repository(slow, Keys.NONE), site.now())
              .diagnose(Optional.empty(), scratch, waiting::complete)
              .orElseThrow();
      assertThat(waiting).isCompletedWithValue("waiting for the repository");
      assertThat(diagnosis.situation()).isEqualTo(Situation.MEMBER_STOPPED);
      assertThat(diagnosis.saved()).isInstanceOf(Diagnosis.Saved.UpTo.class);
    }
  }

  @Test
  void aBlankMachineDoesNotBlameTheCredentialsIfNoAnswerComes() {
    CompletableFuture<OpenRepository> never = new CompletableFuture<>();
    try {
      Diagnosis diagnosis =
          new Reinstalled(m1.configure(), site.repository, Optional.empty(), site.now())
              .diagnose(never::join, waiting::complete);
      assertThat(waiting).isCompletedWithValue("waiting for the repository");
      assertThat(diagnosis.toString())
          .contains("may only be slow")
          .doesNotContain("credentials", "cannot be read");
    } finally {
      never.cancel(true);
    }
  }
}
