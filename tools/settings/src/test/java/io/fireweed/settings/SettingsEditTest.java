package io.fireweed.settings;

import static java.nio.charset.StandardCharsets.UTF_16;
import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("backup")
class SettingsEditTest {
  private static final Path FILE = Path.of("/nowhere/fireweed.yaml");
  private static final String CLUSTER = "cluster: {name: prod, endpoints: ['http://m1:2379']}";
  private static final String NEW = "s3://new/it's #1?region=a";

  @Test
  void otherLinesAndTheirCommentsStay() {
    String text =
        """
        # Ours.
        repositories:
          - s3://old
          - file:/second

        # A week.
        keep: {daily: 7}  # by law
        env:
          AWS_PROFILE: old
          HOOK: ${SECRET}
        # The end.
        """;
    assertThat(moved(Bytes.ofUtf8(text)).content().toUtf8())
        .isEqualTo(
            """
            # Ours.
            repository: 's3://new/it''s #1?region=a'

            # A week.
            keep: {daily: 7}  # by law
            environment:
              HOOK: ${SECRET}
              AWS_SECRET_ACCESS_KEY: '007$${x}'
            # The end.
            """);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "repository: old\nkeep: {last: 3}\n" + CLUSTER,
        "Repository:\r\n  old\r\nENV:\r\nkeep: {last: 3}\r\nrclone_conf: gone\r\n" + CLUSTER,
        "  repository: old\n  keep: {last: 3}\n  " + CLUSTER,
        "{\"repository\": \"old\", \"keep\": {\"last\": 3}, " + CLUSTER + "}",
        "---\nrepository: old\nkeep: {last: 3}\n" + CLUSTER + "\n...\n",
        "repository: old\nenv: {AWS_PROFILE: &count 3}\nkeep: {last: *count}\n" + CLUSTER,
        "repository:\nrepositories: [a, b]\nkeep: {last: 3}\n" + CLUSTER
      })
  void everySpellingGetsTheNewPlaceAndKeepsTheRest(String text) throws IOException {
    for (Bytes content : new Bytes[] {Bytes.ofUtf8(text), Bytes.of(text.getBytes(UTF_16))}) {
      Settings settings = moved(content).read(Map.of());
      assertThat(settings.repositories()).containsExactly(NEW);
      assertThat(settings.environment()).isEqualTo(Map.of("AWS_SECRET_ACCESS_KEY", "007${x}"));
      assertThat(settings.keep().orElseThrow().last()).isEqualTo(3);
    }
  }

  @Test
  void theSourceOfACopyGetsItsOwnVariables() throws IOException {
    String text =
        """
        repository: copy
        cluster: {name: prod}
        copy: {source: old, keep: 30d, env: {AWS_PROFILE: old}}
        environment: {AWS_REGION: vault}
        """;
    SettingsEdit edit = SettingsEdit.of(FILE, Bytes.ofUtf8(text));
    Settings settings = edit.withCopySource(NEW, Map.of("AWS_REGION", "new")).read(Map.of());
    CopySettings copy = settings.agent().copy().orElseThrow();
    assertThat(copy.from()).isEqualTo(NEW);
    assertThat(copy.keep()).hasDays(30);
    assertThat(copy.environment()).isEqualTo(Map.of("AWS_REGION", "new"));
    assertThat(settings.environment()).isEqualTo(Map.of("AWS_REGION", "vault"));
    assertThat(edit.withCopySource(NEW, Map.of()).content().toUtf8()).contains("AWS_PROFILE: old");
  }

  private static SettingsEdit moved(Bytes content) {
    return SettingsEdit.of(FILE, content)
        .withRepository(NEW)
        .withoutRcloneConf()
        .withVariables(name -> name.startsWith("AWS_"), Map.of("AWS_SECRET_ACCESS_KEY", "007${x}"));
  }
}
