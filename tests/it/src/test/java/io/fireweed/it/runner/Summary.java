package io.fireweed.it.runner;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import io.fireweed.fixtures.TestTier;
import io.fireweed.it.runner.Outcome.Result;
import java.io.PrintStream;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/// What a run prints at its end, and whether it has passed.
record Summary(List<ClassReport> reports) {
  private static final int COSTLIEST_SHOWN = 10;
  private static final int FAILURE_LINES_SHOWN = 12;

  /// @param required the areas in each of which a test must have passed
  /// @return whether the run has passed. The last line has the totals
  boolean print(PrintStream out, List<Area> required) {
    printCostliest(out);
    printAreas(out);
    printSkipped(out);
    for (Outcome failure : with(Result.FAILED)) {
      out.println("failed: " + failure.title());
      failure.detail().lines().limit(FAILURE_LINES_SHOWN).forEach(line -> out.println("  " + line));
    }
    List<Area> untested =
        required.stream().filter(area -> of(area).judging().with(Result.PASSED).isEmpty()).toList();
    for (Area area : untested) {
      out.println("no scenario of the area " + area.tag() + " has passed");
      out.println("hint: install what it needs; see docs/internals/testing.md");
    }
    out.println(totals());
    return untested.isEmpty() && with(Result.FAILED).isEmpty() && !with(Result.PASSED).isEmpty();
  }

  String totals() {
    return "%d passed, %d failed, %d skipped"
        .formatted(
            with(Result.PASSED).size(), with(Result.FAILED).size(), with(Result.SKIPPED).size());
  }

  private void printCostliest(PrintStream out) {
    out.println("The classes with the largest shares of the time:");
    reports.stream()
        .sorted(Comparator.comparingLong(ClassReport::shareMillis).reversed())
        .limit(COSTLIEST_SHOWN)
        .forEach(one -> out.printf("%5d s  %s%n", one.shareMillis() / 1000, one.className()));
  }

  private void printAreas(PrintStream out) {
    for (Area area : Area.values()) {
      of(area).printRow(out, area.tag());
    }
    printRow(out, "all");
  }

  private void printRow(PrintStream out, String name) {
    if (!reports.isEmpty()) {
      double minutes = reports.stream().mapToLong(ClassReport::shareMillis).sum() / 60_000.0;
      out.printf(Locale.ROOT, "%-10s %5.1f min  %s%n", name, minutes, totals());
    }
  }

  private void printSkipped(PrintStream out) {
    Map<String, Long> reasons =
        with(Result.SKIPPED).stream()
            .collect(groupingBy(Summary::reason, TreeMap::new, counting()));
    reasons.forEach((reason, count) -> out.printf("skipped %d: %s%n", count, reason));
  }

  private static String reason(Outcome skipped) {
    return skipped
        .detail()
        .replaceFirst("^Assumption failed:( assumption is not (true|false))?", "")
        .strip()
        .lines()
        .findFirst()
        .orElse("no reason given in " + skipped.className());
  }

  private Summary of(Area area) {
    return new Summary(reports.stream().filter(one -> one.tags().contains(area.tag())).toList());
  }

  /// After the gate, the tests of the earlier tiers do not show that an area has its programs.
  private Summary judging() {
    return TestTier.isPastGate()
        ? new Summary(
            reports.stream()
                .filter(one -> one.tags().contains("release") || one.tags().contains("soak"))
                .toList())
        : this;
  }

  private List<Outcome> with(Result result) {
    return reports.stream().flatMap(report -> report.with(result).stream()).toList();
  }
}
