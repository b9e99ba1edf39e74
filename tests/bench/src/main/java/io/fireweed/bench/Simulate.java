package io.fireweed.bench;

import io.fireweed.testkit.members.SalvageTrial;
import io.fireweed.testkit.members.WholeCluster;
import io.fireweed.testkit.sim.Happening;
import io.fireweed.testkit.sim.Outcome;
import io.fireweed.testkit.sim.Simulation;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.TreeMap;

/// `./dev sim [--seed N] [--minutes M] [--count C] [--members N | --salvage]`: simulated runs of
/// the consensus core, or of so many whole members, or of salvage after their crash.
///
/// With a seed that run and, if a count is given, those of the seeds after it; else fresh ones.
/// Ends with 1 at the first failure, after the command that repeats it.
public final class Simulate {
  private static final double MICROS_PER_MINUTE = 60_000_000;
  private static final long PROGRESS_RUNS = 1_000;
  private static final String USAGE =
      "usage: ./dev sim [--seed N] [--minutes M] [--count C] [--members N | --salvage]";

  private long seed = new SplittableRandom().nextLong(1L << 48);
  private OptionalLong micros = OptionalLong.empty();
  private long count = 1;
  private int members;
  private boolean isSalvage;

  private Simulate() {}

  static void main(String[] args) {
    Simulate simulate = new Simulate();
    try {
      simulate.read(List.of(args));
    } catch (NumberFormatException wrong) {
      usage("not a number: " + wrong.getMessage());
    }
    System.exit(
        simulate.isSalvage
            ? simulate.runSalvage()
            : simulate.members == 0 ? simulate.run() : simulate.runMembers());
  }

  private static void usage(String what) {
    IO.println(what + "\n" + USAGE);
    System.exit(2);
  }

  private void read(List<String> given) {
    List<String> words = new ArrayList<>(given);
    isSalvage = words.remove("--salvage");
    for (int i = 0; i < words.size(); i += 2) {
      if (i + 1 == words.size()) {
        usage(words.get(i) + " needs a value");
      }
      String value = words.get(i + 1);
      switch (words.get(i)) {
        case "--seed" -> seed = Long.parseLong(value);
        case "--minutes" ->
            micros = OptionalLong.of(Math.round(Double.parseDouble(value) * MICROS_PER_MINUTE));
        case "--count" -> count = Long.parseLong(value);
        case "--members" -> members = Integer.parseInt(value);
        default -> usage("unknown: " + words.get(i));
      }
    }
    if (micros.orElse(1) < 1 || count < 1 || members < 0) {
      usage("minutes, count and members must be positive");
    }
    if (isSalvage && members > 0) {
      usage("--salvage chooses how many members there are, so it goes without --members");
    }
  }

  /// Salvage after crashes: the story of each failure, then what it came to and how often.
  private int runSalvage() {
    long length = micros.orElse(SalvageTrial.DEFAULT_MICROS);
    long failures = 0;
    Map<String, Long> kinds = new TreeMap<>();
    for (long i = 0; i < count; i++) {
      SalvageTrial.Verdict verdict = SalvageTrial.run(seed + i, length);
      kinds.merge((verdict.isFailure() ? "FAILED, " : "") + verdict.kind(), 1L, Long::sum);
      if (verdict.isFailure() || count == 1) {
        IO.println(
            "seed %d %s%s, digest %016x"
                .formatted(
                    seed + i,
                    verdict.isFailure() ? "FAILED: " : "",
                    verdict.kind(),
                    verdict.digest()));
        verdict.story().forEach(line -> IO.println("  " + line));
      }
      if (verdict.isFailure()) {
        IO.println("repeat: " + command(seed + i) + " --salvage");
        failures++;
      }
      if ((i + 1) % PROGRESS_RUNS == 0) {
        IO.println("%d runs, %d failed".formatted(i + 1, failures));
      }
    }
    kinds.forEach((kind, times) -> IO.println("%,12d %s".formatted(times, kind)));
    return failures == 0 ? 0 : 1;
  }

  /// Whole members, each failure told of, then what happened in all runs.
  private int runMembers() {
    Map<String, Long> seen = new TreeMap<>();
    long failures = 0;
    for (long i = 0; i < count; i++) {
      try {
        WholeCluster.Summary summary =
            WholeCluster.run(seed + i, members, micros.orElse(Simulation.DEFAULT_MICROS));
        summary.counts().forEach((what, times) -> seen.merge(what, times, Long::sum));
        if (count == 1) {
          IO.println("seed %d %s".formatted(seed, summary.describe()));
        }
      } catch (AssertionError | RuntimeException broken) {
        IO.println("seed %d FAILED: %s".formatted(seed + i, broken));
        broken.printStackTrace(System.out);
        IO.println("repeat: " + command(seed + i) + " --members " + members);
        failures++;
      }
      if ((i + 1) % PROGRESS_RUNS == 0) {
        IO.println("%d runs, %d failed".formatted(i + 1, failures));
      }
    }
    if (count > 1) {
      IO.println("%d runs from seed %d: %d failed".formatted(count, seed, failures));
      seen.forEach((what, times) -> IO.println("%,12d %s".formatted(times, what)));
    }
    return failures == 0 ? 0 : 1;
  }

  private int run() {
    long events = 0;
    long committed = 0;
    long failures = 0;
    Map<Happening, Long> seen = new EnumMap<>(Happening.class);
    for (long i = 0; i < count; i++) {
      switch (Simulation.run(seed + i, micros.orElse(Simulation.DEFAULT_MICROS))) {
        case Outcome.Failed failed -> {
          IO.println("seed %d %s".formatted(seed + i, failed.describe()));
          IO.println("repeat: " + command(seed + i));
          failures++;
        }
        case Outcome.Passed passed -> {
          events += passed.events();
          committed += passed.committed();
          passed.seen().forEach((what, times) -> seen.merge(what, times, Long::sum));
          if (count == 1) {
            IO.println("seed %d %s".formatted(seed, passed.describe()));
          }
        }
      }
      if ((i + 1) % PROGRESS_RUNS == 0) {
        IO.println("%d runs, %d failed".formatted(i + 1, failures));
      }
    }
    if (count > 1) {
      IO.println(
          "%d runs from seed %d: %d failed, %d events, %d entries committed"
              .formatted(count, seed, failures, events, committed));
    }
    seen.forEach((what, times) -> IO.println("%,12d %s".formatted(times, what.describe())));
    return failures == 0 ? 0 : 1;
  }

  private String command(long failed) {
    String length =
        micros.isEmpty()
            ? ""
            : String.format(Locale.ROOT, " --minutes %s", micros.getAsLong() / MICROS_PER_MINUTE);
    return "./dev sim --seed " + failed + length;
  }
}
