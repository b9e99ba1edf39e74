package io.fireweed.cli.fireweed;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.FreePorts;
import io.fireweed.restore.repository.KitText;
import io.fireweed.settings.ShownSettings;
import io.fireweed.setup.kit.RecoveryKit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("restore")
@Execution(ExecutionMode.CONCURRENT)
class BugReportTest {
  @TempDir Path folder;

  @Tag("release")
  @Test
  void noPlantedSecretIsInTheReport() throws IOException {
    Path kit = folder.resolve("kit");
    Path repository = folder.resolve("repo");
    FireweedRun.of("init", repository, "--encrypt", "--output", kit).requireExit(0);
    Files.writeString(folder.resolve("password"), "planted-in-a-file");
    Path configuration =
        Files.writeString(
            folder.resolve("fireweed.yaml"),
            """
            # planted-in-a-comment
            repository: %s
            machine-id: a
            backup: {work-dir: work}
            cluster: {name: prod, endpoints: ['127.0.0.1:%d'], user: root, password-file: password}
            clusters: [{name: other, endpoints: ['127.0.0.1:%<d'], user: root, PassWord: planted-inline}]
            member:
              name: m1
              data-dir: data
              start: ETCD_TOKEN=planted-in-start no-such-program
              stop: no-such-program planted-in-stop
            clients: {start: planted-for-clients, stop: planted-for-clients-too}
            drill: {command: 'check ${CHECK}'}
            notify: {webhook: 'http://127.0.0.1:%<d/planted-hook', heartbeat: 'http://u:planted-beat@127.0.0.1:%<d/'}
            env: {AWS_SECRET_ACCESS_KEY: planted-for-s3, ANY: planted-variable}
            """
                    .formatted(repository, FreePorts.one())
                + RecoveryKit.keysIn(List.of(KitText.read(kit))).yaml());
    Path report = folder.resolve("report.txt");
    Map<String, String> environment =
        Map.of(
            "CHECK",
            "planted-in-the-shell",
            "AZURE_STORAGE_KEY",
            "planted-for-azure",
            "TMPDIR",
            folder.toString());

    FireweedRun run =
        FireweedRun.with(environment, "doctor", "-c", configuration, "-i", kit, "--report", report)
            .requireExit(3);

    assertThat(Files.readString(report))
        .containsSubsequence(
            "fireweed version: ",
            "Java ",
            "== configuration",
            "name: prod",
            "== doctor",
            "verdict  ",
            "== status",
            "== points",
            "== recover status")
        .doesNotContain("planted", "AGE-SECRET-KEY", "FIREWEED-LINK-KEY");
    assertThat(run.out()).contains("verdict  ");
    FireweedRun.of("doctor", "-c", configuration, "--report", report).requireExit(4);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          repo                                     | root:plant
          repo                                     | root:plant's #1
          s3://AKIA:plant/ed@bucket/etcd           | root:x
          rclone::crypt,password2=planted:etcd     | root:x
          rclone:box,key_pem=planted:etcd          | root:x
          """)
  void aSecretInsideAnotherSettingIsNotShown(String repository, String user) throws IOException {
    Path configuration =
        Files.writeString(
            folder.resolve("fireweed.yaml"),
            "repository: \"%s\"\ncluster: {name: prod, endpoints: ['127.0.0.1:1'], user: \"%s\"}\n"
                .formatted(repository, user));

    assertThat(ShownSettings.of(configuration, Map.of()).text())
        .contains("name: prod")
        .doesNotContain("plant");
  }

  @Test
  void aConfigurationWithAMistakeIsNamedAndNotShown() throws IOException {
    Path configuration =
        Files.writeString(
            folder.resolve("fireweed.yaml"),
            "repository: repo\ncluster: {name: prod, endpoints: ['127.0.0.1:1'], pasword: planted}\n");
    Path report = folder.resolve("report.txt");

    FireweedRun.of("doctor", "-c", configuration, "--report", report).requireExit(2);

    assertThat(Files.readString(report)).contains("line 2").doesNotContain("planted");
  }
}
