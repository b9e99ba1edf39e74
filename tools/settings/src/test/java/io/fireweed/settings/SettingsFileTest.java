package io.fireweed.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.archive.object.Keys;
import io.fireweed.archive.retention.Keep;
import io.fireweed.client.ClientOptions;
import io.fireweed.client.UserLogin;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.schema.EtcdRelease;
import io.fireweed.format.wire.Bytes;
import io.fireweed.net.PortUrl;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("backup")
class SettingsFileTest {
  private static final String LEAST =
      "repository: repo\ncluster:\n  name: prod\n  endpoints: h:1\n";
  private static final Map<String, String> VARIABLES = Map.of("SECRET", "hunter2$1");

  @TempDir Path folder;

  @Test
  void onlyTheBackupsOfThisMachinesOwnClusterMustHoldTheApiServersKeys() throws IOException {
    Files.writeString(
        Files.createDirectory(folder.resolve("tenants")).resolve("filed.yaml"), "endpoints: h:3");
    String tenants = "clusters: [{name: listed, endpoints: 'h:2'}]\nclusters-dir: tenants\n";
    String member = "member: {name: m, data-dir: d}\n";

    for (String yaml : List.of(LEAST + tenants, LEAST + tenants + member)) {
      assertThat(read(yaml).clusters())
          .filteredOn(Settings.Cluster::keysElsewhere)
          .extracting(Settings.Cluster::name)
          .containsExactly("listed", "filed");
    }
    for (String yaml :
        List.of(
            LEAST + member.replace("}", ", pods: ['m=http://m:1']}"),
            LEAST + "  API_server_keys: Elsewhere\n")) {
      assertThat(read(yaml).clusters()).allMatch(Settings.Cluster::keysElsewhere);
    }
    assertThatThrownBy(() -> read(LEAST + "  api-server-keys: yes\n"))
        .hasMessageContaining("saved or elsewhere");
  }

  @Test
  void onlyATlsSectionRulesOutPlainEndpoints() throws IOException {
    String plain = LEAST.replace("h:1", "http://h:1");

    assertThat(read(plain + "copy: {from: source}\n").clusters()).hasSize(1);
    assertThatThrownBy(() -> read(plain + "  tls: {cacert: " + write("ca", "") + "}\n"))
        .hasMessageContaining("'tls' is set, but no endpoint uses https://");
  }

  @Test
  void aMountedSecretOverridesTheVariablesOfTheProcess() throws IOException {
    Path secret = folder.resolve("secret");
    Path file = Files.writeString(folder.resolve("f"), LEAST.replace("prod", "${NAME}"));
    Map<String, String> process =
        Map.of("FIREWEED_ENVIRONMENT_DIR", secret.toString(), "NAME", "old", "KEPT", "a");
    assertThatThrownBy(() -> SettingsFile.read(file, process, ControlPlane.Reader.NONE))
        .hasMessageContainingAll("FIREWEED_ENVIRONMENT_DIR", "not a directory");
    Path value = Files.createDirectories(secret.resolve("..data")).resolve("NAME");
    Files.createSymbolicLink(secret.resolve("NAME"), Files.writeString(value, "new\r\n"));
    Files.writeString(secret.resolve("ca.crt"), "no variable");

    Settings settings = SettingsFile.read(file, process, ControlPlane.Reader.NONE);

    assertThat(settings.environment())
        .containsEntry("NAME", "new")
        .containsEntry("KEPT", "a")
        .hasSameSizeAs(process);
    assertThat(settings.clusters().getFirst().name()).isEqualTo("new");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16", "x-UTF-16LE-BOM"})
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
        keep: {within: 1 week, last: 10, hourly: 24, daily: 7}
        """;
    Path file =
        Files.writeString(
            folder.resolve("f"), yaml.replace("\n", "\r\n"), Charset.forName(charset));
    Settings settings = SettingsFile.read(file, Map.of(), ControlPlane.Reader.NONE);
    assertThat(settings.repository()).isEqualTo("rclone:backup:prod");
    assertThat(settings.clusters())
        .containsExactly(
            new Settings.Cluster(
                "prod", ClientOptions.of("https://10.0.0.1:2379", "https://10.0.0.2:2379")));
    assertThat(settings.schedule())
        .isEqualTo(
            new Settings.Schedule(
                Duration.ofSeconds(30), Duration.ofHours(6), Duration.ofMinutes(4)));
    assertThat(read(LEAST).schedule()).isEqualTo(Settings.Schedule.USUAL);
    assertThat(settings.keep()).contains(new Keep(Duration.ofDays(7), 10, 24, 7, 0, 0, 0));
    assertThat(settings.member().flatMap(Settings.Member::start))
        .contains("systemctl start ${UNIT}");
    assertThat(settings.member().flatMap(Settings.Member::release).map(EtcdRelease::label))
        .contains("3.5");
  }

  @Test
  void aStandbyIsAFolderHoweverThatIsWritten() throws IOException {
    for (String text : List.of("{dir: spare}", "{Directory: ./spare}", "spare")) {
      assertThat(read(LEAST + "standby: " + text).agent().standby())
          .contains(folder.resolve("spare"));
    }
    assertThat(read(LEAST + "standby: off").agent().standby()).isEmpty();
    assertThatThrownBy(() -> read(LEAST + "standby: yes"))
        .hasMessageContaining("line 5: standby: expected a folder");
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
          repository: other | repository: it is set twice
          repositories: [a] | either repository or repositories
          backup: {every: 30} | backup.every: expected a duration such as 30s, 4m, 1h30m or 2d, found '30'
          backup: {full: 0s} | from 1ms
          backup: {full: 3651d} | to 3650d
          keep: {within: 7} | keep.within: expected a duration
          keep: {within: , weekly: 4} | keep.within: expected a duration such as 7d, found nothing
          keep: {within: null, last: 1} | keep.within: expected a duration such as 7d, found nothing
          keep: {within: 6m} | m means minutes
          keep: {within: 59m59s} | at least 1h
          keep: {last: -1} | a whole number
          keep: {last: 0} | count must be above 0
          keep: &a {last: *a} | expected a text
          backup: {same-disk: yes} | alarm or accept
          backup: {v2-keys: accept} | alarm or ignore
          machine-id: ../a | letters, digits
          machine-id: ${UNSET} | variable UNSET
          member: {name: a} | 'data-dir'
          member: {wal-dir: /w} | 'data-dir'
          member: {data-dir: /d, start: up, stop: down} | 'name'
          member: {data-dir: /d, founder: m} | 'name'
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
          encryption: {recipients: [hunter2]} | not an age public key
          encryption: {link-key: hunter2} | has no AGE-SECRET-KEY
          capture: maybe | capture: expected on or off, found 'maybe'
          capture: [off] | found a list
          backup: {tick: 99ms} | backup.tick: expected at least 100ms, or off
          backup: {may-wait: 5s} | backup.may-wait: expected a list of key prefixes
          backup: {may-wait: on} | a list of key prefixes
          backup: {may-wait: /a/ /b/} | a list of key prefixes
          backup: {may-wait: [/a/*]} | not a pattern
          backup: {may-wait: [/a/, ~]} | expected a text, found nothing
          backup: {tick: 500} | a duration such as
          backup: {spool: 1000} | backup.spool: expected a size such as 500MB
          backup: {spool: -1GB} | a size such as
          listen: localhost | listen: expected an address such as
          listen: 0 | an address such as
          listen: 65536 | an address such as
          listen: https://h:9479 | an address such as
          listen: "[1:2:3]:9479" | an address such as
          notify: https://hunter2.example | names with values
          notify: {hook: x} | did you mean 'webhook'?
          notify: {webhook: ftp://hunter2.example} | notify.webhook: expected a URL
          notify: {webhook: "https://h/hunter 2"} | a URL
          notify: {heartbeat: "https://h:65536/hunter2"} | notify.heartbeat: expected a URL
          notify: {heartbeat: hunter2} | a URL
          notify: {every: often} | notify.every: expected a duration
          drill: daily | names with values
          drill: {every: 24} | drill.every: expected a duration
          drill: {every: off, timeout: long} | drill.timeout: expected a duration
          drill: {command: [a, b]} | found a list
          pins: some | names with values
          pins: {deletes: many} | pins.deletes: expected a whole number
          pins: {prefixes: [/a]} | names with values
          pins: {prefixes: {/a: -1}} | a whole number
          pins: {prefixes: {/a: 1, /a: 2}} | twice
          pins: {for: ever} | pins.for: expected a duration
          pins: {max: 0} | write pins: off
          ui: {listen: "10.0.0.1:9480"} | cert-file and key-file beside it
          ui: {listen: 0} | ui.listen: expected an address
          ui: {cert-file: a} | together
          member: {name: m, data-dir: /d, release: 3.55} | 3.7 or a later release
          ui: {show-secrets: perhaps} | on or off
          repositories: [a, b] | either repository or repositories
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
  void theSettingsOfTheAgentAreRead() throws IOException {
    assertThat(read(LEAST).agent()).isEqualTo(AgentSettings.USUAL);
    AgentSettings agent =
        read(LEAST
                + """
                backup: {tick: 100ms, may-wait: [/a b/, c], spool: 1.5 GiB}
                listen: "[::1]:9479"
                notify: {webhook: "https://u:p@h/x", heartbeat: "http://h:8080/y", every: 5m}
                drill: {every: 12h, command: 'test ${X}', etcd: bin/etcd, timeout: 1m}
                pins:
                  deletes: off
                  prefixes: {/registry/Secrets/: 50, /cache/: off}
                  for: 2d
                  max: 1
                """)
            .agent();
    assertThat(agent.mayWait()).containsExactly("/a b/", "c");
    assertThat(agent.tick()).contains(Duration.ofMillis(100));
    assertThat(agent.spoolBytes()).isEqualTo(3L << 29);
    assertThat(read(LEAST + "standby: {dir: s, every: 1m}\n").agent().standbyEvery()).hasMinutes(1);
    assertThat(read(LEAST + "standby: s\n").agent().standbyEvery()).hasSeconds(1);
    assertThatThrownBy(() -> read(LEAST + "standby: {dir: s, every: 999ms}\n"))
        .hasMessageContaining("at least 1s");
    assertThat(agent.listen()).contains(new PortUrl(PortUrl.Scheme.HTTP, "::1", 9479));
    assertThat(agent.notifications())
        .isEqualTo(
            new AgentSettings.Notify(
                Optional.of(URI.create("https://u:p@h/x")),
                Optional.of(URI.create("http://h:8080/y")),
                Duration.ofMinutes(5)));
    assertThat(agent.toString()).doesNotContain("u:p@");
    assertThat(agent.drill())
        .contains(
            new AgentSettings.Drill(
                Duration.ofHours(12),
                Optional.of("test ${X}"),
                Optional.of(folder.resolve("bin/etcd")),
                Duration.ofMinutes(1),
                folder.resolve("fireweed.yaml") + ": line 8: drill"));
    assertThat(agent.pins())
        .isEqualTo(
            new AgentSettings.AutoPins(
                Map.of("", 0, "/registry/Secrets/", 50, "/cache/", 0), Duration.ofDays(2), 1));
  }

  @Test
  void thePageHasItsAddressNamesAndFiles() throws IOException {
    assertThat(read(LEAST + "ui: off").agent().page()).isEmpty();
    assertThat(read(LEAST + "ui: on").agent().page().map(page -> page.listen().address()))
        .contains("127.0.0.1:9480");
    PageSettings page =
        read(LEAST + "ui: {listen: ':443', cert: c, key: k, hosts: [a, 'b, c'], show-secrets: yes}")
            .agent()
            .page()
            .orElseThrow();
    assertThat(page.hosts()).containsExactly("a", "b", "c");
    assertThat(page.tls().orElseThrow().key()).isEqualTo(folder.resolve("k"));
    assertThat(page.showsSecrets()).isTrue();
  }

  @Test
  void directoriesAloneDescribeNoMemberThatCanBeControlled() throws IOException {
    MemberDir place = MemberDir.of(folder.resolve("db"), Path.of("/log"));
    Settings unnamed = read(LEAST + "member: {dataDir: ./db/, wal-dir: /log}");
    assertThat(unnamed.member()).isEmpty();
    assertThat(unnamed.memberDir()).contains(place);
    Settings named = read(LEAST + "member: {name: m, data-dir: db, wal-dir: /log}");
    assertThat(named.member()).isPresent();
    assertThat(named.memberDir()).contains(place);
    assertThatThrownBy(() -> read(LEAST + "member: {data-dir: db}\nclients: {start: a, stop: b}"))
        .hasMessageContaining("'name' is missing");
  }

  @Test
  void partsOfTheAgentAreTurnedOnAndOff() throws IOException {
    AgentSettings off = read(LEAST + "backup: {tick: off, spool: off}\npins: off\n").agent();
    assertThat(off.mayWait()).isEmpty();
    assertThat(off.tick()).isEmpty();
    assertThat(off.spoolBytes()).isZero();
    assertThat(off.pins().thresholds()).isEmpty();
    assertThat(read(LEAST + "pins: on").agent()).isEqualTo(AgentSettings.USUAL);
    assertThat(read(LEAST + "drill: on").agent().drill()).isPresent();
    assertThat(read(LEAST + "capture: off").agent().drill()).contains(AgentSettings.Drill.USUAL);
    assertThat(read(LEAST + "capture: off\ndrill: off").agent().drill()).isEmpty();
    assertThat(read(LEAST + "capture: off\ndrill: {every: off}").agent().drill()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"9479, 127.0.0.1, 9479", ":1, '', 1", "http://h.example:65535/, h.example, 65535"})
  void aPortAloneIsOneOfThisMachine(String typed, String host, int port) throws IOException {
    assertThat(read(LEAST + "listen: " + typed).agent().listen())
        .contains(new PortUrl(PortUrl.Scheme.HTTP, host, port));
  }

  @Test
  void atMostAHundredPrefixesHaveAThreshold() throws IOException {
    String full =
        LEAST
            + "pins:\n  prefixes:\n"
            + IntStream.range(0, 100)
                .mapToObj(i -> "    /p" + i + ": 1\n")
                .collect(Collectors.joining());
    assertThat(read(full).agent().pins().thresholds()).hasSize(101);
    assertThatThrownBy(() -> read(full + "    /q: 1\n"))
        .hasMessageContainingAll("line 7", "at most 100 prefixes");
  }

  @Test
  void aSecondRepositoryIsAnotherPlace() throws IOException {
    String cluster = LEAST.replace("repository: repo\n", "");
    Settings two = read(cluster + "repositories: [s3://b/etcd, s3://b/etcd2]");
    assertThat(two.repository()).isEqualTo("s3://b/etcd");
    assertThat(two.second()).contains("s3://b/etcd2");
    assertThat(read(cluster + "repositories: s3://b/etcd").second()).isEmpty();
    assertThatThrownBy(() -> read(cluster + "repositories: []"))
        .hasMessageContainingAll("line 4", "must not be empty");
    assertThatThrownBy(() -> read(cluster + "repositories:\n- a\n- b\n- c"))
        .hasMessageContainingAll("line 7", "one or two places");
    for (String places : List.of("a\n- a/", "a\n- file:a", "a/b\n- a", "s3://b\n- s3://b/p")) {
      assertThatThrownBy(() -> read(cluster + "repositories:\n- " + places), places)
          .hasMessageContainingAll("line 6", "the two places are the same");
    }
  }

  @Test
  void halfOfTheKeysIsRefused() {
    assertThatThrownBy(
            () -> read(LEAST + "encryption:\n  recipients: " + Keys.newPair().recipient()))
        .hasMessageContaining("recipients require link-key");
    assertThatThrownBy(() -> read(LEAST + "encryption:\n  link-key: " + Keys.newLinkKey()))
        .hasMessageContaining("'recipients'");
  }

  @Test
  void sizeAndDepthAreLimited() throws IOException {
    String full = LEAST + "#".repeat(SettingsText.MAX_BYTES - LEAST.length());
    assertThat(read(full).clusters()).hasSize(1);
    assertThatThrownBy(() -> read(full + "#")).hasMessageContaining("limit of 1048576 bytes");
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
    Settings there =
        SettingsFile.read(elsewhere.resolve("fireweed.yaml"), VARIABLES, ControlPlane.Reader.NONE);
    assertThat(there.repository()).isEqualTo(portable.settings().repository());
    assertThat(there.clusters().getFirst().client().login())
        .contains(new UserLogin("null", "in a file"));
    assertThat(there.environment()).containsAllEntriesOf(portable.settings().environment());
    assertThat(there.keys().digest("", Bytes.EMPTY))
        .isEqualTo(portable.settings().keys().digest("", Bytes.EMPTY));
    assertThatThrownBy(
            () -> PortableSettings.of(file, VARIABLES, Optional.of(folder.resolve("kit.txt"))))
        .hasMessageContaining("must not contain a secret age key");
  }

  @ParameterizedTest
  @CsvSource({"fireweed.yaml, true", "., true", "pki, false"})
  void aSavedConfigurationBringsItsPasswordFile(String listed, boolean isSaved) throws IOException {
    Path password = write("secret", "hunter2");
    String yaml =
        """
          user: root
          password-file: secret
        member: {name: m1, data-dir: data, start: up, stop: down}
        files: [%s]
        """;
    assertThat(read(LEAST + yaml.formatted(listed)).files().optional())
        .isEqualTo(isSaved ? List.of(password) : List.of());
  }

  private Settings read(String yaml) throws IOException {
    return SettingsFile.read(write("fireweed.yaml", yaml), VARIABLES, ControlPlane.Reader.NONE);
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

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void aFileOfCommentsIsEmptyInAnyEncoding(String encoding, @TempDir Path place)
      throws IOException {
    Path file = place.resolve("f.yaml");
    Files.writeString(file, "\uFEFF# a\r\n\r\n# b\r\n", Charset.forName(encoding));
    assertThat(SettingsFile.isFilledIn(file)).isFalse();
    Files.writeString(file, "\uFEFF# a\r\nrepository: r\r\n", Charset.forName(encoding));
    assertThat(SettingsFile.isFilledIn(file)).isTrue();
  }

  /// A file that stops loading would end the backups, and turn the guard off.
  @Test
  void aHostThatThePageCannotUseDoesNotSpoilTheFile() throws IOException {
    assertThat(read(LEAST + "ui: {hosts: '*'}").agent().page().orElseThrow().hosts())
        .containsExactly("*");
  }
}
