package io.fireweed.it.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.fault.Code;
import io.fireweed.it.Checkout;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What the documents name exists: modules, packages, types, tests, flags, messages and headings.
@Tag("rules")
@Tag("gate")
class NamesInDocumentsTest {
  private static final String BELOW = "/java/io/fireweed/";
  private static final List<String> SOURCES =
      ProjectFiles.withExtension("java").stream().map(ProjectFiles::name).toList();
  private static final List<String> MODULES =
      all("<module>(?:\\w+/)?(\\w+)</module>", text("pom.xml"));

  @Test
  void thePictureShowsExactlyTheModulesOfTheBuild() {
    String picture = all("(?s)## The picture(.*?)\n## ", text("ARCHITECTURE.md")).getFirst();
    String drawn = all("(?s)```text(.*?)```", picture).getFirst();
    Set<String> named = new TreeSet<>(all("  (\\w+): ", drawn));
    named.addAll(all("`(\\w+)`", picture));
    assertThat(named)
        .isSubsetOf(MODULES)
        .containsAll(MODULES.stream().filter(NamesInDocumentsTest::exists).toList());
    assertThat(all("(\\w+(?= ·)|(?<=· )\\w+)", drawn))
        .isNotEmpty()
        .allMatch(part -> MODULES.stream().anyMatch(module -> exists(module + "." + part)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ARCHITECTURE.md",
        "CONTRIBUTING.md",
        "docs/internals/extending.md",
        "docs/internals/testing.md"
      })
  void packagesAndTypesExist(String page) {
    assertThat(
            all(
                "`(?:io\\.fireweed\\.)?([a-z]+(?:\\.\\w+)+)(?<!\\.xfs|\\.xml|\\.mark)`",
                text(page)))
        .isNotEmpty()
        .allMatch(NamesInDocumentsTest::exists);
    assertThat(all("`(?!Test`)([A-Z][a-z]\\w+)`", text(page)))
        .isNotEmpty()
        .allMatch(type -> has("", type));
  }

  @Test
  void commandsOfDevAndTheirTestsExist() {
    String pages =
        text("README.md")
            + text("CONTRIBUTING.md")
            + text("docs/internals/extending.md")
            + text("docs/internals/testing.md");
    assertThat(all("\\./dev ([a-z-]+)", pages))
        .isNotEmpty()
        .isSubsetOf(all("(?m)^  ([a-z-]+)\\)", text("dev")));
    assertThat(all("(?:`|dev test )([a-z]+ \\w+(?:Test|IT))\\b", pages))
        .isNotEmpty()
        .allMatch(test -> has(test.split(" ", 2)[0] + "/src/", test.split(" ", 2)[1]));
  }

  @Test
  void flagsAndMessagesAreThoseOfThePrograms() {
    String code =
        SOURCES.stream()
            .filter(name ->
                name.startsWith("cli/src/main") || name.startsWith("member/server/src/main"))
            .map(NamesInDocumentsTest::text)
            .collect(Collectors.joining());
    for (String page :
        List.of(
            "troubleshooting/backups",
            "troubleshooting/cluster",
            "troubleshooting/false-alarms",
            "troubleshooting/machine",
            "troubleshooting/recovery",
            "troubleshooting/start",
            "troubleshooting/undo",
            "backup/retention",
            "backup/monitoring",
            "backup/setup",
            "reference/points",
            "internals/salvage",
            "restore/browse",
            "restore/by-hand",
            "restore/control",
            "restore/deleted-data",
            "restore/go-back",
            "restore/members",
            "restore/runbook",
            "restore/salvage",
            "restore/two-histories",
            "restore/undo",
            "server/differences",
            "server/etcdctl",
            "server/etcdutl",
            "server/operate",
            "server/proxies")) {
      assertThat(all("`--([a-z][a-z0-9-]*)", text("docs/" + page + ".md")))
          .as(page)
          .isNotEmpty()
          .allMatch(flag -> code.contains("\"" + flag + "\""));
    }
    String table = all("(?s)\\| message \\|(.*?)\n\n", text("docs/restore/runbook.md")).getFirst();
    assertThat(all("(?m)^\\| `([^`]+)`", table)).isNotEmpty().allMatch(code::contains);
  }

  @Test
  void troubleshootingHasAHeadingForEachCodeAndSaysWhetherWaitingCanHelp() {
    List<String> codes = Stream.of(Code.values()).map(Code::word).toList();
    List<String> pages =
        ProjectFiles.withExtension("md").stream()
            .map(ProjectFiles::name)
            .filter(name -> name.startsWith("docs/troubleshooting/"))
            .map(NamesInDocumentsTest::text)
            .toList();
    String whole = String.join("\n", pages);

    assertThat(all("(?m)^### (.*)", whole)).containsExactlyInAnyOrderElementsOf(codes);
    for (String page : pages) {
      assertThat(all("(?m)^### (.*)", page)).map(codes::indexOf).isSorted();
    }
    assertThat(all("(?m)^### (.*)\n\n\\*Temporary", whole))
        .containsExactlyInAnyOrderElementsOf(
            Stream.of(Code.values()).filter(Code::canWaitingHelp).map(Code::word).toList());
    assertThat(
            all("\\[([a-z-]+)\\]\\(troubleshooting/[^)]+#\\1\\)", text("docs/troubleshooting.md")))
        .as("the index of codes")
        .containsExactlyInAnyOrderElementsOf(codes);
  }

  /// The pages of troubleshooting and the internals have indexes of their own.
  @Test
  void theIndexOfTheManualLinksToEveryPage() {
    List<String> pages =
        ProjectFiles.withExtension("md").stream()
            .map(ProjectFiles::name)
            .filter(name -> name.matches("docs/(?!README|troubleshooting/|internals/).*"))
            .toList();
    assertThat(pages).isNotEmpty();
    assertThat(all("\\]\\(([^)]+)\\)", text("docs/README.md")))
        .map(link -> "docs/" + link)
        .containsAll(pages);
  }

  @Test
  void pagesThatSourcesAndPackagesNameExist() {
    assertThat(ProjectFiles.texts())
        .flatMap(file -> all("(docs/[a-z0-9/-]+[.]md)", text(file.toString())))
        .isNotEmpty()
        .allMatch(page -> Checkout.root().resolve(page).toFile().isFile());
  }

  @Test
  void everyAnchorLeadsToAHeading() {
    for (Path page : ProjectFiles.withExtension("md")) {
      for (String link : all("\\]\\(((?:[\\w./-]+\\.md)?#[^)]+)\\)", text(page.toString()))) {
        String[] parts = link.split("#", 2);
        Path target = parts[0].isEmpty() ? page : page.resolveSibling(parts[0]);
        assertThat(all("(?m)^#+ (.*)", text(target.toString())))
            .as("%s links to %s", ProjectFiles.name(page), link)
            .map(title ->
                title.toLowerCase(Locale.ROOT).replaceAll("[^\\w -]", "").replace(' ', '-'))
            .contains(parts[1]);
      }
    }
  }

  private static boolean exists(String packageOrType) {
    String path = BELOW + packageOrType.replace('.', '/');
    return SOURCES.stream()
        .anyMatch(name -> name.contains(path + "/") || name.endsWith(path + ".java"));
  }

  private static boolean has(String folder, String type) {
    return SOURCES.stream()
        .anyMatch(
            name -> ("/" + name).contains("/" + folder) && name.endsWith("/" + type + ".java"));
  }

  private static List<String> all(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results().map(found -> found.group(1)).toList();
  }

  private static String text(String name) {
    return String.join("\n", ProjectFiles.lines(Checkout.root().resolve(name)));
  }
}
