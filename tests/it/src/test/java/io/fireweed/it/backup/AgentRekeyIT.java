package io.fireweed.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.fault.Code;
import io.fireweed.it.cluster.Kind;
import io.fireweed.restore.repository.KitText;
import io.fireweed.settings.WritingKeys;
import io.fireweed.setup.kit.RecoveryKit;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A running agent raises the alarm of a retired key, and follows the switch without a restart.
@Tag("backup")
@Tag("release")
class AgentRekeyIT {
  @Test
  void whatItStoresAfterwardsNeedsTheNewKit(@TempDir Path folder) throws IOException {
    try (Site site = new Site(folder, Kind.GO, 1)) {
      Saver saver = new Saver(folder, site.urls());
      saver.backupSettings = ", every: 2s, witness: 4s, tick: 100ms";
      String oldKit = folder.resolve("old-kit.txt").toString();
      String newKit = folder.resolve("new-kit.txt").toString();
      saver.fireweed("init", saver.location, "--encrypt", "--output", oldKit).requireSuccess();
      saver.settings = keysIn(oldKit).yaml();
      String configuration = saver.configuration();

      try (RunningAgent agent = saver.agent().awaitWatching(1)) {
        saver.fireweed("rekey", "-i", oldKit, "--output", newKit).requireSuccess();
        agent.await(coverage ->
            coverage.alarms().stream().anyMatch(one -> one.code() == Code.WRONG_RECIPIENTS));

        String key = keysIn(newKit).recipients().getFirst();
        saver.fireweed("rekey", "--recipient", key, "-c", configuration).requireSuccess();
        agent.await(coverage -> coverage.isCovered() && coverage.keyChange().isPresent());
        agent.await(RunningAgent.stored(site.client().put("later", "secret")));

        assertThat(saver.fireweed("status", "-c", configuration).requireSuccess().out())
            .contains("says this machine's agent", "all machines have switched");
      }
      String newest = saver.location + "@latest";
      saver.fireweed("get", newest, "later", "-i", oldKit).requireExit(4);
      assertThat(saver.fireweed("get", newest, "later", "-i", newKit).requireSuccess().out())
          .contains("secret");
    }
  }

  private static WritingKeys keysIn(String kit) throws IOException {
    return RecoveryKit.keysIn(List.of(KitText.read(Path.of(kit))));
  }
}
