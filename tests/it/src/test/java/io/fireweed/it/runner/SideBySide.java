package io.fireweed.it.runner;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/// Runs several tests at a time.
///
/// A class whose tests share something says `@Execution(SAME_THREAD)`. A test that needs the
/// processors or the JVM for itself says `@Isolated`.
public final class SideBySide implements TestExecutionListener {
  private static final String PARALLEL = "junit.jupiter.execution.parallel.";
  private static final String TIME_LIMIT = "junit.jupiter.execution.timeout.default";

  private final Consumer<ClassReport> finished;
  private final Map<String, List<Outcome>> outcomes = new HashMap<>();
  private final Map<String, Long> beganNanos = new HashMap<>();
  private final List<String> troubles = new ArrayList<>();
  private TestPlan plan;

  private SideBySide(Consumer<ClassReport> finished) {
    this.finished = finished;
  }

  /// Runs the tests of one class side by side too.
  ///
  /// @param finished is told of each class as soon as its last test has ended
  public static void run(
      LauncherDiscoveryRequestBuilder tests, int jobs, Consumer<ClassReport> finished) {
    execute(
        tests
            .configurationParameter(PARALLEL + "mode.default", "concurrent")
            .configurationParameter(TIME_LIMIT, "30 m"),
        jobs,
        finished);
  }

  /// Runs classes side by side, and the tests of each in turn.
  static void runClasses(
      LauncherDiscoveryRequestBuilder tests, int jobs, Consumer<ClassReport> finished) {
    execute(
        tests
            .configurationParameter(PARALLEL + "mode.default", "same_thread")
            .configurationParameter(TIME_LIMIT, "10 m"),
        jobs,
        finished);
  }

  private static void execute(
      LauncherDiscoveryRequestBuilder tests, int jobs, Consumer<ClassReport> finished) {
    Map<String, String> settings =
        Map.of(
            PARALLEL + "enabled", "true",
            PARALLEL + "mode.classes.default", "concurrent",
            PARALLEL + "config.executor-service", "worker_thread_pool",
            PARALLEL + "config.strategy", "fixed",
            PARALLEL + "config.fixed.parallelism", Integer.toString(jobs));
    SideBySide listener = new SideBySide(finished);
    LauncherFactory.create().execute(tests.configurationParameters(settings).build(), listener);
    listener.requireNoneLost();
  }

  /// JUnit throws neither what has failed outside any class, nor what a listener has thrown.
  private synchronized void requireNoneLost() {
    if (!troubles.isEmpty()) {
      throw new IllegalStateException(
          "tests have not run, or their results are lost:\n" + String.join("\n", troubles));
    }
  }

  @Override
  public synchronized void testPlanExecutionStarted(TestPlan started) {
    plan = started;
  }

  @Override
  public synchronized void executionStarted(TestIdentifier test) {
    findClass(test).ifPresent(name -> beganNanos.putIfAbsent(name, System.nanoTime()));
  }

  @Override
  public synchronized void executionSkipped(TestIdentifier test, String reason) {
    executionStarted(test);
    Set<TestIdentifier> inside = plan.getChildren(test);
    inside.forEach(child -> executionSkipped(child, reason));
    // The tests of a class that is skipped count, and not the class itself.
    ended(test, inside.isEmpty() ? Outcome.Result.SKIPPED : Outcome.Result.PASSED, reason);
  }

  @Override
  public synchronized void executionFinished(TestIdentifier test, TestExecutionResult result) {
    Optional<Throwable> thrown = result.getThrowable();
    switch (result.getStatus()) {
      case SUCCESSFUL -> ended(test, Outcome.Result.PASSED, "");
      case ABORTED ->
          ended(test, Outcome.Result.SKIPPED, thrown.map(Throwable::getMessage).orElse(""));
      case FAILED -> ended(test, Outcome.Result.FAILED, thrown.map(SideBySide::trace).orElse(""));
    }
  }

  /// A class or a parameterized method is an outcome only if it did not come to its tests.
  private void ended(TestIdentifier test, Outcome.Result result, String detail) {
    Optional<String> className = findClass(test);
    if (className.isEmpty()) {
      if (result == Outcome.Result.FAILED) {
        troubles.add(detail);
      }
      return;
    }
    List<Outcome> ofClass = outcomes.computeIfAbsent(className.get(), _ -> new ArrayList<>());
    List<UniqueId.Segment> path = test.getUniqueIdObject().getSegments();
    if (test.isTest() || result != Outcome.Result.PASSED) {
      List<String> names =
          path.stream().skip(2).map(part -> part.getValue().replaceFirst("\\(.*", "")).toList();
      ofClass.add(new Outcome(className.get(), String.join("", names), result, detail));
    }
    if (path.size() == 2) {
      Duration took = Duration.ofNanos(System.nanoTime() - beganNanos.get(className.get()));
      try {
        finished.accept(new ClassReport(className.get(), took, ofClass));
      } catch (RuntimeException failure) {
        troubles.add(trace(failure));
      }
    }
  }

  /// An id names the engine, the class, and then the method and its case.
  private static Optional<String> findClass(TestIdentifier test) {
    return test.getUniqueIdObject().getSegments().stream()
        .skip(1)
        .findFirst()
        .map(UniqueId.Segment::getValue);
  }

  private static String trace(Throwable failure) {
    StringWriter text = new StringWriter();
    failure.printStackTrace(new PrintWriter(text));
    return text.toString().replaceAll("(?m)^\tat (org\\.junit|java\\.base/).*\n", "");
  }
}
