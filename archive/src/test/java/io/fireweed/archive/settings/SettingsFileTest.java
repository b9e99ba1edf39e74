package io.fireweed.archive.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.archive.object.Keys;
import io.fireweed.archive.retention.Keep;
import io.fireweed.client.ClientOptions;
import io.fireweed.client.UserLogin;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.schema.EtcdRelease;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SettingsFileTest {
  private static final String LEAST =
      "repository: repo\ncluster:\n  name: prod\n  endpoints: h:1\n";
  private static final Map<String, String> VARIABLES = Map.of("SECRET", "hunter2$1");

  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16", "UTF-16LE"})
  void theUsualFileIsReadAsWindowsSavesIt(String charset) throws IOException {
    String yaml =
        """
        repository: rclone:backup:prod      # file:/…  s3://bucket/prefix  azblob://…
        cluster:
          name: prod
          endpoints: [https://10.0.0.1:2379, https://10.0.0.2:2379]      # and tls, user
        member:
          name: m1
          data-dir: /var/lib/etcd/default   # and wal-dir
          start: systemctl start ${UNIT}
          stop: systemctl stop etcd
          release: 3.5
        backup: {every: 30s, full: 6h, witness: 4m}
        keep: {last: 10, hourly: 24, daily: 7}
        """;
    Path file =
        Files.writeString(
            folder.resolve("f"), yaml.replace("\n", "\r\n"), Charset.forName(charset));
    Settings settings = SettingsFile.read(file, Map.of());
    assertThat(settings.repository()).isEqualTo("rclone:backup:prod");
    assertThat(settings.clusters())
        .containsExactly(
            new Settings.Cluster(
                "prod", ClientOptions.of("https://10.0.0.1:2379", "https://10.0.0.2:2379")));
    assertThat(settings.schedule()).isEqualTo(Settings.Schedule.USUAL);
    assertThat(settings.keep()).contains(new Keep(10, 24, 7, 0, 0, 0));
    assertThat(settings.member().flatMap(Settings.Member::start))
        .contains("systemctl start ${UNIT}");
    assertThat(settings.member().flatMap(Settings.Member::release).map(EtcdRelease::label))
        .contains("3.5");
  }

  @Test
  void pathsStartAtTheFileAndValuesStayAsTyped() throws IOException {
    Path named = write("named", "from a file\r\n");
    Settings settings =
        read(
            """
        repository: file:./repo
        clusters:
          - {name: A, endpoints: "a:1, b:2", tls: {trustedCaFile: named}, user: u, password: 007}
          - {name: b, endpoint: h, user: "u:${SECRET}:$${X}"}
          - {name: c, endpoints: [h], user: u, password_file: named}
        backup: {every: 1m30s, full: 1.5d, work-dir: work}
        rclone-conf: named
        environment:
          KEY: ${SECRET}
        """);
    assertThat(settings.repository()).isEqualTo("file:" + folder.resolve("repo"));
    assertThat(settings.workDir()).contains(folder.resolve("work"));
    assertThat(settings.clusters())
        .map(cluster -> cluster.client().login().orElseThrow().password())
        .containsExactly("007", "hunter2$1:${X}", "from a file");
    assertThat(settings.clusters().getFirst().client().endpoints())
        .hasToString("[https://a:1, https://b:2]");
    assertThat(settings.schedule().every()).hasSeconds(90);
    assertThat(settings.schedule().full()).hasHours(36);
    assertThat(settings.environment())
        .containsEntry("KEY", "hunter2$1")
        .containsEntry("RCLONE_CONFIG", named.toString());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
      encrypt: true | found 'encrypt'; did you mean 'encryption'?
      `  pasword: hunter2` | did you mean 'password'?
      repository: other | repository: expected it once, found it twice
      clusters: [a] | either cluster or clusters
      backup: {every: 30} | backup.every: expected a duration such as 30s, 4m, 1h30m or 2d, found '30'
      backup: {full: 0s} | from 1ms
      backup: {full: 3651d} | to 3650d
      keep: {last: -1} | a whole number
      keep: {last: 0} | a count above 0
      keep: &a {last: *a} | expected a text
      machine-id: ../a | letters, digits
      machine-id: ${UNSET} | variable UNSET
      member: {name: a} | 'data-dir'
      rclone-conf: gone.conf | gone.conf, found no such file
      `  user: root` | one password
      `  password: hunter2` | 'user'
      `  password: *hunter2` | YAML
      `  password: "hunter2` | YAML
      `  password: ${hunter2` | ${NAME}
      `  password: [hunter2]` | found a list
      `  password-file: hunter2` | no such file
      `  tls: {key: a,hunter}` | without a value
      `  tls: {cert: fireweed.yaml}` | 'key'
      environment: {KEY=hunter2} | NAME: value
      environment: {KEY: a,hunter2} | NAME: value
      encryption: hunter2 | names with values
      encryption: {} | 'recipients'
      `encryption:` | names with values
      encryption: {recipients: [hunter2]} | a public key
      encryption: {link-key: hunter2} | found neither
      """)
  void aMistakeIsToldWithItsLineAndNoSecret(String line, String message) {
    assertThatThrownBy(() -> read(LEAST + line))
        .isInstanceOf(RefusedException.class)
        .hasNoCause()
        .hasMessageContaining("fireweed.yaml: line " + (message.equals("'user'") ? 3 : 5))
        .hasMessageContaining(message)
        .hasMessageNotContaining("hunter");
  }

  @Test
  void halfOfTheKeysIsRefused() {
    assertThatThrownBy(
            () -> read(LEAST + "encryption:\n  recipients: " + Keys.newPair().recipient()))
        .hasMessageContaining("expected link-key");
    assertThatThrownBy(() -> read(LEAST + "encryption:\n  link-key: " + Keys.newLinkKey()))
        .hasMessageContaining("'recipients'");
  }

  @Test
  void sizeAndDepthAreLimited() throws IOException {
    String full = LEAST + "#".repeat(SettingsText.MAX_BYTES - LEAST.length());
    assertThat(read(full).clusters()).hasSize(1);
    assertThatThrownBy(() -> read(full + "#")).hasMessageContaining("at most 1048576 bytes");
    assertThatThrownBy(() -> read("- ".repeat(100_000))).isInstanceOf(RefusedException.class);
  }

  @Test
  void aPortableCopyMeansTheSameWithoutTheIdentity(@TempDir Path elsewhere) throws IOException {
    Keys.Pair pair = Keys.newPair();
    write("kit.txt", "# " + Keys.newLinkKey() + "\n" + pair.identity());
    write("pw", "in a file");
    write("ca.crt", "authority");
    Path own = Files.writeString(elsewhere.resolve("own.pem"), "of one machine");
    Path file =
        write(
            "fireweed.yaml",
            LEAST
                + """
          user: 'null'
          password-file: pw
          tls: {cacert: ca.crt, cert: %1$s, key: %1$s}
        # %2$s
        encryption: {recipients: %3$s, identity-file: kit.txt}
        environment: {A: '${SECRET}', B: '~'}
        rclone-conf: gone.conf
        """
                    .formatted(own, pair.identity(), pair.recipient()));
    PortableSettings portable =
        PortableSettings.of(file, VARIABLES, Optional.of(write("r", "[backup]")));
    assertThat(portable.files())
        .containsOnlyKeys("fireweed.yaml", "prod.password", "prod.cacert.pem", "rclone.conf");
    assertThat(portable.notes().toString()).contains("own.pem", "SECRET=", "identity is left out");
    for (Map.Entry<String, Bytes> entry : portable.files().entrySet()) {
      assertThat(Files.write(elsewhere.resolve(entry.getKey()), entry.getValue().toArray()))
          .content()
          .doesNotContain("AGE-SECRET", "hunter");
    }
    Settings there = SettingsFile.read(elsewhere.resolve("fireweed.yaml"), VARIABLES);
    assertThat(there.repository()).isEqualTo(portable.settings().repository());
    assertThat(there.clusters().getFirst().client().login())
        .contains(new UserLogin("null", "in a file"));
    assertThat(there.environment()).containsAllEntriesOf(portable.settings().environment());
    assertThat(there.keys().digest("", Bytes.EMPTY))
        .isEqualTo(portable.settings().keys().digest("", Bytes.EMPTY));
    assertThatThrownBy(
            () -> PortableSettings.of(file, VARIABLES, Optional.of(folder.resolve("kit.txt"))))
        .hasMessageContaining("expected no age identity");
  }

  private Settings read(String yaml) throws IOException {
    return SettingsFile.read(write("fireweed.yaml", yaml), VARIABLES);
  }

  private Path write(String name, String text) throws IOException {
    return Files.writeString(folder.resolve(name), text);
  }

  @Test
  void noClusterIsNamedAsTheFolderOfSurvivingDisks() {
    assertThatThrownBy(() -> Settings.folderName("Survivors", "name"))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("survivors");
  }

  @Test
  void aRelativeAuthorityOfTheStoreStartsAtTheFile() throws IOException {
    assertThat(read(LEAST.replace("repo\n", "s3://b/p?ca=tls/ca.pem&region=r\n")).repository())
        .isEqualTo("s3://b/p?ca=" + folder.resolve("tls/ca.pem") + "&region=r");
  }

  @Test
  void aPastedCharacterIsNamed() throws IOException {
    assertThatThrownBy(() -> read(LEAST.replace("  name", "\u00a0 name")))
        .hasMessageContainingAll("line 3, column 1", "NO-BREAK SPACE");
    write("secret", "hunter2\u200b\r\n");
    assertThatThrownBy(() -> read(LEAST + "  user: u\n  password-file: secret\n"))
        .hasMessageContaining("ZERO WIDTH SPACE");
  }
}
