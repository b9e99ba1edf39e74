package io.fireweed.it.helm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fireweed.archive.object.Keys;
import io.fireweed.fixtures.EarlierRelease;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.it.Checkout;
import io.fireweed.settings.Settings;
import io.fireweed.settings.SettingsFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What Helm makes of the packaged chart, without a cluster.
@Tag("chart")
@Tag("release")
class ChartTemplatesIT {
  private static final Path HELM = Checkout.root().resolve(".fireweed/kubernetes/bin/helm");

  private static final String UNENCRYPTED = "allowUnencryptedBackups";
  private static final String ANONYMOUS = "allowAnonymousAccess";
  private static final String KEYS =
      "encryption.linkKeySecret=a,encryption.recipients={" + Keys.newPair().recipient() + "}";

  @TempDir static Path folder;

  @BeforeAll
  static void pack() {
    assumeTrue(Files.exists(HELM), "Helm is not here; .ci/kubernetes installs it");
    run(Checkout.root() + "/packaging/helm/package", "1.2.3", folder.toString()).requireSuccess();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "replicas=1,storageSecret=a,etcd.image=localhost/etcd:3.5.24-0",
        "settings.backup.every=1m30s,settings.backup.tick=off,settings.backup.spool=2GiB,settings.drill=false,settings.pins.deletes=50,settings.notify.webhook=${HOOK}",
        "replicas=5,tls.secret=a,auth.secret=b,monitoring.podMonitor=true,monitoring.rules=true,monitoring.labels.a=b",
        "externalEndpoints={https://a:2379},tls.secret=a,tls.clientCertificates=false,auth.secret=b,auth.user=c",
        "repository=file:/share/etcd,extraVolumes[0].name=a,fireweed.volumeMounts[0].name=a,fireweed.volumeMounts[0].mountPath=/share",
        "podSecurityContext.runAsUser=null,nodeSelector.a=b,podAnnotations.a=b,etcd.flags.auto-compaction-retention=null"
      })
  void goodValuesPassTheLinterAndGiveTheImageOfThisVersion(String values) {
    assertThat(helm("lint", values).requireSuccess().out()).doesNotContain("WARNING");
    assertThat(render(values)).contains("localhost/fireweed:1.2.3").doesNotContain("<nil>");
  }

  @ParameterizedTest
  @CsvSource({
    "repository=, repository is required",
    "repository=backups/etcd, repository",
    "repository=file:/var/lib/etcd/backups, fireweed.volumeMounts",
    "replicas=2, replicas",
    "replicaCount=3, replicaCount",
    "externalEndpoints={etcd:2379}, externalEndpoints",
    "tls.enabled=true, enabled",
    "auth.user=backup, auth.user",
    "encryption.linkKeySecret=a, encryption.recipients",
    "encryption.recipients={age1short}, recipients",
    "settings.machine-id=a, machine-id",
    "settings.keep.dayly=7, dayly",
    "settings.keep.within=7, within",
    "settings.backup.every=30, every",
    "settings.backup.tick=fast, tick",
    "settings.backup.spool=1, spool",
    "settings.notify.webhok=https://a, webhok",
    "settings.notify.heartbeat=a.example.org, heartbeat",
    "settings.drill=daily, drill",
    "settings.pins.for=7, for",
    "settings.maintenance.defragment.window=night, window",
    "settings.ui.port=80, port",
    "etcd.image=localhost/etcd:v3.5.9, etcd.image",
    "etcd.flags.force-new-cluster=true, etcd.flags.force-new-cluster",
    "etcd.flags.initial-cluster-state=new, etcd.flags.initial-cluster-state",
    "serviceAccount.annotations.a=b, serviceAccount.create",
    "persistence.size=8GB, size",
    "fullnameOverride=my.etcd, fullnameOverride"
  })
  void badValueIsRefusedByName(String values, String named) {
    assertThat(helm("template", values).requireExit(1).err()).contains(named);
  }

  /// `null` stands for `helm upgrade --reuse-values`, which lacks the chart's new defaults.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          replicas=3                                            | true  | true
          allowUnencryptedBackups=null,allowAnonymousAccess=null | true  | true
          KEYS                                                  | false | true
          KEYS,tls.secret=a,tls.clientCertificates=false        | false | true
          allowUnencryptedBackups=true                          | false | true
          allowAnonymousAccess=true                             | true  | false
          auth.secret=a                                         | true  | false
          tls.secret=a                                          | true  | false
          externalEndpoints={http://a:2379}                     | true  | false
          """)
  void whatIsNeitherSetNorDeclinedIsAskedForWithValuesToPaste(
      String given, boolean asksForKeys, boolean asksForAccess, @TempDir Path home)
      throws IOException {
    String values = given.replace("KEYS", KEYS);
    String message = helmWithOnly("template", values).requireExit(1).err();
    assertThat(message.contains(UNENCRYPTED)).isEqualTo(asksForKeys);
    assertThat(message.contains("linkKeySecret")).isEqualTo(asksForKeys);
    assertThat(message.contains(ANONYMOUS)).isEqualTo(asksForAccess);
    assertThat(message.contains("auth:")).isEqualTo(asksForAccess);

    List<String> offers =
        Stream.of(message.split("\n\n")).filter(part -> part.matches("(?s)\\w+: [{t].*")).toList();
    String declining = offers.getFirst();
    String protecting =
        String.join("\n", offers.subList(1, offers.size()))
            .replace("PUBLIC_KEY_OF_THE_RECOVERY_KIT", Keys.newPair().recipient());
    assertThat(declining).startsWith("allow");
    for (String pasted : List.of(declining, protecting)) {
      // --set would override the file.
      String kept = values.replaceAll("[\\w.]+=(null|false)", "replicas=3");
      helmWithOnly("template", kept, "--values=" + Files.writeString(home.resolve("v"), pasted))
          .requireSuccess();
    }
  }

  /// `helm upgrade --reuse-values` gives the new templates the old defaults. A release may then
  /// change only in its version.
  @ParameterizedTest
  @ValueSource(
      strings = {
        UNENCRYPTED + "=true," + ANONYMOUS + "=true",
        "KEYS,tls.secret=a,auth.secret=b,settings.keep.within=7d",
        UNENCRYPTED + "=true,externalEndpoints={https://a:2379},tls.secret=a"
      })
  void aReleaseOfTheLastChartKeepsItsObjects(String given, @TempDir Path old) throws IOException {
    Path chart = EarlierRelease.assumeSources(EarlierRelease.LAST).resolve("packaging/helm");
    run("sh", chart + "/package", "1.2.3", old.toString()).requireSuccess();
    String values = given.replace("KEYS", KEYS);
    String before =
        run(
                HELM.toString(),
                "template",
                old + "/fireweed-1.2.3.tgz",
                "--kube-version=1.34.3",
                "--set=repository=s3://backups/etcd," + values)
            .requireSuccess()
            .out();

    String after =
        helmWithOnly("template", values, "--values=" + chart.resolve("fireweed/values.yaml"))
            .requireSuccess()
            .out();

    assertThat(before).contains("kind: StatefulSet", "fireweed.yaml: |");
    assertThat(after).isEqualTo(before);
  }

  @Test
  void onlyPodsWithoutKeysMayMakeAPlainRepository() {
    assertThat(render("replicas=3")).contains("{name: FIREWEED_ENCRYPT, value: \"false\"}");
    assertThat(render(KEYS)).contains("link-key-file").doesNotContain("FIREWEED_ENCRYPT");
  }

  @Test
  void scalingAndSettingsRestartNoPodButAnotherRepositoryDoes() {
    assertThat(podChecksum("replicas=3"))
        .isEqualTo(podChecksum("replicas=5,settings.keep.last=3,settings.keep.within=7d"))
        .isNotEqualTo(podChecksum("repository=s3://other/etcd"));
  }

  @Test
  void aDeletedPodComesBackWithTheNewValues() {
    assertThat(render("replicas=3")).contains("rollingUpdate: {partition: 0}");
    assertThat(render("updateStrategy=OnDelete"))
        .contains("type: OnDelete")
        .doesNotContain("rollingUpdate");
  }

  @Test
  void theRenderedManifestsHaveNoTestPod() {
    assertThat(render("replicas=3")).doesNotContain("kind: Pod\n", "helm.sh/hook");
  }

  @Test
  void thePeerPortIsAddedToThePortsThatAMeshLeavesOut() {
    assertThat(render("podAnnotations.config\\.linkerd\\.io/skip-outbound-ports=443\\,9000"))
        .contains(
            "istio.io/excludeInboundPorts: \"2380\"",
            "istio.io/excludeOutboundPorts: \"2380\"",
            "linkerd.io/skip-inbound-ports: \"2380\"",
            "linkerd.io/skip-outbound-ports: 443,9000,2380\n");
    assertThat(render("externalEndpoints={http://a:2379}")).doesNotContain("2380");
  }

  @Test
  void aCreatedAccountHasItsAnnotationsAndChangingThemRestartsThePods() {
    String values =
        "fullnameOverride=etcd,serviceAccount.create=true,serviceAccount.annotations.role=";
    assertThat(render(values + "a"))
        .contains(
            "kind: ServiceAccount\nmetadata:\n  name: \"etcd\"",
            "{\"role\":\"a\"}",
            "serviceAccountName: \"etcd\"")
        .doesNotContain(podChecksum(values + "b"));
    assertThat(render("serviceAccountName=mine,serviceAccount=null"))
        .contains("serviceAccountName: \"mine\"")
        .doesNotContain("kind: ServiceAccount");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "=true",
        ".defragment.window=Sat 02:00-04:00",
        ".defragment.rule=dbQuotaUsage > 0.5"
      })
  void aPodWithMaintenanceKnowsItsMemberAndDataDirectory(String setting, @TempDir Path pod)
      throws IOException {
    String configuration =
        render("fullnameOverride=etcd,settings.maintenance" + setting)
            .replaceFirst("(?s).*fireweed.yaml: \\|\n(.*?)\n---.*", "$1");

    Settings settings =
        SettingsFile.read(
            Files.writeString(pod.resolve("fireweed.yaml"), configuration),
            Map.of("POD_NAME", "etcd-1"),
            _ -> Optional.empty());

    assertThat(settings.agent().maintenance().defragment()).isPresent();
    assertThat(settings.member().map(Settings.Member::name)).contains("etcd-1");
    assertThat(settings.member().map(Settings.Member::dataDir))
        .contains(Path.of("/var/lib/etcd/data"));
  }

  @Test
  void theRulesAreThoseOfThePackages() throws IOException {
    List<String> rules =
        Files.readAllLines(Checkout.root().resolve("packaging/monitoring/alerts.yaml")).stream()
            .filter(line -> !line.contains("journalctl"))
            .map(line -> line.replace("by (cluster", "by (namespace, cluster"))
            .toList();

    assertThat(render("monitoring.rules=true")).contains(rules).doesNotContain("journalctl");
  }

  private static String podChecksum(String values) {
    return render(values)
        .lines()
        .filter(line -> line.contains("pod-checksum"))
        .findFirst()
        .orElseThrow();
  }

  private static String render(String values) {
    return helm("template", values).requireSuccess().out();
  }

  private static ProgramRun helm(String verb, String values) {
    return helmWithOnly(verb, "%s=true,%s=true,%s".formatted(UNENCRYPTED, ANONYMOUS, values));
  }

  private static ProgramRun helmWithOnly(String verb, String values, String... flags) {
    Stream<String> words =
        Stream.of(
            HELM.toString(),
            verb,
            folder + "/fireweed-1.2.3.tgz",
            "--kube-version=1.34.3",
            "--set=repository=s3://backups/etcd," + values);
    return run(Stream.concat(words, Stream.of(flags)).toArray(String[]::new));
  }

  private static ProgramRun run(String... words) {
    return ProgramRun.of(List.of(words), Map.of(), Duration.ofMinutes(5));
  }
}
