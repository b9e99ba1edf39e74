package io.fireweed.it.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.fireweed.agent.status.AgentAlarm;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.MarkdownReference;
import io.fireweed.cli.fireweed.Fireweed;
import io.fireweed.it.Checkout;
import io.fireweed.it.Page;
import io.fireweed.settings.SettingsFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The reference pages list exactly the commands, settings, alarms and exit codes of the code.
@Tag("manual")
@Tag("gate")
class ReferencePagesTest {
  private static final String COMMANDS_HEAD =
      """
      # Commands

      This page is generated from the program. `fireweed COMMAND --help` adds a longer description and the exit codes.
      REPO is a repository, and POINT is a [restore point](points.md). Where REPO is optional, the default is the
      repository in the [configuration](configuration.md).

      No command changes the snapshots or data directories that it reads, except that `fireweed node` renames the old data
      directory. An output file appears complete or not at all, and never overwrites an existing file.

      """;
  private static final Pattern CHOICES = Pattern.compile("one of (.*), found 'unheard-of'");

  @TempDir Path folder;

  @Test
  void theCommandReferenceIsUpToDate() throws IOException {
    Path page = Checkout.root().resolve("docs/reference/commands.md");
    String generated = COMMANDS_HEAD + MarkdownReference.of(Fireweed.program());
    if (Boolean.getBoolean("manual.rewrite")) {
      Files.writeString(page, generated);
    }
    assertThat(page)
        .as("regenerate it: ./dev test it ReferencePagesTest -Dmanual.rewrite=true")
        .hasContent(generated);
  }

  @Test
  void everySettingIsListed() throws IOException {
    List<String> listed =
        Stream.of(Page.of("docs/reference/configuration.md").text().split("\n\n", -1))
            .filter(part -> part.startsWith("| setting |"))
            .flatMap(table -> new Page("a table", table).table("| setting |").stream())
            .flatMap(row -> Page.code(row.getFirst()).stream())
            .toList();
    assertThat(listed).containsExactlyInAnyOrderElementsOf(settingsBelow(List.of()));
  }

  @Test
  void everyAlarmIsListed() {
    assertThat(Page.of("docs/reference/metrics-and-alarms.md").table("| alarm |"))
        .flatMap(row -> Page.code(row.getFirst()))
        .containsExactlyInAnyOrderElementsOf(
            Stream.of(AgentAlarm.Kind.values()).map(AgentAlarm.Kind::word).toList());
  }

  @Test
  void everyExitCodeIsListed() {
    assertThat(Page.of("docs/reference/exit-codes-and-json.md").text())
        .contains(
            Stream.of(ExitCode.values()).map(code -> "\n| " + code.number() + " | ").toList());
  }

  /// Finds the settings of a section by giving it an unknown one: the refusal lists the known ones.
  private List<String> settingsBelow(List<String> section) throws IOException {
    String yaml = "unheard-of: 1";
    for (String name : section.reversed()) {
      String required = name.equals("cluster") ? "name: a, endpoints: ['https://a:1'], " : "";
      yaml = name + ": {" + required + yaml + "}";
    }
    Path file =
        Files.writeString(
            folder.resolve("fireweed.yaml"),
            yaml
                + "\nrepository: backups\n"
                + (section.contains("cluster") ? "" : "cluster: {name: a, endpoints: ['a:1']}\n")
                + (section.contains("member") ? "" : "member: {name: a, data-dir: a}\n"));
    Throwable refusal =
        catchThrowable(() -> SettingsFile.read(file, Map.of(), _ -> Optional.empty()));
    Matcher choices = CHOICES.matcher(String.valueOf(refusal));
    // Each item of `clusters` has the settings of `cluster`.
    if (!choices.find() || section.equals(List.of("clusters"))) {
      return List.of(String.join(".", section));
    }
    List<String> settings = new ArrayList<>();
    for (String name : choices.group(1).split(", ", -1)) {
      settings.addAll(settingsBelow(Stream.concat(section.stream(), Stream.of(name)).toList()));
    }
    return settings;
  }
}
