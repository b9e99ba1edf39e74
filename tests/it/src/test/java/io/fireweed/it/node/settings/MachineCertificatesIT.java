package io.fireweed.it.node.settings;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static java.time.temporal.ChronoUnit.DAYS;
import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.agent.status.Coverage;
import io.fireweed.fixtures.Authority;
import io.fireweed.fixtures.FreePorts;
import io.fireweed.fixtures.KubeadmManifests;
import io.fireweed.format.fault.Code;
import io.fireweed.it.backup.RunningAgent;
import io.fireweed.it.node.site.Call;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.it.node.site.Site;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Certificates and other things that a running member does not miss, but a recovery would.
@Tag("recovery")
@Tag("release")
class MachineCertificatesIT extends Scenarios {
  private Authority authority;

  private interface Mistake {
    void make() throws IOException;
  }

  @BeforeEach
  void haveAnAuthority() throws IOException {
    authority = Authority.create(Files.createDirectory(file("issued")), "ca");
  }

  @Test
  @Tag("soak")
  void expiredPeerCertificatesAreReportedAndStopTheRecoveryBeforeItBegins() throws IOException {
    beginWithTls(2);
    assertThat(m1.fireweed("doctor").ends(0, "certificates are valid").text())
        .doesNotContain(Code.CERTIFICATE_UNUSABLE.tag());
    install(file("peer"), authority.issueExpired("member"));
    site.write("over-open-connections");
    m1.fireweed("doctor").ends(3, Code.CERTIFICATE_UNUSABLE, file("peer.crt") + " expired");
    site.lose(m2);
    site.awaitStaleBackup();
    m1.node("recover --timeout 5s").ends(4, Code.CERTIFICATE_UNUSABLE, "nothing was touched");
    assertThat(site.plans().all()).isEmpty();
    install(file("peer"), authority.issue("member"));
    site.recover();
    site.requireRecovered();
  }

  @Test
  void aPeerCertificateOfAnotherAuthorityIsNotCalledValid() throws IOException {
    beginWithTls(2);
    install(file("peer"), Authority.create(Files.createDirectory(file("x")), "ca").issue("member"));

    assertThat(m1.fireweed("doctor").ends(0, Code.CERTIFICATE_UNUSABLE, "TLS handshake").text())
        .doesNotContain("certificates are valid");
  }

  @Test
  void aRecoveryThatWaitsForAQuorumNamesTheFailingHandshake() throws IOException {
    beginWithTls(2);
    install(file("peer"), authority.issueExpired("member"));
    // The flags are in a script, so nothing shows the certificates until the members run again.
    m1.kill();
    site.lose(m2);
    site.awaitStaleBackup();
    List<Call> calls = site.all().stream().map(box -> box.node("recover --timeout 60s")).toList();
    calls.forEach(call -> call.says("TLS handshake").says("expired"));
    install(file("peer"), authority.issue("member"));
    site.finish(calls, 0);
    site.requireRecovered();
  }

  @Test
  void theOnlyMemberIsRecoveredWithAnExpiredPeerCertificate() throws IOException {
    beginWithTls(1);
    install(file("peer"), authority.issueExpired("member"));
    m1.fireweed("doctor").ends(0, Code.CERTIFICATE_UNUSABLE, "verdict  ready, but");
    site.lose(m1);
    site.awaitStaleBackup();
    site.recover();
    site.requireRecovered();
  }

  /// The rule: a recovery refuses nothing about this machine that `doctor` has not reported before
  /// the loss, in the same words.
  @Test
  void doctorReportsWhateverARecoveryWouldRefuseOfThisMachine() throws IOException {
    beginWithTls(2);
    Authority.Identity expired = authority.issueExpired("member");
    Authority.Identity early = authority.issueNotYetValid("member");
    Map<String, Mistake> mistakes = new LinkedHashMap<>();
    mistakes.put("expired", () -> install(file("peer"), expired));
    mistakes.put("not yet valid", () -> install(file("peer"), early));
    mistakes.put("empty", () -> Files.writeString(file("peer.crt"), ""));
    mistakes.put("no key", () -> Files.delete(file("peer.key")));
    mistakes.put("other key", () -> copy(authority.issue("other").keyFile(), file("peer.key")));
    mistakes.put("no authority", () -> Files.delete(file("peer-ca.crt")));
    mistakes.put("forced command", () -> m1.startWords = " --force-new-cluster");
    mistakes.put("no program", () -> Files.delete(file("bin/etcd-start")));
    mistakes.put("forced unit", () -> haveUnit(m1.data, "--force-new-cluster"));
    mistakes.put("other directory", () -> haveUnit(file("elsewhere"), ""));
    mistakes.put(
        "next certificate",
        () -> {
          install(file("next"), expired);
          haveUnit(m1.data, "--listen-peer-urls=https://a:1 --peer-cert-file=" + file("next.crt"));
        });
    Map<String, String> reports = new LinkedHashMap<>();
    for (Map.Entry<String, Mistake> mistake : mistakes.entrySet()) {
      Call doctor = runAfter(mistake.getValue(), "doctor");
      reports.put(mistake.getKey(), doctor.exitCode() == 3 ? doctor.text() : "ready");
    }
    site.lose(m2);
    site.awaitStaleBackup();
    SoftAssertions softly = new SoftAssertions();
    for (Map.Entry<String, Mistake> mistake : mistakes.entrySet()) {
      Call recovery = runAfter(mistake.getValue(), "node recover --timeout 1s");
      softly.assertThat(recovery.exitCode()).as(mistake.getKey() + ": " + recovery).isEqualTo(4);
      String refusal = recovery.text().replaceFirst("(?s).*\\] ([^\\n]*); nothing was .*", "$1");
      softly.assertThat(reports.get(mistake.getKey())).as(mistake.getKey()).contains(refusal);
    }
    softly.assertAll();
  }

  /// {@return a command that has ended on `m1`, where only that was wrong}
  private Call runAfter(Mistake mistake, String words) throws IOException {
    install(file("peer"), authority.issue("member"));
    copy(authority.certificateFile(), file("peer-ca.crt"));
    m1.startWords = "";
    haveProgram("etcd-start", "");
    haveUnit(m1.data, "");
    mistake.make();
    Path settings =
        Files.writeString(
            m1.home.resolve("unit.yaml"),
            Files.readString(m1.configure())
                .replace(
                    "sh \"" + m1.home.resolve("start") + "\"", "etcd-start systemctl start etcd"));
    Call call =
        site.call(
            words,
            Call.inside(
                List.of((words + " -c " + settings).split(" ")),
                Map.of("TMPDIR", m1.home.toString(), "PATH", file("bin") + ":/usr/bin:/bin")));
    int _ = call.exitCode();
    return call;
  }

  private void haveUnit(Path data, String flags) throws IOException {
    haveProgram(
        "systemctl",
        "echo 'ExecStart={ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd --data-dir=%s %s ; }'"
            .formatted(data, flags));
  }

  private void haveProgram(String name, String script) throws IOException {
    Files.setPosixFilePermissions(
        Files.writeString(
            Files.createDirectories(file("bin")).resolve(name), "#!/bin/sh\n" + script + "\n"),
        PosixFilePermissions.fromString("rwx------"));
  }

  @Test
  void underKubeadmABadCertificateOfTheApiServerIsReportedAndComesBackFromAnEarlierPoint()
      throws IOException {
    site.size = 1;
    m1.start();
    site.write("base");
    Path kit = file("kit");
    m1.fireweed("init --encrypt --output " + kit).ends(0);
    String flags = " -c " + haveControlPlane(Site.run("sed", "-n", "s/^#> //p", kit));
    Path served = m1.home.resolve("etc/kubernetes/pki/apiserver.crt");
    String good = Files.readString(served);
    m1.fireweed("backup" + flags).ends(0);
    Files.writeString(served, "");
    m1.fireweed("backup" + flags).ends(0);
    assertThat(m1.fireweed("doctor" + flags).ends(3, served + " is empty").text())
        .doesNotContain("@latest " + served);
    flags += " -i " + kit;
    m1.fireweed("doctor" + flags).ends(3, Code.CERTIFICATE_UNUSABLE, "files restore");
    Call refused = m1.fireweed("node recover" + flags).ends(4, served + " is empty");
    m1.follow(refused, "files restore").ends(0);
    assertThat(served).hasContent(good);
    assertThat(m1.fireweed("doctor" + flags).ends(0).text())
        .doesNotContain(Code.CERTIFICATE_UNUSABLE.tag());

    install(served.resolveSibling("apiserver"), authority.issueExpired("kube-apiserver"));
    m1.fireweed("doctor" + flags).ends(3, served + " expired", "kubeadm certs renew all");
    m1.fireweed("node recover" + flags).ends(4, served + " expired", "kubeadm certs renew all");
  }

  /// {@return the configuration of `m1` as a kubeadm machine, whose root is its home}
  private Path haveControlPlane(String encryption) throws IOException {
    Path pki = Files.createDirectories(m1.home.resolve("etc/kubernetes/pki"));
    Path manifests = Files.createDirectory(pki.resolveSibling("manifests"));
    install(pki.resolve("apiserver"), authority.issue("kube-apiserver"));
    // Nothing uses an old certificate that lies around.
    install(pki.resolve("unused"), authority.issueExpired("unused"));
    Path kubelet = Files.createDirectories(m1.home.resolve("var/lib/kubelet/pki"));
    install(kubelet.resolve("kubelet-client-2020"), authority.issueExpired("node"));
    Files.writeString(kubelet.resolveSibling("config.yaml"), "kind: KubeletConfiguration");
    Map<String, List<String>> pods =
        Map.of(
            "etcd",
            List.of(
                "--name=m1",
                "--data-dir=/var/lib/etcd",
                "--advertise-client-urls=" + m1.clientUrl,
                "--initial-advertise-peer-urls=" + m1.peerUrl),
            "kube-apiserver",
            List.of(
                "--tls-cert-file=/etc/kubernetes/pki/apiserver.crt",
                "--tls-private-key-file=/etc/kubernetes/pki/apiserver.key"),
            "kube-controller-manager",
            List.of(),
            "kube-scheduler",
            List.of());
    for (Map.Entry<String, List<String>> pod : pods.entrySet()) {
      Files.writeString(
          manifests.resolve(pod.getKey() + ".yaml"),
          KubeadmManifests.pod(
                  pod.getKey(),
                  pod.getKey(),
                  FreePorts.one(),
                  pod.getValue().toArray(String[]::new))
              .replace("/srv/etcd", m1.data.toString()));
    }
    return Files.writeString(
        m1.home.resolve("kubeadm.yaml"),
        "repository: '%s'\nmachine-id: %s\nbackup: {same-disk: accept, work-dir: work}\nkubeadm: etc/kubernetes\ncluster: {name: prod}\n%s"
            .formatted(site.repository, m1.id, encryption));
  }

  @Test
  void anApiServerBesideTheMemberIsCheckedToo() throws IOException {
    beginWithTls(1);
    install(file("apiserver"), authority.issueExpired("kube-apiserver"));
    haveProgram("kube-apiserver", "read line");
    Process server =
        new ProcessBuilder(
                file("bin/kube-apiserver").toString(),
                "--etcd-servers=" + site.url(m1.clientUrl),
                "--tls-cert-file=" + file("apiserver.crt"))
            .start();
    try (RunningAgent agent = m1.agent()) {
      m1.fireweed("doctor").ends(3, Code.CERTIFICATE_UNUSABLE, file("apiserver.crt") + " expired");
      agent.awaitLog(file("apiserver.crt") + " expired");
    } finally {
      server.destroy();
    }
  }

  @Test
  void theAgentWarnsThirtyDaysAheadUntilTheCertificateIsRenewed() throws IOException {
    beginWithTls(1);
    int port = FreePorts.one();
    m1.settings = "listen: 127.0.0.1:" + port;
    Instant now = Instant.now();
    Instant end = now.plus(29, DAYS);
    Predicate<Coverage> isQuiet = coverage -> coverage.warnings().isEmpty();
    try (RunningAgent agent = m1.agent().awaitWatching(1)) {
      assertThat(metrics(port)).contains("kind=\"certificate\"");
      install(file("peer"), authority.issueBetween(now.minus(336, DAYS), end));
      assertThat(agent.await(isQuiet.negate()).alarms()).isEmpty();
      agent.awaitLog(file("peer.crt") + " expires");
      m1.fireweed("status").ends(0, Code.CERTIFICATE_UNUSABLE);
      m1.fireweed("doctor").ends(0, Code.CERTIFICATE_UNUSABLE, "verdict  ready, but");
      List<String> lines = metrics(port).lines().toList();
      assertThat(lines).anyMatch(line -> line.matches(".*kind=\"certificate\".* 1"));
      assertThat(lines)
          .filteredOn(line -> line.contains("certificate_expiry") && line.contains("peer.crt"))
          .map(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
          .containsExactly((double) end.getEpochSecond());
      install(file("peer"), authority.issue("member"));
      agent.await(isQuiet);
    }
  }

  private static String metrics(int port) throws IOException {
    try (InputStream in =
        URI.create("http://127.0.0.1:" + port + "/metrics").toURL().openStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  /// The authorities of the peers include one that has expired, as they do after a change.
  private void beginWithTls(int size) throws IOException {
    install(file("server"), authority.issue("member"));
    install(file("peer"), authority.issue("member"));
    Instant now = Instant.now();
    Authority former =
        Authority.createBetween(file("issued"), "old", now.minus(99, DAYS), now.minus(9, DAYS));
    Files.writeString(
        file("peer-ca.crt"),
        Files.readString(former.certificateFile()) + Files.readString(authority.certificateFile()));
    site.size = size;
    site.scheme = "https";
    site.clusterSettings = ", tls: {cacert: '" + authority.certificateFile() + "'}";
    site.etcdFlags =
        "--cert-file %s --key-file %s --peer-cert-file %s --peer-key-file %s --peer-trusted-ca-file %s --peer-client-cert-auth"
            .formatted(
                file("server.crt"),
                file("server.key"),
                file("peer.crt"),
                file("peer.key"),
                file("peer-ca.crt"));
    site.begin();
    site.all().forEach(site::backup);
  }

  private Path file(String name) {
    return site.folder.resolve(name);
  }

  private static void install(Path stem, Authority.Identity identity) throws IOException {
    copy(identity.keyFile(), Path.of(stem + ".key"));
    copy(identity.certificateFile(), Path.of(stem + ".crt"));
  }

  private static void copy(Path from, Path to) throws IOException {
    Files.copy(from, to, REPLACE_EXISTING);
  }
}
