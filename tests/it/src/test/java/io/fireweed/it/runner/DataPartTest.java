package io.fireweed.it.runner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;

/// The nested classes are samples, which no other run finds.
class DataPartTest {
  @TempDir Path reports;

  static class Mixed {
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void sample(int number) {
      assumeTrue(number != 2, "no such program");
      assertThat(number).as("a \"<text>\"").isEqualTo(1);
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

  static class Meeting {
    private static final CyclicBarrier BOTH = new CyclicBarrier(2);

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void waitsForTheOther(int number) throws Exception {
      assertThat(BOTH.await(5, TimeUnit.MINUTES)).as("case %d", number).isIn(0, 1);
    }
  }

  @Test
  void eachCaseHasItsOwnOutcomeAndAFailedSetUpIsOne() {
    List<String> told = new ArrayList<>();

    SideBySide.run(
        LauncherDiscoveryRequestBuilder.request()
            .selectors(DiscoverySelectors.selectClasses(Mixed.class, Unprepared.class)),
        2,
        report -> report.outcomes().forEach(one -> told.add(one.name() + " " + one.result())));

    assertThat(told)
        .containsExactlyInAnyOrder(
            "sample#1 PASSED", "sample#2 SKIPPED", "sample#3 FAILED", " FAILED");
  }

  @Test
  void aReportCountsAsSurefireDoes() throws IOException {
    SideBySide.run(
        LauncherDiscoveryRequestBuilder.request()
            .selectors(DiscoverySelectors.selectClass(Mixed.class)),
        2,
        report -> report.write(reports));

    assertThat(ClassReport.file(reports, Mixed.class.getName()))
        .content()
        .contains("tests=\"3\" failures=\"1\" skipped=\"1\"", "a &quot;&lt;text&gt;&quot;");
  }

  @Test
  void anInterruptedRunGoesOnWithTheClassesThatHaveNoReport() throws IOException {
    Path earlier = Files.writeString(ClassReport.file(reports, Mixed.class.getName()), "kept");

    DataPart.run(reports, List.of(Mixed.class.getName(), Meeting.class.getName()));

    assertThat(earlier).hasContent("kept");
    assertThat(ClassReport.file(reports, Meeting.class.getName()))
        .content()
        .contains("tests=\"2\" failures=\"0\" skipped=\"0\"");
  }
}
