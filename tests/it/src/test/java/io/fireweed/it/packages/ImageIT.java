package io.fireweed.it.packages;

import static io.fireweed.it.packages.BuiltPackages.here;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fireweed.fixtures.FreePorts;
import io.fireweed.fixtures.LoggedProcess;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.it.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The images, and the tarball for arm64.
@Tag("packages")
@Tag("release")
class ImageIT {
  private static final int STRANGER = 4711;
  private static final Path QEMU = Path.of("/usr/lib/binfmt.d/qemu-aarch64.conf");

  /// From Linux 6.7 on, a user namespace has its own list of emulators.
  private static final String EMULATING =
      """
      mount -t binfmt_misc none /proc/sys/fs/binfmt_misc
      cat "$0" >/proc/sys/fs/binfmt_misc/register
      exec "$@"
      """;

  /// A member takes a key, is backed up by way of rclone, and restored; no `/tmp` is writable.
  private static final String ROUND_TRIP =
      """
      cd /data
      etcd --data-dir member >member.log 2>&1 &
      until grep -qs 'ready to serve' member.log; do
        kill -0 $! || { cat member.log; exit 1; }
        sleep 0.2
      done
      grep -q libnetty_transport_native_epoll /proc/$!/maps
      etcdctl --dial-timeout 5m --command-timeout 5m put "$(printf 'gr\\303\\274n')" hello
      printf '[here]\\ntype = local\\n' >rclone.conf
      cat >fireweed.yaml <<END
      repository: rclone:here:/data/repository
      rclone-conf: rclone.conf
      cluster: {name: prod, endpoints: ["http://127.0.0.1:2379"]}
      machine-id: m
      backup: {work-dir: work}
      END
      fireweed init repository --encrypt=false --output kit
      # Under emulation on a busy machine, the first connection may take too long.
      for try in 1 2 3 4 5; do ! fireweed backup -c fireweed.yaml || break; done
      kill $!
      fireweed restore file:repository@latest --members m=http://localhost:2380 --output-dir back
      fireweed get back/m "$(printf 'gr\\303\\274n')" --value-only
      """;

  private static UnpackedImage image;

  @TempDir Path folder;
  private Path data;
  private Container container;

  @BeforeAll
  static void unpack(@TempDir Path scratch) throws IOException {
    image = UnpackedImage.assume(scratch);
  }

  @BeforeEach
  void mountData() throws IOException {
    data = Files.createDirectory(folder.resolve("data"));
    Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwxrwxrwx"));
    container = image.container().as(STRANGER).mounting(data, "/data");
  }

  @Test
  void archiveCarriesItsNameAndItsSum() {
    String file = image.archive().getFileName().toString();
    String version = file.replaceAll("^fireweed-|-linux-.*", "");
    String named = "oci-archive:" + image.archive() + ":localhost/fireweed:" + version;
    assertThat(here("skopeo", "inspect", named).requireSuccess().out())
        .contains("\"Os\": \"linux\"");
    String packages = image.archive().getParent().toString();
    assertThat(here("env", "-C", packages, "sha256sum", "-c", "SHA256SUMS").requireSuccess().out())
        .contains(file + ": OK");
  }

  @Test
  void entryPointRunsWithoutCapabilitiesOnAReadOnlyRoot() {
    assertThat(image.entryPoint()).containsExactly("fireweed");
    for (Container one : List.of(container, image.container())) {
      assertThat(shell(one, "grep CapEff /proc/self/status; ! touch /tmp/x")).endsWith("00000000");
      ProgramRun run = one.run("fireweed", "--version").requireSuccess();
      assertThat(run.out()).startsWith("fireweed version");
      assertThat(run.err()).isEmpty();
    }
  }

  @Test
  void everyProgramStartsFromItsCache() {
    Container telling = container.with("FIREWEED_JAVA_OPTS", "-Xlog:class+load");
    for (String program : List.of("etcd", "etcdctl", "etcdutl", "fireweed")) {
      assertThat(shell(telling, "/usr/local/bin/" + program + " --version | grep command.Terminal"))
          .as(program)
          .contains("shared objects file");
    }
  }

  @Test
  void strangerBacksUpAndRestoresWithoutATemporaryFolder() {
    assertThat(offline(List.of(), container, ROUND_TRIP)).endsWith("hello");

    String[] get = {"fireweed", "get", "file:/data/repository@latest", "absent"};
    assertThat(container.run(get).err()).contains("/tmp cannot be written", "mount a writable");
    String[] list = {"fireweed", "ls", "file:/data/repository@latest"};
    for (Container roomy :
        List.of(container.mounting(data, "/tmp"), container.with("TMPDIR", "/data"))) {
      ProgramRun run = roomy.run(list).requireSuccess();
      assertThat(run.out()).contains("grün");
      assertThat(run.err()).doesNotContain("cannot be written");
    }
  }

  @Test
  void memberAsProcessOneEndsOnSigterm() {
    String client = "http://127.0.0.1:" + FreePorts.one();
    String peer = "http://127.0.0.1:" + FreePorts.one();
    List<String> command =
        List.of(
            "etcd",
            "--data-dir=/data/member",
            "--listen-client-urls=" + client,
            "--advertise-client-urls=" + client,
            "--listen-peer-urls=" + peer);
    try (LoggedProcess member = container.start(command, folder.resolve("log"))) {
      member.awaitLog("ready to serve");
      Container.terminate(member);
      assertThat(member.awaitEnd()).isIn(0, 143);
    }
  }

  @Test
  void heapIsHalfOfTheLimitUpToWhatAProgramMayTakeElsewhere() throws IOException {
    assertThat(heapsMebibytes(128)).containsExactly(64L, 64L, 64L, 64L, 64L);
    assertThat(heapsMebibytes(1024)).containsExactly(512L, 512L, 512L, 512L, 256L);
    assertThat(heapsMebibytes(1 << 20).getLast()).isEqualTo(256);
  }

  @Test
  void authoritiesAreMozillasAndEveryPackageHasItsLicence() {
    assertThat(shell(container, "find /etc /usr /opt -name '*.crt' -o -name cacerts"))
        .isEqualTo("/etc/ssl/certs/ca-certificates.crt");
    assertThat(Integer.parseInt(shell(container, "grep -c BEGIN /etc/ssl/certs/*.crt")))
        .isGreaterThan(100);
    String licensed =
        """
        for package in $(sed -n 's/^Package: //p' /var/lib/dpkg/status); do
          test -s /usr/share/doc/$package/copyright
          echo $package
        done
        """;
    assertThat(shell(container, licensed).lines()).contains("busybox", "libc6", "rclone");
  }

  @Test
  void everyToolOfTheShellIsInBusybox() {
    List<String> linked =
        shell(container, "cd /usr/bin; for f in *; do [ ! -L $f ] || echo $f; done")
            .lines()
            .toList();
    assertThat(shell(container, "busybox --list").lines()).containsAll(linked);
  }

  @Test
  void arm64StartsUnderEmulation() throws IOException {
    assertThat(emulate("fireweed version")).startsWith("aarch64").contains(Checkout.version());
  }

  @Test
  @Tag("soak")
  void arm64BacksUpAndRestoresUnderEmulation() throws IOException {
    assertThat(emulate(ROUND_TRIP)).startsWith("aarch64").endsWith("hello");
  }

  private String emulate(String script) throws IOException {
    List<String> emulating =
        List.of("unshare", "--map-root-user", "--mount", "sh", "-ec", EMULATING, QEMU.toString());
    List<String> trial = new ArrayList<>(emulating);
    trial.add("true");
    assumeTrue(
        here(trial.toArray(String[]::new)).exitCode() == 0, "needs qemu-user-static and Linux 6.7");
    UnpackedImage arm = UnpackedImage.assumeIn(image.archive().resolveSibling("aarch64"), folder);
    // The second compiler would take most of the emulated time.
    Container emulated =
        arm.container()
            .mounting(data, "/data")
            .with("FIREWEED_JAVA_OPTS", "-XX:TieredStopAtLevel=1");
    return offline(emulating, emulated, "uname -m\n" + script);
  }

  private List<Long> heapsMebibytes(long limitMebibytes) throws IOException {
    String script =
        """
        for program in etcd 'fireweed run' 'fireweed backup' 'fireweed status' etcdctl; do
          FIREWEED_JAVA_OPTS=-XX:+PrintFlagsFinal $program --help >/data/flags
          awk '$2 == "MaxHeapSize" { print $4 }' /data/flags
        done
        """;
    return shell(container.seeingMemoryLimit(limitMebibytes << 20, folder), script)
        .lines()
        .map(bytes -> Long.parseLong(bytes) >> 20)
        .toList();
  }

  /// Runs a script in a network of its own, below the command `around`.
  private static String offline(List<String> around, Container where, String script) {
    List<String> command = new ArrayList<>(around);
    command.addAll(List.of("unshare", "--net", "sh", "-ec", "ip link set lo up; exec \"$@\"", "-"));
    command.addAll(where.commandLine(List.of("sh", "-ec", script)));
    return ProgramRun.of(command, Map.of(), Duration.ofMinutes(15)).requireSuccess().out().strip();
  }

  private static String shell(Container where, String script) {
    return where.run("sh", "-ec", script).requireSuccess().out().strip();
  }
}
