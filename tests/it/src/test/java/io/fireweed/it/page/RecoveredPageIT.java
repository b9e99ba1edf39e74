package io.fireweed.it.page;

import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.fixtures.FreePorts;
import io.fireweed.fixtures.LoggedProcess;
import io.fireweed.fixtures.Unencrypted;
import io.fireweed.it.backup.RunningAgent;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Scenarios;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Chromium visits the page that an agent serves, around a real recovery.
@Tag("undo")
@Tag("release")
class RecoveredPageIT extends Scenarios {
  @Test
  @Timeout(value = 60, unit = TimeUnit.MINUTES)
  void theAgentsPageTellsTheReachAndWhatNeedsAttention() throws IOException {
    Browser browser = new Browser();
    recoverSomeMinutesAgo();
    Folder old =
        site.catalog().folders().stream()
            .filter(folder -> folder.record().orElseThrow().continues().isEmpty())
            .findFirst()
            .orElseThrow();
    Instant first = old.all(ObjectKind.BASE).getFirst().timeOrEpoch();
    damage(site.store().resolve(old.path() + old.all(ObjectKind.SEGMENT).getLast()));

    LoggedProcess agent = startAgent(browser);
    try {
      browser.visit("agent.test.js", agent, Map.of("FIRST_BACKUP", first.toString()));
      m1.fireweed("status").says("says this machine's agent").says("when the cluster was restored");
    } finally {
      agent.stop();
    }
  }

  @Test
  @Timeout(value = 60, unit = TimeUnit.MINUTES)
  void thePagesWayBackInTimeLeavesNoAlarm() {
    Browser browser = new Browser();
    site.every = "30s";
    site.begin();
    // A folder in which only one machine has saved raises an alarm of its own.
    site.backup(m2);
    long good = m1.header().getRevision();
    LoggedProcess agent = startAgent(browser);
    try {
      String files =
          site.all().stream()
              .map(box -> box.configure().toString())
              .collect(Collectors.joining(File.pathSeparator));
      browser.visit(
          "back.test.js",
          agent,
          Unencrypted.and(
              Map.of(
                  "GOOD", Long.toString(good),
                  "ENDPOINTS", site.url(m1.clientUrl),
                  "CONFIGURATIONS", files)));
      site.requireRecovered();
    } finally {
      agent.stop();
    }
  }

  private LoggedProcess startAgent(Browser browser) {
    site.clock.returnToRealTime();
    m1.settings = "ui: {listen: '127.0.0.1:" + FreePorts.one() + "'}";
    return LoggedProcess.start(
        List.of(browser.fireweed(), "run", "-c", m1.configure().toString()),
        m1.home.resolve("agent.log"),
        m1.home,
        Unencrypted.and(Map.of()));
  }

  /// Only the agent of `m2` has run since, and not for long.
  private void recoverSomeMinutesAgo() throws IOException {
    site.every = "30s";
    site.all().forEach(Box::start);
    site.clock.goBack(Duration.ofMinutes(9));
    site.write("base");
    m1.put("/registry/secrets/shop/db");
    site.backup();
    site.clock.pass(site.now().plus(Duration.ofMinutes(2)));
    site.write("segment");
    site.backup();
    site.write("newer");
    site.lose(m2, m3);
    site.awaitStaleBackup();
    site.recover();
    try (RunningAgent agent = m2.agent()) {
      agent.awaitWatching(m2.header().getRevision());
    }
  }

  private static void damage(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length - 9] ^= 1;
    Files.write(file, bytes);
  }
}
