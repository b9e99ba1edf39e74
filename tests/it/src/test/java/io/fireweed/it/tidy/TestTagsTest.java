package io.fireweed.it.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.TestTier;
import io.fireweed.it.Checkout;
import io.fireweed.it.runner.Area;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// No test falls between the areas or the tiers, and all places that list them agree.
@Tag("rules")
@Tag("gate")
class TestTagsTest {
  private static final List<String> AREAS = Stream.of(Area.values()).map(Area::tag).toList();
  private static final List<String> TIERS = List.of("gate", "release", "soak");
  private static final List<Path> CLASSES =
      ProjectFiles.withExtension("java").stream()
          .filter(file -> ProjectFiles.name(file).matches(".*/src/test/java/.*(Test|IT)\\.java"))
          .filter(file -> find("(?m)^(?:public )?(abstract) class", file).isEmpty())
          .toList();

  @Test
  void everyTestClassHasOneAreaAndAtMostOneTier() {
    assertThat(CLASSES)
        .isNotEmpty()
        .allSatisfy(file ->
            assertThat(String.join(" ", classTags(file)))
                .as("the tags of %s", ProjectFiles.name(file))
                .matches(
                    "(%s)( (%s))?".formatted(String.join("|", AREAS), String.join("|", TIERS))));
  }

  @Test
  void aMethodIsTaggedOnlyWithALaterTierOrAsASample() {
    assertThat(CLASSES)
        .filteredOn(file -> !file.endsWith("TestRunTest.java"))
        .allSatisfy(file ->
            assertThat(find("(?m)^ +@Tag\\(\"(.*)\"\\)", file))
                .as(ProjectFiles.name(file))
                .isSubsetOf(
                    classTags(file).contains("release") ? List.of("sample", "soak") : TIERS));
  }

  @Test
  void theFirstTierHasEveryModuleAndEveryReleasedFormat() {
    List<Path> first = CLASSES.stream().filter(file -> classTags(file).size() == 1).toList();

    assertThat(first.stream().map(TestTagsTest::moduleOf))
        .containsAll(CLASSES.stream().map(TestTagsTest::moduleOf).distinct().toList());
    assertThat(first)
        .containsAll(
            CLASSES.stream().filter(file -> file.toString().endsWith("GoldenTest.java")).toList());
  }

  /// A logger belongs to the whole JVM, so a listener also hears the tests that run beside it.
  @Test
  void aTestThatListensToALoggerRunsAlone() {
    assertThat(CLASSES)
        .filteredOn(file -> !find("(\\.addHandler\\(|\\bWarnings\\.of\\()", file).isEmpty())
        .isNotEmpty()
        .allMatch(file -> ProjectFiles.lines(file).contains("@Isolated"));
  }

  @Test
  void mavenLeavesOutWhatTheLauncherLeavesOut() throws IOException {
    String pom = Files.readString(Checkout.root().resolve("pom.xml")).replace("&amp;", "&");
    for (TestTier tier : TestTier.values()) {
      int profile = pom.indexOf("<id>" + tier.tag() + "</id>");
      assertThat(pom.substring(profile, pom.indexOf("</profile>", profile)))
          .contains("<excludedGroups>" + tier.leftOut() + "<");
    }
  }

  @Test
  void theGuideThePomAndTheNightlyWorkflowListEveryArea() {
    assertThat(Checkout.root().resolve("pom.xml")).content().contains(String.join("|", AREAS));
    assertThat(find("(?m)^\\| `(\\w+)` \\|", Checkout.root().resolve("CONTRIBUTING.md")))
        .containsExactlyElementsOf(AREAS);
    assertThat(find("(?m)^ +- (\\w+)$", Checkout.root().resolve(".github/workflows/nightly.yml")))
        .containsExactlyElementsOf(AREAS);
  }

  private static List<String> classTags(Path file) {
    return find("(?m)^@Tag\\(\"(.*)\"\\)", file);
  }

  private static List<String> find(String pattern, Path file) {
    return Pattern.compile(pattern)
        .matcher(String.join("\n", ProjectFiles.lines(file)))
        .results()
        .map(found -> found.group(1))
        .toList();
  }

  private static String moduleOf(Path file) {
    return ProjectFiles.name(file).replaceFirst("/src/.*", "");
  }
}
