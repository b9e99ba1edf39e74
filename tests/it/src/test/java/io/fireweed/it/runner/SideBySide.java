package io.fireweed.it.runner;

import io.fireweed.fixtures.TestPace;
import io.fireweed.fixtures.TestTier;
import io.fireweed.it.Checkout;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Reader;
import java.io.StringWriter;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.function.ObjIntConsumer;
import org.junit.platform.engine.CancellationToken;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestTag;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/// Runs tests with the settings of `tests/junit.properties`, and tells of each finished class.
public final class SideBySide implements TestExecutionListener {
  private static final String TIME_LIMIT = "junit.jupiter.execution.timeout.default";

  private final ObjIntConsumer<ClassReport> finished;
  private final Map<String, List<Outcome>> outcomes = new HashMap<>();
  private final Map<String, Long> beganNanos = new HashMap<>();
  private final List<String> troubles = new ArrayList<>();
  private TestPlan plan;
  private int leftCount;

  private SideBySide(ObjIntConsumer<ClassReport> finished) {
    this.finished = finished;
  }

  /// @param finished is told of a class as soon as its last test has ended, and how many are left
  public static void run(
      LauncherDiscoveryRequestBuilder tests,
      CancellationToken end,
      ObjIntConsumer<ClassReport> finished)
      throws IOException {
    Properties settings = new Properties();
    try (Reader file = Files.newBufferedReader(Checkout.root().resolve("tests/junit.properties"))) {
      settings.load(file);
    }
    settings.put(TIME_LIMIT, TestTier.isSoak() ? "3 h" : TestTier.isPastGate() ? "45 m" : "10 m");
    for (String name : settings.stringPropertyNames()) {
      tests.configurationParameter(name, System.getProperty(name, settings.getProperty(name)));
    }
    SideBySide listener = new SideBySide(finished);
    LauncherFactory.create()
        .execute(tests.forExecution().cancellationToken(end).listeners(listener).build());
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
    leftCount = plan.getRoots().stream().mapToInt(engine -> plan.getChildren(engine).size()).sum();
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
      try {
        finished.accept(report(className.get(), test, ofClass), --leftCount);
      } catch (RuntimeException failure) {
        troubles.add(trace(failure));
      }
    }
  }

  private ClassReport report(String className, TestIdentifier test, List<Outcome> ofClass) {
    return new ClassReport(
        className,
        test.getTags().stream().map(TestTag::getName).toList(),
        Duration.ofNanos(System.nanoTime() - beganNanos.get(className)).toMillis(),
        TestPace.shareOf(className).toMillis(),
        ofClass);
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
