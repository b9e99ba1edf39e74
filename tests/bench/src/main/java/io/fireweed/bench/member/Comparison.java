package io.fireweed.bench.member;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// A table in Markdown: each row is measured on all targets in turns, and held against the last.
final class Comparison<T extends Target> {
  /// One round of one row.
  interface Job<T> {
    Measured run(T target) throws IOException;
  }

  private final List<T> contenders;
  private final int rounds;

  /// Prints the head of the table.
  Comparison(List<T> contenders, int rounds, Duration span) {
    this.contenders = List.copyOf(contenders);
    this.rounds = rounds;
    IO.println("Medians of %d rounds in turns, %s each.\n".formatted(rounds, span));
    IO.println(
        "| row | server | per second | p50 µs | p99 µs | server CPU µs | driver CPU µs | throughput"
            + " | p99 | server CPU |");
    IO.println("|---|---|---:|---:|---:|---:|---:|---:|---:|---:|");
  }

  void row(String name, Job<T> job) throws IOException {
    List<List<Measured>> all = new ArrayList<>();
    contenders.forEach(_ -> all.add(new ArrayList<>()));
    for (int round = 0; round <= rounds; round++) {
      for (int i = 0; i < contenders.size(); i++) {
        Measured measured = job.run(contenders.get(i));
        if (round > 0) { // the first round only warms up
          all.get(i).add(measured);
        }
      }
    }
    Measured judge = Measured.median(all.getLast());
    for (int i = 0; i < contenders.size(); i++) {
      Measured m = Measured.median(all.get(i));
      boolean last = i == contenders.size() - 1;
      IO.println(
          "| %s | %s | %,.0f | %,.0f | %,.0f | %.1f | %.1f | %s | %s | %s |"
              .formatted(
                  i == 0 ? name : "",
                  contenders.get(i).name(),
                  m.perSecond(),
                  m.p50Micros(),
                  m.p99Micros(),
                  m.serverMicros(),
                  m.driverMicros(),
                  last ? "1" : ratio(m.perSecond(), judge.perSecond()),
                  last ? "1" : ratio(m.p99Micros(), judge.p99Micros()),
                  last ? "1" : ratio(m.serverMicros(), judge.serverMicros())));
    }
  }

  private static String ratio(double value, double of) {
    return "**%.2f**".formatted(value / of);
  }
}
