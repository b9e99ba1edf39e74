package io.fireweed.it.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.ProgramRun;
import io.fireweed.it.Checkout;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// No test falls between the parts of the slow tier.
class SlowPartsTest {
  private static final List<String> CLASSES =
      ProjectFiles.withExtension("java").stream()
          .map(ProjectFiles::name)
          .filter(name -> name.matches(".*/src/\\w+/java/.*"))
          .map(name -> name.replaceAll(".*/src/\\w+/java/|\\.java$", "").replace('/', '.'))
          .toList();

  @Test
  void everyTestClassIsInExactlyOnePart() {
    assertThat(names(tables().getFirst()).flatMap(SlowPartsTest::classesOf))
        .isNotEmpty()
        .containsExactlyInAnyOrderElementsOf(
            CLASSES.stream().filter(name -> name.matches(".*(Test|IT)")).toList());
  }

  @Test
  void whatAPartNamesExistsAndNoOtherPartOfItsTableNamesIt() {
    for (String table : tables()) {
      assertThat(table.lines().flatMap(line -> Stream.of(line.split(" +")).skip(1)))
          .doesNotHaveDuplicates()
          .allMatch(
              place ->
                  CLASSES.stream()
                      .anyMatch(name -> (name + ".").startsWith("io.fireweed." + place + ".")));
    }
  }

  @Test
  void aSelectionHasItsClassesWhicheverPartTheyAreIn() {
    assertThat(classesOf("backup"))
        .contains("io.fireweed.it.backup.RowsIT", "io.fireweed.it.backup.RoundsIT")
        .doesNotContain("io.fireweed.it.backup.AgentIT");
    assertThat(classesOf("data"))
        .contains("io.fireweed.it.backup.RowsIT", "io.fireweed.it.backup.AgentIT")
        .doesNotContain("io.fireweed.it.backup.RoundsIT");
  }

  @Test
  void theNightlyWorkflowRunsEachPartOnce() {
    String listed = run(".ci/nightly", "--list").requireSuccess().out();

    assertThat(listed.replaceAll("[^a-z,-]", "").split(","))
        .contains("data", "agent-unit", "chart")
        .containsExactlyElementsOf(names(tables().getFirst()).toList());
  }

  @Test
  void anUnknownPartIsRefusedWithTheNamesOfAll() {
    ProgramRun run = run("dev", "parts", "nothing");
    assertThat(run.exitCode()).isEqualTo(2);
    assertThat(run.err()).contains(tables().stream().flatMap(SlowPartsTest::names).toList());
  }

  private static Stream<String> classesOf(String part) {
    return run("dev", "parts", part).requireSuccess().out().lines();
  }

  private static Stream<String> names(String table) {
    return table.lines().filter(line -> !line.startsWith(" ")).map(line -> line.split(" ")[0]);
  }

  /// {@return the parts, and then the selections}
  private static List<String> tables() {
    return List.of(run("dev", "parts").requireSuccess().out().split("\n\n"));
  }

  private static ProgramRun run(String program, String... words) {
    String script = Checkout.root().resolve(program).toString();
    return ProgramRun.of(
        Stream.concat(Stream.of(script), Stream.of(words)).toList(),
        Map.of(),
        Duration.ofMinutes(2));
  }
}
