package io.fireweed.it.runner;

import java.util.List;

/// The outcomes of all tests of one class.
///
/// @param tookMillis from its first test to its last
/// @param shareMillis its part of the run's time, as [io.fireweed.fixtures.TestPace] divides it
public record ClassReport(
    String className,
    List<String> tags,
    long tookMillis,
    long shareMillis,
    List<Outcome> outcomes) {
  public ClassReport {
    tags = List.copyOf(tags);
    outcomes = List.copyOf(outcomes);
  }

  List<Outcome> with(Outcome.Result result) {
    return outcomes.stream().filter(outcome -> outcome.result() == result).toList();
  }
}
