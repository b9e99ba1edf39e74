package io.fireweed.it.runner;

import static org.junit.platform.engine.discovery.ClassNameFilter.includeClassNamePatterns;

import io.fireweed.fixtures.EtcdPrograms;
import io.fireweed.fixtures.TestTier;
import java.io.File;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.platform.engine.CancellationToken;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.discovery.ClassNameFilter;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;

/// Runs the tests of all modules that the tier of `-Dtier` has, and shows how far it is.
final class TestRun {
  /// The exit codes are not 0 and 1, with which a test might end the JVM early.
  private static final int PASSED = 80;

  private static final int FAILED = 81;
  private static final int REFUSED = 82;
  private static final Duration PROGRESS_EVERY =
      Duration.ofSeconds(TestTier.isPastGate() ? 60 : 10);

  private final Reports reports;
  private final PrintStream terminal;
  private final CancellationToken interruption = CancellationToken.create();
  private final long beganNanos = System.nanoTime();
  private Duration lastShown = Duration.ZERO;

  TestRun(Reports reports, PrintStream terminal) {
    this.reports = reports;
    this.terminal = terminal;
  }

  /// @param args the folder of the reports, the name of the tested code, and then areas or none
  static void main(String[] args) {
    PrintStream terminal = System.out;
    int exitCode = FAILED;
    try {
      List<Area> areas = Stream.of(args).skip(2).map(TestRun::area).toList();
      exitCode = run(Path.of(args[0]), args[1], areas, terminal) ? PASSED : FAILED;
    } catch (Refusal refusal) {
      terminal.println(refusal.getMessage());
      exitCode = REFUSED;
    } catch (IOException | RuntimeException | Error failure) {
      failure.printStackTrace(terminal);
    }
    // Threads of a test that has failed must not keep the run from ending.
    System.exit(exitCode);
  }

  private static boolean run(Path folder, String code, List<Area> areas, PrintStream terminal)
      throws IOException {
    boolean isWhole = areas.isEmpty() && TestTier.isPastGate();
    requireEtcd(isWhole || TestTier.isSoak() ? EtcdPrograms.KNOWN : namedReleases());
    String subject =
        "%s, with etcd %s".formatted(code, String.join(" and ", EtcdPrograms.releases()));
    Reports reports = Reports.open(folder, subject);
    Path output = folder.resolve("output.log");
    terminal.printf("testing %s; the tests print to %s%n", subject, output);
    PrintStream printed = new PrintStream(new FileOutputStream(output.toFile(), true), true);
    System.setOut(printed);
    System.setErr(printed);
    TestRun run = new TestRun(reports, terminal);
    Runtime.getRuntime().addShutdownHook(new Thread(run::interrupt));
    run.runRest(select(areas));
    reports.end();
    terminal.println("tested " + subject);
    return new Summary(reports.finished())
        .print(terminal, isWhole ? List.of(Area.values()) : areas);
  }

  private static Area area(String tag) {
    return Area.find(tag)
        .orElseThrow(() ->
            new Refusal(
                "no area '%s'; there are: %s"
                    .formatted(
                        tag,
                        Stream.of(Area.values()).map(Area::tag).collect(Collectors.joining(" ")))));
  }

  private static List<String> namedReleases() {
    return System.getProperty("etcd") == null ? List.of() : EtcdPrograms.releases();
  }

  /// Without these, most tests would be skipped, and the run would pass.
  private static void requireEtcd(List<String> releases) {
    List<String> missing =
        releases.stream().filter(release -> EtcdPrograms.find(release).isEmpty()).toList();
    if (!missing.isEmpty()) {
      throw new Refusal(
          "this run needs etcd %s, which is not installed\nhint: see \"Programs\" in docs/internals/testing.md"
              .formatted(String.join(" and ", missing)));
    }
  }

  private static LauncherDiscoveryRequestBuilder select(List<Area> areas) {
    Set<Path> roots =
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
            .map(Path::of)
            .filter(entry -> entry.endsWith("test-classes"))
            .collect(Collectors.toCollection(LinkedHashSet::new));
    LauncherDiscoveryRequestBuilder tests =
        LauncherDiscoveryRequestBuilder.request()
            .selectors(DiscoverySelectors.selectClasspathRoots(roots))
            .filters(includeClassNamePatterns("[^$]*(Test|IT)"))
            .filters(TagFilter.excludeTags(TestTier.current().leftOut()));
    return areas.isEmpty()
        ? tests
        : tests.filters(TagFilter.includeTags(areas.stream().map(Area::tag).toList()));
  }

  /// A class that has a report already is not run again, even if it has failed.
  void runRest(LauncherDiscoveryRequestBuilder tests) throws IOException {
    List<String> done = reports.finished().stream().map(ClassReport::className).toList();
    if (!done.isEmpty()) {
      terminal.println("going on after an interruption; " + done.size() + " classes have ended");
    }
    ClassNameFilter left = name -> FilterResult.includedIf(!done.contains(name));
    SideBySide.run(tests.filters(left), interruption, this::keep);
  }

  /// Starts no further test. The signal also ends the members of the running tests, whose failures
  /// then mean nothing.
  void interrupt() {
    interruption.cancel();
  }

  private void keep(ClassReport report, int leftCount) {
    if (interruption.isCancellationRequested()) {
      return;
    }
    reports.add(report);
    for (Outcome failure : report.with(Outcome.Result.FAILED)) {
      terminal.println("FAILED " + failure.title() + ": " + failure.detail());
    }
    Duration elapsed = Duration.ofNanos(System.nanoTime() - beganNanos);
    if (elapsed.minus(lastShown).compareTo(PROGRESS_EVERY) >= 0) {
      lastShown = elapsed;
      terminal.printf(
          "after %d s, %d classes are left: %s%n",
          elapsed.toSeconds(), leftCount, new Summary(reports.finished()).totals());
    }
  }

  private static final class Refusal extends RuntimeException {
    private static final long serialVersionUID = 1;

    Refusal(String message) {
      super(message);
    }
  }
}
