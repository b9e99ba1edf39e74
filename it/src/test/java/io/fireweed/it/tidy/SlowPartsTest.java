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
    assertThat(names().flatMap(part -> dev("parts", part).requireSuccess().out().lines()))
        .isNotEmpty()
        .containsExactlyInAnyOrderElementsOf(
            CLASSES.stream().filter(name -> name.matches(".*(Test|IT)")).toList());
  }

  @Test
  void whatAPartNamesExistsAndNoOtherPartNamesIt() {
    assertThat(table().flatMap(line -> Stream.of(line.split(" +")).skip(1)))
        .doesNotHaveDuplicates()
        .allMatch(
            place ->
                CLASSES.stream()
                    .anyMatch(name -> (name + ".").startsWith("io.fireweed." + place + ".")));
  }

  @Test
  void anUnknownPartIsRefusedWithTheNamesOfAll() {
    ProgramRun run = dev("parts", "nothing");
    assertThat(run.exitCode()).isEqualTo(2);
    assertThat(run.err()).contains(names().toList());
  }

  private static Stream<String> names() {
    return table().filter(line -> !line.startsWith(" ")).map(line -> line.split(" ")[0]);
  }

  private static Stream<String> table() {
    return dev("parts").requireSuccess().out().lines();
  }

  private static ProgramRun dev(String... words) {
    String script = Checkout.root().resolve("dev").toString();
    return ProgramRun.of(
        Stream.concat(Stream.of(script), Stream.of(words)).toList(),
        Map.of(),
        Duration.ofMinutes(2));
  }
}
