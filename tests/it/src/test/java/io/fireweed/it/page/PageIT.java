package io.fireweed.it.page;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fireweed.fixtures.FreePorts;
import io.fireweed.fixtures.LoggedProcess;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.fixtures.TestTier;
import io.fireweed.it.Checkout;
import io.fireweed.it.served.OurPrograms;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Chromium visits the demo: it finds the deleted namespace, and the command brings it back.
class PageIT {
  /// On a busy machine the demo alone takes minutes to make its history.
  private static final Duration PATIENCE = Duration.ofMinutes(10);

  private static final Path UI = Checkout.root().resolve("tools/ui");
  private static final Pattern ADDRESS = Pattern.compile("http://\\S+token=\\S+(?=\n)");
  private static final Pattern ENDPOINTS =
      Pattern.compile("(?<=members answer at )unix://\\S+(?=\n)");

  @TempDir Path folder;

  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void aVisitorFindsTheDeletedNamespaceAndPutsItBack() {
    Optional<Path> chromium = findProgram("chromium");
    assumeTrue(chromium.isPresent(), "needs chromium; apt install chromium");
    assumeTrue(
        findProgram("node").isPresent()
            && Files.isDirectory(UI.resolve("node_modules/playwright-core"))
            && PageIT.class.getResource("/io/fireweed/ui/app.js") != null,
        "needs Node and the built page; tools/ui/build says what is missing");

    Path programs = folderOfPrograms();
    String path = programs + File.pathSeparator + System.getenv("PATH");
    String fireweed =
        folderOfPrograms("-Dfireweed.programs=" + programs).resolve("fireweed").toString();
    LoggedProcess demo =
        LoggedProcess.start(
            List.of(fireweed, "ui", "--demo", "--listen", "127.0.0.1:" + FreePorts.one()),
            folder.resolve("demo.log"));
    try {
      ProgramRun visit =
          ProgramRun.of(
              List.of("node", "--test-reporter=spec", UI.resolve("test/page.test.js").toString()),
              Map.of(
                  "PATH",
                  path,
                  "SLOW",
                  Boolean.toString(TestTier.isSlow()),
                  "FOLDER",
                  folder.toString(),
                  "CHROMIUM",
                  chromium.orElseThrow().toString(),
                  "PAGE_URL",
                  awaitPrinted(demo, ADDRESS),
                  "ENDPOINTS",
                  awaitPrinted(demo, ENDPOINTS)),
              PATIENCE);
      assertThat(visit.exitCode()).as("%s%s%s", visit.out(), visit.err(), demo.log()).isZero();
    } finally {
      demo.stop();
    }
  }

  private static Path folderOfPrograms(String... options) {
    return OurPrograms.fromClassPath(512, options).etcdctl().getParent();
  }

  private static String awaitPrinted(LoggedProcess demo, Pattern pattern) {
    demo.await(PATIENCE, "the demo prints " + pattern, () -> pattern.matcher(demo.log()).find());
    return pattern.matcher(demo.log()).results().map(MatchResult::group).findFirst().orElseThrow();
  }

  private static Optional<Path> findProgram(String name) {
    return Stream.of(System.getenv("PATH").split(File.pathSeparator))
        .map(directory -> Path.of(directory, name))
        .filter(Files::isExecutable)
        .findFirst();
  }
}
