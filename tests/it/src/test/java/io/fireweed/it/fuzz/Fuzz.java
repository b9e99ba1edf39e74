package io.fireweed.it.fuzz;

import io.fireweed.it.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;

/// The command `./dev fuzz`. It exits with 0 if no target has a finding and the control has found
/// its fault, with 2 for wrong arguments, and otherwise with 1.
public final class Fuzz {
  private static final String CONTROL = "control";
  private static final String ENDING = "FuzzTarget.java";
  private static final String ROW = "%-20s %12s %8s %9s  %s%n";

  /// The name of each target's class, by the name of the target.
  private final SortedMap<String, String> targets = findTargets();

  private final List<String> wanted = new ArrayList<>();
  private Duration time = Duration.ofMinutes(3);
  private int jobCount = Runtime.getRuntime().availableProcessors();

  private Fuzz(Iterator<String> words) throws IOException {
    while (words.hasNext()) {
      String word = words.next();
      switch (word) {
        case "--minutes" -> time = Duration.ofSeconds((long) Math.ceil(60 * number(word, words)));
        case "--jobs" -> jobCount = (int) Math.ceil(number(word, words));
        default -> wanted.add(requireKnown(word));
      }
    }
    if (wanted.isEmpty()) {
      wanted.add(CONTROL);
      wanted.addAll(targets.keySet());
    }
  }

  public static void main(String[] words)
      throws IOException, InterruptedException, ExecutionException {
    Fuzz fuzz;
    try {
      fuzz = new Fuzz(List.of(words).iterator());
    } catch (IllegalArgumentException wrong) {
      System.err.println("dev: " + wrong.getMessage());
      System.exit(2);
      return;
    }
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(
                () -> ProcessHandle.current().children().forEach(ProcessHandle::destroyForcibly)));
    System.exit(fuzz.run() ? 0 : 1);
  }

  private record Row(String name, FuzzRun.Result result, boolean hasPassed) {
    void print() {
      System.out.printf(
          Locale.ROOT,
          ROW,
          name,
          String.format(Locale.ROOT, "%,d", result.runCount()),
          result.edgeCount(),
          result.findingCount(),
          hasPassed ? "passed" : "FAILED: see " + Checkout.root().relativize(result.log()));
    }
  }

  private boolean run() throws InterruptedException, ExecutionException {
    List<Row> failed = new ArrayList<>();
    System.out.printf(ROW, "target", "runs", "edges", "findings", "result");
    try (ExecutorService jobs = Executors.newFixedThreadPool(jobCount)) {
      for (Future<Row> job : wanted.stream().distinct().map(this::job).map(jobs::submit).toList()) {
        Row row = job.get();
        row.print();
        if (!row.hasPassed()) {
          failed.add(row);
        }
      }
    }
    for (Row row : failed) {
      System.out.printf("%n%s:%n%s%n", row.name(), row.result().excerpt());
    }
    return failed.isEmpty();
  }

  private Callable<Row> job(String name) {
    Path folder = Checkout.root().resolve(".fireweed/fuzz").resolve(name);
    return () -> {
      if (name.equals(CONTROL)) {
        FuzzRun.Result result = PlantedFault.search(folder, time);
        return new Row(name, result, PlantedFault.isFoundIn(result));
      }
      FuzzRun.Result result = FuzzRun.of(targets.get(name), folder).run(time);
      return new Row(name, result, result.isClean());
    };
  }

  private String requireKnown(String name) {
    if (!name.equals(CONTROL) && !targets.containsKey(name)) {
      throw new IllegalArgumentException(
          "no target '%s'; there are: %s %s"
              .formatted(name, CONTROL, String.join(" ", targets.keySet())));
    }
    return name;
  }

  private static double number(String flag, Iterator<String> words) {
    String text = words.hasNext() ? words.next() : "";
    if (!text.matches("\\d{1,4}(\\.\\d+)?") || Double.parseDouble(text) == 0) {
      throw new IllegalArgumentException(flag + " needs a number above 0, not '" + text + "'");
    }
    return Double.parseDouble(text);
  }

  private static SortedMap<String, String> findTargets() throws IOException {
    SortedMap<String, String> targets = new TreeMap<>();
    List<Path> roots;
    try (Stream<Path> modules = Files.walk(Checkout.root(), 2)) {
      roots =
          modules
              .filter(one -> !one.startsWith(Checkout.root().resolve(".fireweed")))
              .map(one -> one.resolve("src/test/java"))
              .filter(Files::isDirectory)
              .toList();
    }
    for (Path root : roots) {
      try (Stream<Path> files = Files.walk(root)) {
        files
            .filter(file -> file.toString().endsWith(ENDING))
            .forEach(file -> targets.put(nameOf(file), classOf(root.relativize(file))));
      }
    }
    return targets;
  }

  private static String nameOf(Path source) {
    return String.valueOf(source.getFileName())
        .replace(ENDING, "")
        .replaceAll("(?<=.)(?=[A-Z])", "-")
        .toLowerCase(Locale.ROOT);
  }

  private static String classOf(Path source) {
    return source.toString().replaceFirst("\\.java$", "").replace('/', '.');
  }
}
