package io.fireweed.it.helm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fireweed.cli.command.CommandLine;
import io.fireweed.cli.command.Dialect;
import io.fireweed.cli.command.Terminal;
import io.fireweed.cli.fireweed.Fireweed;
import io.fireweed.client.Endpoint;
import io.fireweed.client.RefusedCertificate;
import io.fireweed.fixtures.EtcdPrograms;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.FreePorts;
import io.fireweed.fixtures.LoggedProcess;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.fixtures.Unencrypted;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.net.tls.TlsFiles;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The guide's change of the authority, on three members that share one folder as pods share their
/// Secret.
@Tag("chart")
@Tag("release")
class AuthorityChangeIT {
  private static final Duration PATIENCE = Duration.ofSeconds(Integer.getInteger("patience", 240));

  @TempDir Path folder;
  @TempDir Path secret;

  private final List<String> clientUrls = threeUrls();
  private final List<String> peerUrls = threeUrls();
  private final Map<Integer, LoggedProcess> members = new HashMap<>();
  private EtcdPrograms etcd;

  @BeforeEach
  void install() throws IOException {
    etcd = EtcdPrograms.assumeFrom("3.5");
    assumeTrue(shell("openssl version").exitCode() == 0, "openssl is not installed");
    GuideCertificates.make(folder, "shop");
    shell(Namespace.commands("Change the authority", "cat ")).requireSuccess();
    fillSecret("ca.crt", ".");
    Files.writeString(
        folder.resolve("fireweed.yaml"),
        """
        repository: %s
        machine-id: etcd-0
        backup: {work-dir: work}
        cluster:
          name: etcd
          endpoints: ['%s']
          tls: {cacert: %s/ca.crt, cert: %<s/tls.crt, key: %<s/tls.key}
        """
            .formatted(folder.resolve("bucket"), String.join("', '", clientUrls), secret));
    IntStream.range(0, 3).forEach(this::restart);
    fireweed("init").requireSuccess();
    IntStream.range(0, 3).forEach(this::awaitWrite);
  }

  @AfterEach
  void uninstall() {
    members.values().forEach(LoggedProcess::close);
  }

  @Test
  void aCertificateThatComesTooEarlyIsNamedAndTheOrderOfTheGuideWorks() throws IOException {
    fillSecret("both.crt", "new");
    ProgramRun refused = fireweed("backup");
    assertThat(refused.exitCode()).isNotZero();
    assertThat(refused.out())
        .contains(Code.CERTIFICATE_UNUSABLE.tag(), "only when it starts")
        .doesNotContain(Code.NO_QUORUM.tag());
    assertThat(findRefusalOfPeers()).isPresent();

    for (String step : Namespace.commands("Change the authority", "roll ").lines().toList()) {
      String[] words = step.split(" ", -1);
      fillSecret(words[1], words[2]);
      assertThat(findRefusalOfPeers()).as(step).isEmpty();
      for (int ordinal = 2; ordinal >= 0; ordinal--) {
        restart(ordinal);
        awaitWrite(ordinal);
      }
      fireweed("backup").requireSuccess();
    }

    fillSecret("both.crt", ".");
    assertThat(findRefusalOfPeers()).as("the old certificate").isPresent();
  }

  private void fillSecret(String authorities, String certificateFolder) throws IOException {
    Files.copy(
        folder.resolve(authorities), secret.resolve("ca.crt"), StandardCopyOption.REPLACE_EXISTING);
    for (String name : List.of("tls.crt", "tls.key")) {
      Files.copy(
          folder.resolve(certificateFolder).resolve(name),
          secret.resolve(name),
          StandardCopyOption.REPLACE_EXISTING);
    }
  }

  /// This is what a pod asks while it waits.
  private Optional<Finding> findRefusalOfPeers() {
    return RefusedCertificate.find(
        peerUrls.stream().map(Endpoint::parse).toList(),
        TlsFiles.trusting(secret.resolve("ca.crt"))
            .withIdentity(secret.resolve("tls.crt"), secret.resolve("tls.key")));
  }

  private void restart(int ordinal) {
    Optional.ofNullable(members.get(ordinal)).ifPresent(LoggedProcess::close);
    List<String> command =
        new ArrayList<>(
            List.of(
                etcd.etcd().toString(),
                "--name=m" + ordinal,
                "--data-dir=" + folder.resolve("m" + ordinal),
                "--listen-client-urls=" + clientUrls.get(ordinal),
                "--advertise-client-urls=" + clientUrls.get(ordinal),
                "--listen-peer-urls=" + peerUrls.get(ordinal),
                "--initial-advertise-peer-urls=" + peerUrls.get(ordinal),
                "--initial-cluster=m0=%s,m1=%s,m2=%s"
                    .formatted(peerUrls.get(0), peerUrls.get(1), peerUrls.get(2))));
    for (String prefix : List.of("--", "--peer-")) {
      command.add(prefix + "client-cert-auth");
      command.add(prefix + "trusted-ca-file=" + secret.resolve("ca.crt"));
      command.add(prefix + "cert-file=" + secret.resolve("tls.crt"));
      command.add(prefix + "key-file=" + secret.resolve("tls.key"));
    }
    members.put(ordinal, LoggedProcess.start(command, folder.resolve("m" + ordinal + ".log")));
  }

  private void awaitWrite(int ordinal) {
    List<String> put =
        List.of(
            "put",
            "a",
            "b",
            "--endpoints=" + clientUrls.get(ordinal),
            "--cacert=" + secret.resolve("ca.crt"),
            "--cert=" + secret.resolve("tls.crt"),
            "--key=" + secret.resolve("tls.key"));
    Eventually.within(
        PATIENCE, () -> etcd.etcdctl(put).toString(), () -> etcd.etcdctl(put).exitCode() == 0);
  }

  private ProgramRun fireweed(String verb) {
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    PrintStream stream = new PrintStream(printed, true, StandardCharsets.UTF_8);
    int exitCode =
        new CommandLine(
                Fireweed.program(),
                Dialect.FIREWEED,
                new Terminal(stream, stream, false, Unencrypted.VARIABLES))
            .run(verb, "-c", folder.resolve("fireweed.yaml").toString());
    return new ProgramRun(List.of(verb), exitCode, printed.toString(StandardCharsets.UTF_8), "");
  }

  private ProgramRun shell(String script) {
    return ProgramRun.of(
        List.of("sh", "-ec", "cd \"$0\"; " + script, folder.toString()), Map.of(), PATIENCE);
  }

  private static List<String> threeUrls() {
    return Stream.generate(() -> "https://127.0.0.1:" + FreePorts.one()).limit(3).toList();
  }
}
