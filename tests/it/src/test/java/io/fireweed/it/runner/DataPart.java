package io.fireweed.it.runner;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;

/// Runs classes of the slow parts that mostly wait, such as `data`, and leaves a report of each.
final class DataPart {
  /// With more, the processors are so busy that a healthy member looks dead.
  private static final int JOBS_PER_PROCESSOR = 4;

  private DataPart() {}

  /// @param args the folder of the reports, and then the classes
  static void main(String[] args) throws IOException {
    run(Path.of(args[0]), Stream.of(args).skip(1).toList());
    // Threads of a scenario that has failed must not keep the run from ending.
    System.exit(GatePart.ENDED);
  }

  /// A class that has a report already is not run again, even if it has failed.
  static void run(Path reports, List<String> classes) throws IOException {
    Files.createDirectories(reports);
    List<String> left =
        classes.stream().filter(name -> !Files.exists(ClassReport.file(reports, name))).toList();
    if (left.size() < classes.size()) {
      IO.println(
          "going on with an interrupted run: %d of %d classes are left"
              .formatted(left.size(), classes.size()));
    }
    SideBySide.run(
        LauncherDiscoveryRequestBuilder.request()
            .selectors(left.stream().map(DiscoverySelectors::selectClass).toList()),
        Integer.getInteger("jobs", JOBS_PER_PROCESSOR * Runtime.getRuntime().availableProcessors()),
        report -> {
          report.write(reports);
          print(report);
        });
  }

  private static void print(ClassReport report) {
    report.outcomes().stream()
        .filter(outcome -> outcome.result() != Outcome.Result.PASSED)
        .forEach(outcome ->
            IO.println(outcome.result() + " " + outcome.title() + ": " + outcome.detail()));
    IO.println(
        "%s: %d of %d passed in %d s"
            .formatted(
                report.className(),
                report.count(Outcome.Result.PASSED),
                report.outcomes().size(),
                report.took().toSeconds()));
  }
}
