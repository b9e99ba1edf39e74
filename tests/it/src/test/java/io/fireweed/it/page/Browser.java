package io.fireweed.it.page;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fireweed.fixtures.LoggedProcess;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.fixtures.TestTier;
import io.fireweed.it.Checkout;
import io.fireweed.it.served.OurPrograms;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Runs the visits of `tools/ui/test` in Chromium.
final class Browser {
  /// On a busy machine the demo alone takes minutes to make its history, and a visit longer.
  private static final Duration PATIENCE = Duration.ofMinutes(40);

  private static final Path UI = Checkout.root().resolve("tools/ui");
  private static final Pattern ADDRESS = Pattern.compile("http://\\S+token=\\S+(?=\n)");

  private final Path chromium;
  private final Path programs;

  /// Skips the test if the browser, Node or the page is missing.
  Browser() {
    Optional<Path> found = findProgram("chromium");
    assumeTrue(found.isPresent(), "needs chromium; apt install chromium");
    assumeTrue(
        findProgram("node").isPresent()
            && Files.isDirectory(UI.resolve("node_modules/playwright-core"))
            && Browser.class.getResource("/io/fireweed/ui/app.js") != null,
        "needs Node and the built page; tools/ui/build says what is missing");
    this.chromium = found.orElseThrow();
    this.programs = folderOfPrograms();
  }

  /// {@return a `fireweed` that can start our other programs}
  String fireweed() {
    return folderOfPrograms("-Dfireweed.programs=" + programs).resolve("fireweed").toString();
  }

  /// @param server prints the address of the page
  /// @param variables what the visit needs besides that address
  void visit(String file, LoggedProcess server, Map<String, String> variables) {
    Map<String, String> environment = new HashMap<>(variables);
    environment.put("PATH", programs + File.pathSeparator + System.getenv("PATH"));
    environment.put("SLOW", Boolean.toString(TestTier.isPastGate()));
    environment.put("PATIENCE_SECONDS", System.getProperty("node.patience", "180"));
    environment.put("CHROMIUM", chromium.toString());
    environment.put("PAGE_URL", awaitPrinted(server, ADDRESS));
    ProgramRun visit =
        ProgramRun.of(
            List.of("node", "--test-reporter=spec", UI.resolve("test").resolve(file).toString()),
            environment,
            PATIENCE);
    assertThat(visit.exitCode()).as("%s%s%s", visit.out(), visit.err(), server.log()).isZero();
  }

  static String awaitPrinted(LoggedProcess server, Pattern pattern) {
    server.await(PATIENCE, "it prints " + pattern, () -> pattern.matcher(server.log()).find());
    return pattern
        .matcher(server.log())
        .results()
        .map(MatchResult::group)
        .findFirst()
        .orElseThrow();
  }

  private static Path folderOfPrograms(String... options) {
    return OurPrograms.fromClassPath(512, options).etcdctl().getParent();
  }

  private static Optional<Path> findProgram(String name) {
    return Stream.of(System.getenv("PATH").split(File.pathSeparator))
        .map(directory -> Path.of(directory, name))
        .filter(Files::isExecutable)
        .findFirst();
  }
}
