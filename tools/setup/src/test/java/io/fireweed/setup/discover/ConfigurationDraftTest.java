package io.fireweed.setup.discover;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.datadir.MemberDir;
import io.fireweed.recovery.kubeadm.KubeadmSettings;
import io.fireweed.settings.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("operation")
class ConfigurationDraftTest {
  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "a b",
        "null",
        "007",
        "a: b",
        "a #b",
        "it's \"so\"",
        "${HOME}",
        "$${x",
        "a\\n\nb",
        "*a",
        "[a]"
      })
  void everyValueIsReadBackAsItWasGiven(String text) throws IOException {
    String yaml =
        new ConfigurationDraft(
                ConfigurationDraft.Recovery.BY_COMMANDS,
                "etcd",
                MemberDir.of(folder),
                "member:\n  data-dir: d\n"
                    + ConfigurationDraft.line("  name", text)
                    + ConfigurationDraft.commandLine("  start", text),
                "  endpoints: m1\n  learn-members: on\n",
                List.of(folder.resolve(text)),
                ConfigurationDraft.KUBERNETES_HEARTBEATS)
            .text(
                new ConfigurationDraft.Destination(
                    "file:/r", "prod", Optional.empty(), Map.of("SECRET", text), true));

    Settings settings =
        KubeadmSettings.read(Files.writeString(folder.resolve("f"), yaml), Map.of());

    assertThat(settings.member().orElseThrow().name()).isEqualTo(text);
    assertThat(settings.member().orElseThrow().start()).contains(text);
    assertThat(settings.agent().mayWait()).isEqualTo(ConfigurationDraft.KUBERNETES_HEARTBEATS);
    assertThat(settings.accepted()).containsExactly(Settings.Risk.SAME_DISK);
    assertThat(settings.files().needed()).containsExactly(folder.resolve(text));
    assertThat(settings.environment()).containsEntry("SECRET", text);
    assertThat(settings.clusters().getFirst().listing()).isEqualTo(Settings.Listing.OWN_MEMBER);
  }

  @Test
  void theAgentGetsOnlyLastingVariablesThatItsStoreNeedsAndItsUnitLacks() throws IOException {
    Path units =
        Files.writeString(folder.resolve("default"), "\uFEFFAWS_REGION='a'\r\n# https_proxy=b\r\n");
    Map<String, String> shell =
        new HashMap<>(
            Map.of(
                "AWS_REGION",
                "a",
                "AWS_ACCESS_KEY_ID",
                "b",
                "AWS_PROFILE",
                "",
                "AZURE_STORAGE_KEY",
                "c",
                "https_proxy",
                "d"));
    List<String> warnings = new ArrayList<>();

    assertThat(StoreVariables.choose("file:/r", shell, units, warnings::add)).isEmpty();
    assertThat(StoreVariables.choose("s3://b", shell, units, warnings::add))
        .containsOnlyKeys("AWS_ACCESS_KEY_ID", "https_proxy");
    assertThat(warnings).isEmpty();
    shell.put("AWS_SESSION_TOKEN", "e");
    assertThat(StoreVariables.choose("s3://b", shell, units, warnings::add))
        .containsOnlyKeys("https_proxy");
    assertThat(warnings).hasSize(1);
  }
}
