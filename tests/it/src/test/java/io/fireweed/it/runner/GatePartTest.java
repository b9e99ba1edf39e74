package io.fireweed.it.runner;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The nested classes are samples, which no other run finds.
class GatePartTest {
  private static final CyclicBarrier BOTH = new CyclicBarrier(2);

  @TempDir Path reports;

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

  @Disabled("a sample of a class that is left out")
  static class LeftOut {
    @Test
    void first() {}

    @Test
    void second() {}
  }

  @Test
  void classesRunSideBySideAndTheTestsOfOneInTurn() throws IOException {
    assertThat(run(Left.class, Right.class).lines().toList().getLast())
        .matches("sample: 2 of 2 classes after \\d+ s; 6 passed, 0 failed");
  }

  @Test
  void aFailureIsShownAtOnceAndKeptInItsReport() throws IOException {
    assertThat(run(DataPartTest.Mixed.class))
        .contains("FAILED DataPartTest$Mixed#sample#3: ", "1 passed, 1 failed");
    assertThat(ClassReport.file(reports, DataPartTest.Mixed.class.getName()))
        .content()
        .contains("tests=\"3\" failures=\"1\" skipped=\"1\"");
  }

  @Test
  void eachTestOfAClassThatIsLeftOutCountsAsSkipped() throws IOException {
    run(LeftOut.class);
    assertThat(ClassReport.file(reports, LeftOut.class.getName()))
        .content()
        .contains("tests=\"2\" failures=\"0\" skipped=\"2\"");
  }

  @Test
  void aRunFailsIfJUnitCannotStartTheTests() {
    List<String> names = List.of(LeftOut.class.getName());
    assertThatThrownBy(() -> new GatePart("sample", System.out).run(reports, names, -1))
        .hasMessageContaining("tests have not run");
  }

  @Test
  void aRunFailsIfAReportCannotBeWritten() throws IOException {
    Files.createDirectory(reports.resolve("next"));
    assertThatThrownBy(() -> run(LeftOut.class)).hasMessageContaining("their results are lost");
  }

  private String run(Class<?>... classes) throws IOException {
    ByteArrayOutputStream shown = new ByteArrayOutputStream();
    List<String> names = Stream.of(classes).map(Class::getName).toList();
    new GatePart("sample", new PrintStream(shown, true, UTF_8)).run(reports, names, 4);
    return shown.toString(UTF_8);
  }
}
