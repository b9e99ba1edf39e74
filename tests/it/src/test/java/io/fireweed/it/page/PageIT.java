package io.fireweed.it.page;

import io.fireweed.fixtures.FreePorts;
import io.fireweed.fixtures.LoggedProcess;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Chromium visits the demo: it finds the bad changes, and their commands take them back.
@Tag("undo")
@Tag("gate")
class PageIT {
  private static final Pattern ENDPOINTS =
      Pattern.compile("(?<=members answer at )unix://\\S+(?=\n)");

  @TempDir Path folder;

  @Test
  @Timeout(value = 60, unit = TimeUnit.MINUTES)
  void aVisitorFindsTheBadChangesAndUndoesThem() {
    Browser browser = new Browser();
    LoggedProcess demo =
        LoggedProcess.start(
            List.of(browser.fireweed(), "ui", "--demo", "--listen", "127.0.0.1:" + FreePorts.one()),
            folder.resolve("demo.log"),
            folder,
            Map.of("TZ", "America/New_York"));
    try {
      browser.visit(
          "page.test.js",
          demo,
          Map.of("FOLDER", folder.toString(), "ENDPOINTS", Browser.awaitPrinted(demo, ENDPOINTS)));
    } finally {
      demo.stop();
    }
  }
}
