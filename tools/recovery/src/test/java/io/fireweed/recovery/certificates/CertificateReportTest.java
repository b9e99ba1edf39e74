package io.fireweed.recovery.certificates;

import static java.time.temporal.ChronoUnit.DAYS;
import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.Authority;
import io.fireweed.fixtures.KubeadmManifests;
import io.fireweed.kubernetes.kubeadm.KubeadmFolder;
import io.fireweed.recovery.certificates.CertificateFlaw.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("recovery")
class CertificateReportTest {
  private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");

  @TempDir Path folder;
  private Authority authority;

  @BeforeEach
  void haveAnAuthority() {
    authority = Authority.createBetween(folder, "ca", day(-1000), day(1000));
  }

  @ParameterizedTest
  @CsvSource({"P365D, P30D", "P300D, P30D", "P90D, P9D", "PT10H, PT1H"})
  void theNoticeIsThirtyDaysOrATenthOfAShortLife(Duration life, Duration notice) {
    Instant end = NOW.plus(life);
    CertificateUse use = useOf(authority.issueBetween(NOW, end), authority.certificateFile());
    assertThat(kindsAt(use, NOW.minusSeconds(1))).containsExactly(Kind.NOT_YET_VALID);
    assertThat(kindsAt(use, NOW)).isEmpty();
    assertThat(kindsAt(use, end.minus(notice).minusSeconds(1))).isEmpty();
    assertThat(kindsAt(use, end.minus(notice))).containsExactly(Kind.EXPIRING);
    assertThat(kindsAt(use, end)).containsExactly(Kind.EXPIRING);
    assertThat(kindsAt(use, end.plusSeconds(1))).containsExactly(Kind.EXPIRED);
  }

  @Test
  void anExpiredAuthorityCountsOnlyIfItHasSignedOrIsAlone() throws IOException {
    Authority old = Authority.createBetween(folder, "old", day(-1000), day(-1));
    Authority third = Authority.createBetween(folder, "third", day(-1000), day(1000));
    Path both = joined("both.crt", old.certificateFile(), authority.certificateFile());
    assertThat(kindsAt(useOf(valid(authority), both), NOW)).isEmpty();
    assertThat(kindsAt(useOf(valid(third), both), NOW)).isEmpty();
    assertThat(textsOf(useOf(valid(old), both)))
        .containsExactly("the authority " + both + " expired at " + day(-1));
    assertThat(kindsAt(useOf(valid(third), old.certificateFile()), NOW))
        .containsExactly(Kind.EXPIRED);
  }

  @Test
  void anExpiredAuthorityBehindTheCertificateCountsIfItHasSigned() throws IOException {
    Authority old = Authority.createBetween(folder, "old", day(-1000), day(-1));
    for (Authority signer : List.of(authority, old)) {
      Authority.Identity own = valid(signer);
      Files.writeString(
          own.certificateFile(),
          Files.readString(own.certificateFile()) + Files.readString(old.certificateFile()));
      assertThat(kindsAt(useOf(own, authority.certificateFile()), NOW))
          .isEqualTo(signer.equals(old) ? List.of(Kind.EXPIRED) : List.of());
    }
  }

  @Test
  void aFileThatIsCutOrIsADirectoryIsNamed() throws IOException {
    Authority.Identity own = valid(authority);
    CertificateUse use = useOf(own, authority.certificateFile());
    for (Path file : List.of(own.certificateFile(), own.keyFile())) {
      byte[] whole = Files.readAllBytes(file);
      for (int length = 0; length < whole.length - 30; length += 13) {
        Files.write(file, Arrays.copyOf(whole, length));
        assertThat(textsOf(use)).singleElement().asString().contains(file.toString());
      }
      Files.write(file, whole);
    }
    Files.delete(own.keyFile());
    Files.createDirectory(own.keyFile());
    assertThat(kindsAt(use, NOW)).containsExactly(Kind.UNREAD);
  }

  @Test
  void underKubeadmOnlyTheCertificatesInUseCount() throws IOException {
    KubeadmFolder kubeadm = new KubeadmFolder(folder.resolve("etc/kubernetes"));
    Path pki = Files.createDirectories(kubeadm.path().resolve("pki"));
    Files.createDirectories(kubeadm.manifests());
    Path expired = authority.issueBetween(day(-9), day(-1)).certificateFile();
    for (String name : List.of("server.crt", "peer.crt", "unused.crt")) {
      Files.copy(expired, pki.resolve(name));
    }
    Files.writeString(
        pki.resolve("scheduler.conf"),
        "users:\n- name: a\n  user:\n    client-certificate-data: "
            + Base64.getEncoder().encodeToString(Files.readAllBytes(expired))
            + "\n");
    Files.writeString(pki.resolve("manager.conf"), "users:\n- name: a\n  user: {token: t}\n");
    pod(kubeadm, "kube-scheduler", "--kubeconfig=/etc/kubernetes/pki/scheduler.conf");
    pod(kubeadm, "kube-controller-manager", "--kubeconfig=/etc/kubernetes/pki/manager.conf");
    pod(
        kubeadm,
        "etcd",
        "--listen-client-urls=http://127.0.0.1:2379",
        "--cert-file=/etc/kubernetes/pki/server.crt",
        "--listen-peer-urls=https://127.0.0.1:2380",
        "--peer-cert-file=/etc/kubernetes/pki/peer.crt");
    assertThat(CertificateReport.of(UsedCertificates.ofKubeadm(kubeadm), NOW).flaws())
        .allMatch(flaw -> flaw.kind() == Kind.EXPIRED)
        .map(CertificateFlaw::file)
        .containsExactly(pki.resolve("peer.crt"), pki.resolve("scheduler.conf"));
  }

  private static void pod(KubeadmFolder kubeadm, String name, String... flags) throws IOException {
    Files.writeString(
        kubeadm.manifests().resolve(name + ".yaml"), KubeadmManifests.pod(name, name, 1, flags));
  }

  private Path joined(String name, Path first, Path second) throws IOException {
    return Files.writeString(
        folder.resolve(name), Files.readString(first) + Files.readString(second));
  }

  private static Authority.Identity valid(Authority signer) {
    return signer.issueBetween(day(-100), day(100));
  }

  private static Instant day(int fromNow) {
    return NOW.plus(fromNow, DAYS);
  }

  private static CertificateUse useOf(Authority.Identity own, Path authorities) {
    return new CertificateUse(
        CertificateUse.Role.ETCD_TO_PEERS,
        CertificateUse.Issuer.OPERATOR,
        own.certificateFile(),
        Optional.of(own.keyFile()),
        Optional.of(authorities));
  }

  private static List<Kind> kindsAt(CertificateUse use, Instant time) {
    return CertificateReport.of(List.of(use), time).flaws().stream()
        .map(CertificateFlaw::kind)
        .toList();
  }

  private static List<String> textsOf(CertificateUse use) {
    return CertificateReport.of(List.of(use), NOW).flaws().stream()
        .map(CertificateFlaw::text)
        .toList();
  }
}
