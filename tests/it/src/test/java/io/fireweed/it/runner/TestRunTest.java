package io.fireweed.it.runner;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fireweed.host.Waiting;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;

/// The nested classes are samples, which no other run finds.
@Tag("rules")
class TestRunTest {
  private static final CyclicBarrier BOTH = new CyclicBarrier(2);

  @TempDir Path folder;

  private final ByteArrayOutputStream shown = new ByteArrayOutputStream();
  private final PrintStream terminal = new PrintStream(shown, true, UTF_8);

  @Tag("undo")
  static class Mixed {
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void sample(int number) {
      assumeTrue(number != 2, "no such program");
      assertThat(number).as("the number").isEqualTo(1);
    }
  }

  static class Unprepared {
    @BeforeAll
    static void prepare() {
      throw new IllegalStateException("no member");
    }

    @Test
    void neverRuns() {}
  }

  @Tag("stores")
  @Disabled("a sample of a class that is left out")
  static class LeftOut {
    @Test
    void first() {}

    @Test
    void second() {}
  }

  @Tag("backup")
  @Tag("release")
  static class Passing {
    @Test
    void passes() {}
  }

  /// Each case stays until the other class has come, so a second case would meet the first.
  abstract static class Meeting {
    abstract AtomicInteger running();

    @RepeatedTest(3)
    void meetsTheOtherClassAndNoCaseOfItsOwn() throws Exception {
      assertThat(running().incrementAndGet()).isOne();
      BOTH.await(5, TimeUnit.MINUTES);
      running().decrementAndGet();
    }
  }

  static class Left extends Meeting {
    private static final AtomicInteger RUNNING = new AtomicInteger();

    @Override
    AtomicInteger running() {
      return RUNNING;
    }
  }

  static class Right extends Meeting {
    private static final AtomicInteger RUNNING = new AtomicInteger();

    @Override
    AtomicInteger running() {
      return RUNNING;
    }
  }

  @Test
  void classesRunSideBySideAndTheTestsOfOneInTurn() throws IOException {
    assertThat(run("a", Left.class, Right.class).totals())
        .isEqualTo("6 passed, 0 failed, 0 skipped");
  }

  @Test
  void eachCaseCountsAndAFailedSetUpIsOneFailure() throws IOException {
    Summary summary = run("a", Mixed.class, Unprepared.class, LeftOut.class);
    assertThat(shown.toString(UTF_8)).contains("FAILED TestRunTest$Mixed#sample#3: ");

    assertThat(summary.print(terminal, List.of())).isFalse();
    assertThat(shown.toString(UTF_8))
        .containsPattern("undo +0.0 min  1 passed, 1 failed, 1 skipped")
        .contains("skipped 1: no such program", "failed: TestRunTest$Unprepared#", "no member")
        .endsWith("\n1 passed, 2 failed, 3 skipped\n");
  }

  @Test
  void aRunFailsIfNoTestOfARequiredAreaHasPassed() throws IOException {
    Summary summary = run("a", Passing.class, LeftOut.class);

    assertThat(summary.print(terminal, List.of(Area.BACKUP))).isTrue();
    assertThat(summary.print(terminal, List.of(Area.BACKUP, Area.STORES))).isFalse();
    assertThat(shown.toString(UTF_8)).contains("no scenario of the area stores has passed");
    assertThat(run("b", LeftOut.class).print(terminal, List.of())).isFalse();
  }

  @Test
  void anInterruptedRunGoesOnAndKeepsItsFailures() throws IOException {
    List<ClassReport> before = run("a", Mixed.class).reports();

    Summary after = run("a", Mixed.class, Passing.class);

    assertThat(after.reports()).hasSize(2).containsAll(before);
    assertThat(after.totals()).isEqualTo("2 passed, 1 failed, 1 skipped");
    assertThat(shown.toString(UTF_8)).containsOnlyOnce("FAILED").contains("going on");
  }

  @Test
  void resultsOfOtherCodeOrOfAFinishedRunDoNotCount() throws IOException {
    run("a", Mixed.class);
    assertThat(run("b", Passing.class).totals()).isEqualTo("1 passed, 0 failed, 0 skipped");

    Reports.open(folder, "b").end();
    assertThat(Reports.open(folder, "b").finished()).isEmpty();
  }

  @Test
  void whatEndsAfterASignalRunsAgain() throws IOException {
    TestRun run = new TestRun(Reports.open(folder, "a"), terminal);
    run.interrupt();
    runApart(run, request(Mixed.class));

    assertThat(Reports.open(folder, "a").finished()).isEmpty();
  }

  @Test
  void aRunFailsIfJUnitCannotStartTheTests() throws IOException {
    TestRun run = new TestRun(Reports.open(folder, "a"), terminal);
    LauncherDiscoveryRequestBuilder wrong =
        request(Passing.class)
            .configurationParameter(
                "junit.jupiter.execution.parallel.config.fixed.max-pool-size", "-1");

    assertThatThrownBy(() -> runApart(run, wrong)).hasMessageContaining("tests have not run");
  }

  @Test
  void aRunFailsIfAReportCannotBeWritten() throws IOException {
    Reports.open(folder, "a");
    Files.createDirectory(folder.resolve("next"));

    assertThatThrownBy(() -> run("a", Passing.class))
        .hasMessageContaining("their results are lost");
  }

  /// Ends as an interrupted run does.
  private Summary run(String subject, Class<?>... classes) throws IOException {
    Reports reports = Reports.open(folder, subject);
    runApart(new TestRun(reports, terminal), request(classes));
    return new Summary(reports.finished());
  }

  /// JUnit's pool refuses to start on a thread of another such pool.
  private static void runApart(TestRun run, LauncherDiscoveryRequestBuilder tests)
      throws IOException {
    try (ExecutorService apart = Executors.newSingleThreadExecutor()) {
      Waiting.on(
          apart.submit(() -> {
            run.runRest(tests);
            return run;
          }));
    }
  }

  /// The samples must not wait for the turns of the run around them.
  private static LauncherDiscoveryRequestBuilder request(Class<?>... classes) {
    return LauncherDiscoveryRequestBuilder.request()
        .selectors(DiscoverySelectors.selectClasses(classes))
        .configurationParameter("junit.jupiter.extensions.autodetection.exclude", "*");
  }
}
