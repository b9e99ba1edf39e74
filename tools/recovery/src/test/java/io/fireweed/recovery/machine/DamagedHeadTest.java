package io.fireweed.recovery.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Keys;
import io.fireweed.client.ClientOptions;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Code;
import io.fireweed.recovery.evidence.CachedClusterState;
import io.fireweed.settings.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Without the store, the head in the work directory is all that a machine knows of its backups.
@Tag("recovery")
class DamagedHeadTest {
  private final List<String> said = new ArrayList<>();
  private final Waiter waiter = new Waiter(Duration.ZERO, line -> said.add(line.text()));
  private Machine machine;
  private Path head;

  @BeforeEach
  void damage(@TempDir Path folder) throws IOException {
    machine =
        new Machine(
            "h1",
            new Settings.Cluster("prod", ClientOptions.of("http://127.0.0.1:1")),
            new Settings.Member(
                "m1",
                folder.resolve("data"),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                List.of()),
            folder,
            Map.of());
    head = Files.createDirectory(folder.resolve("prod-h1-0123456789ab")).resolve(Head.NAME);
    Files.writeString(head, "cut");
  }

  @Test
  void aWaitNamesIt() {
    assertThat(CachedClusterState.of(machine, Keys.NONE, waiter::warnSkipped).saved()).isEmpty();
    assertThat(said).singleElement().asString().contains(Code.CHECK_SKIPPED.tag(), head.toString());
  }

  @Test
  void theWaitAfterAStartDoesNotNameItAgain() {
    assertThat(new WorkFiles.OnDisk(new LocalDisk(), machine, waiter::warnSkipped).keptHeads())
        .isEmpty();
    assertThat(CachedClusterState.of(machine, Keys.NONE, waiter.restarted()::warnSkipped).saved())
        .isEmpty();
    assertThat(said).hasSize(1);
  }

  @Test
  void aMissingHeadNeedsNoWarning() throws IOException {
    Files.delete(head);

    assertThat(CachedClusterState.of(machine, Keys.NONE, waiter::warnSkipped).saved()).isEmpty();
    assertThat(said).isEmpty();
  }
}
