package io.fireweed.it.packages;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.TestTier;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The packages in the hands of an operator who has the manual and nothing else.
@Tag("packages")
@Tag("release")
class PackagesIT {

  private static final String NOBODY = "setpriv --reuid nobody --regid nogroup --clear-groups ";
  private static final String DEBIANS =
      """
      apt-get update
      apt-get install -y etcd-server etcd-client
      etcdctl put greeting hello
      """;
  private static final String READ = "etcdctl get greeting --print-value-only";
  private static final String PID = "systemctl is-active etcd; cat /run/etcd.pid";

  private static BuiltPackages packages;

  @TempDir Path folder;
  private DebianMachine machine;

  @BeforeAll
  static void build(@TempDir Path scratch) {
    packages = TestTier.isSoak() ? BuiltPackages.assumeFromClone(scratch) : BuiltPackages.assume();
  }

  @BeforeEach
  void boot() throws IOException {
    machine = new DebianMachine(packages.root(), packages.folder(), folder);
    machine.run("! command -v java");
  }

  @AfterEach
  void shutDown() throws IOException {
    machine.close();
  }

  @Test
  @Tag("soak")
  void toolsRestoreADebianEtcdThatTheirInstallationLeftRunning() throws IOException {
    machine.run(DEBIANS);
    String pid = machine.run(PID);
    assertThat(follow(InstallPage.SUMS).lines())
        .filteredOn(line -> line.matches(".*([.]deb|-linux-.*[.]tar[.]gz): OK"))
        .hasSize(3);
    follow(InstallPage.TOOLS);
    follow(InstallPage.BACK_UP);
    assertThat(machine.run(PID)).isEqualTo(pid);
    assertThat(machine.run("etcd --version")).doesNotContain("Fireweed");
    machine.run(
        """
        systemctl stop etcd
        rm -r /var/lib/etcd/default
        fireweed restore /var/backups/etcd.db --members m=http://localhost:2380 --format 3.4 \
          --output-dir /srv/restored
        mv /srv/restored/m*/ /var/lib/etcd/default
        chown -R etcd /var/lib/etcd
        systemctl start etcd
        """);
    assertThat(machine.run(READ)).isEqualTo("hello");
  }

  @Test
  void theServiceBacksUpFromPackageKitAndTarball() throws IOException {
    machine.run(DEBIANS);
    follow(InstallPage.TOOLS);
    assertThat(machine.run("stat -c %a /etc/fireweed/fireweed.yaml")).isEqualTo("600");
    assertThat(
            machine.run(
                "systemd-analyze verify --man=no fireweed-{agent.service,backup.{service,timer}} 2>&1"))
        .isEmpty();
    machine.run("! systemctl is-enabled fireweed-backup.timer fireweed-agent");
    assertThat(machine.run("ls /usr/share/fireweed").lines())
        .contains("alerts.yaml", "dashboard.json");
    machine.run(
        """
        sed -i -E 's/^#(repository|cluster|  name|  endpoints)/\\1/' /etc/fireweed/fireweed.yaml
        echo 'machine-id: m' >>/etc/fireweed/fireweed.yaml
        echo 'backup: {same-disk: accept}' >>/etc/fireweed/fireweed.yaml
        fireweed init --output /srv/recovery-kit.txt
        systemctl enable fireweed-backup.timer fireweed-agent
        fireweed kit --output /srv/kit.tar.gz
        """);
    requireBackupBy("/lib/systemd/system");

    machine.run("apt-get purge -y fireweed");
    assertThat(machine.run("find /etc -name 'fireweed*'")).isEmpty();
    machine.run(
        "cd /srv; tar -xzf kit.tar.gz; ./install; cp -a /usr/local/lib/fireweed '/opt/a copy'");
    assertThat(isCached("fireweed", "")).isTrue();
    requireBackupBy("/etc/systemd/system");

    machine.run("rm -r /usr/local/{bin,lib}/fireweed");
    follow(InstallPage.TARBALL);
    requireBackupBy("/opt/fireweed/share/systemd");
    machine.run("cd /opt/fireweed/share; ls systemd/fireweed-agent.service fireweed/alerts.yaml");
  }

  @Test
  void theServiceRecoversDebiansEtcdAndTheGuardKeepsTheOldOneDown() throws IOException {
    machine.run(DEBIANS);
    follow(InstallPage.TOOLS);
    assertThat(machine.run("systemctl is-enabled fireweed-{guard,recover,restore,join}").lines())
        .containsExactly("enabled", "static", "static", "static");
    assertThat(
            machine.run(
                "systemd-analyze verify --man=no {etcd,fireweed-{guard,recover,restore,join}}.service 2>&1"))
        .doesNotContain("fireweed");
    machine.run(
        """
        systemctl restart etcd
        sed -i -E 's/^#(repository|cluster|  name|  endpoints|member)/\\1/' /etc/fireweed/fireweed.yaml
        sed -i "s/name: m1/name: '$HOSTNAME'/" /etc/fireweed/fireweed.yaml
        echo 'machine-id: m' >>/etc/fireweed/fireweed.yaml
        echo 'backup: {same-disk: accept}' >>/etc/fireweed/fireweed.yaml
        fireweed init --encrypt=false --output /srv/recovery-kit.txt
        fireweed backup
        etcdctl put greeting later
        systemctl stop etcd
        """);
    machine.run(new Unit(machine.file("/lib/systemd/system/fireweed-recover.service")).script(""));
    assertThat(machine.run(READ)).isEqualTo("later");

    machine.run(
        "systemctl stop etcd; cd /var/lib/etcd; mv default new; mv default.before-* default; chown -R etcd: default");
    assertThat(machine.run("! systemctl start etcd 2>&1")).contains("has replaced");
    machine.run("apt-get remove -y fireweed; systemctl start etcd");
    assertThat(machine.run("find /etc/systemd /lib/systemd -name 'fireweed*'")).isEmpty();

    follow(InstallPage.TOOLS);
    machine.run("systemctl is-enabled fireweed-guard; systemctl disable fireweed-guard");
    machine.run(
        "dpkg -i fireweed_*.deb; systemctl is-active etcd; ! systemctl is-enabled fireweed-guard");
  }

  @Test
  void dataOutlivesLossUpgradeAndPurge() throws IOException {
    follow(InstallPage.SERVER);
    assertThat(machine.run("stat -c '%U %a' /var/lib/etcd")).isEqualTo("etcd 700");
    assertThat(machine.run("systemd-analyze verify --man=no etcd.service 2>&1")).isEmpty();
    assertThat(machine.run("cat /proc/$(cat /run/etcd.pid)/maps")).contains(".aot");
    follow(InstallPage.SLOW_START);
    follow(InstallPage.HARDWARE);
    machine.run("etcdctl put greeting hello");
    follow(InstallPage.BACK_UP);
    machine.run("kill -9 $(cat /run/etcd.pid); rm -r /var/lib/etcd/default");
    follow(InstallPage.RESTORE);
    assertThat(machine.run(READ)).isEqualTo("hello");

    String pid = machine.run(PID);
    makeNextReleaseWithTheOldCaches();
    machine.run("cd /srv/next\n" + InstallPage.UPGRADE.commands());
    assertThat(machine.run("fireweed --version")).contains("NEXT files");
    assertThat(machine.run(PID)).isNotEqualTo(pid);
    follow(InstallPage.UPGRADE);
    assertThat(machine.run("fireweed --version")).contains("etcd files");
    assertThat(machine.run("dpkg --verify fireweed fireweed-etcd")).isEmpty();

    follow(InstallPage.UNINSTALL);
    machine.run("test ! -e /usr/lib/fireweed; ! systemctl is-active etcd");
    follow(InstallPage.SERVER);
    assertThat(machine.run(READ)).isEqualTo("hello");
  }

  @Test
  @Tag("soak")
  void dataAndSettingsOutliveTheWayFromDebiansEtcdAndBack() throws IOException {
    machine.run(DEBIANS);
    follow(InstallPage.CONFIGURE);
    follow(InstallPage.SERVER);
    machine.run("apt-get purge -y etcd-server; systemctl is-enabled etcd; systemctl restart etcd");
    assertThat(machine.run("cat /run/etcd.log")).contains("Fireweed", "4294967296");
    assertThat(machine.run(READ)).isEqualTo("hello");
    machine.run("etcdctl put greeting again");
    follow(InstallPage.GO_BACK);
    follow(InstallPage.UNINSTALL);
    machine.run("systemctl is-enabled etcd");
    assertThat(machine.run("cat /run/etcd.log")).contains("4294967296").doesNotContain("Fireweed");
    assertThat(machine.run(READ)).isEqualTo("again");

    machine.run("apt-get install -y --purge ./*.deb; systemctl restart etcd");
    assertThat(machine.run("cat /run/etcd.log")).contains("Fireweed", "4294967296");
    assertThat(machine.run(READ)).isEqualTo("again");
  }

  @Test
  void tarballServesAUserWhoCannotWriteThere() throws IOException {
    follow(InstallPage.TARBALL);
    String job =
        """
        bash -ex <<'END'
        cd /var/tmp
        PATH=/opt/fireweed/bin:$PATH
        export ETCDCTL_ENDPOINTS=https://localhost:2379 ETCDCTL_INSECURE_SKIP_TLS_VERIFY=true
        export ETCDCTL_INSECURE_TRANSPORT=false
        start() {
          etcd --data-dir $1 --auto-tls --listen-client-urls $ETCDCTL_ENDPOINTS \
            --advertise-client-urls $ETCDCTL_ENDPOINTS >$1.log 2>&1 &
          until grep -qs 'ready to serve' $1.log; do kill -0 $!; sleep 0.1; done
        }
        start lost
        etcdctl put $'gr\\303\\274n' hello
        etcdctl user add root:secret
        etcdctl snapshot save saved.db
        kill -9 $!; wait; rm -r lost
        etcdutl snapshot restore saved.db --data-dir restored
        start restored
        grep -q '[.]aot' /proc/$!/maps
        etcdctl get $'gr\\303\\274n'
        END
        """;
    assertThat(machine.run(NOBODY + job)).endsWith("grün\nhello");
    assertThat(machine.run("cd /opt/fireweed; cat share/doc/fireweed/copyright; ls runtime/legal"))
        .contains("netty-common", "Svelte", "uPlot", "java.base");
    assertThat(machine.run("ls /opt/fireweed/runtime/lib/security"))
        .contains("public-authorities.pem")
        .doesNotContain("cacerts");
  }

  @Test
  @Tag("soak")
  void cacheIsUsedWhereverItIsWholeAndNowhereElse() throws IOException {
    follow(InstallPage.TARBALL);
    machine.run("cp -a /opt/fireweed '/opt/a copy'");
    for (String program : List.of("etcd", "etcdctl", "etcdutl", "fireweed")) {
      assertThat(isCached(program, "")).as(program).isTrue();
    }
    assertThat(machine.run("FIREWEED_JAVA_OPTS=-Xlog:exceptions '/opt/a copy/bin/etcdctl' version"))
        .as("failed searches for the jars of the training")
        .doesNotContain("UnixException");
    machine.run(
        "FIREWEED_JAVA_OPTS=-Xlog:class+load:file=/var/tmp/stores /opt/fireweed/bin/fireweed points --help s3://b");
    assertThat(machine.run("grep -E '[.](S3Client|BlobContainerClient) ' /var/tmp/stores").lines())
        .hasSize(2)
        .allMatch(line -> line.contains("shared objects file"));
    assertThat(isCached("etcd", "-XX:MaxRAM=512g")).isTrue();
    assertThat(isCached("etcd", "-XX:UseAVX=0 -XX:UseSSE=2")).isTrue();
    assertThat(machine.run("FIREWEED_JAVA_OPTS='-Xlog:aot*=debug' /opt/fireweed/bin/etcd -version"))
        .doesNotContainPattern("Loaded \\d+ AOT code entries");
    for (String options :
        List.of("-Xshare:off", "-XX:+UseZGC -XX:-UseG1GC", "-Xmx40g -XX:-UseCompressedOops")) {
      assertThat(isCached("etcd", options)).as(options).isFalse();
    }
    for (String damage :
        List.of(
            "echo damage | dd of=$1 seek=9000 conv=notrunc", "truncate -s 1000000 $1", "rm $1")) {
      machine.run("cd '/opt/a copy'; set -- cache/*/offline-*; " + damage);
      assertThat(isCached("etcdutl", "")).as(damage).isFalse();
    }
    machine.run("touch '/opt/a copy'/lib/fireweed-cli-*");
    assertThat(isCached("etcd", "")).isFalse();
  }

  private void requireBackupBy(String units) throws IOException {
    Unit service = new Unit(machine.file(units + "/fireweed-backup.service"));
    machine.run("etcdctl put units " + units + "; " + service.script(""));
    String read =
        " fireweed get file:/mnt/backup/etcd@latest units --identity /srv/recovery-kit.txt";
    assertThat(machine.run(service.value("Environment") + read)).contains(units);
  }

  /// Either way the program must answer, and print nothing else.
  private boolean isCached(String program, String options) {
    String call =
        "FIREWEED_JAVA_OPTS='%s -Xlog:class+load:file=/var/tmp/loaded' %s'/opt/a copy/bin/%s'"
            .formatted(options, NOBODY, program);
    assertThat(machine.run(call + " --version 2>&1")).startsWithIgnoringCase(program + " version");
    return machine.run("grep command.Terminal /var/tmp/loaded").contains("shared objects file");
  }

  private void makeNextReleaseWithTheOldCaches() throws IOException {
    machine.run("mkdir /srv/next; for d in *.deb; do dpkg-deb -R $d /srv/next/${d%%_*}; done");
    String jar = machine.run("ls /srv/next/fireweed/usr/lib/fireweed/lib/fireweed-cli-*");
    Path copy = Files.copy(machine.file(jar), folder.resolve("next.jar"));
    try (FileSystem classes = FileSystems.newFileSystem(copy)) {
      Path verb = classes.getPath("io/fireweed/cli/fireweed/setup/VersionVerb.class");
      String bytes = Files.readString(verb, ISO_8859_1).replace("etcd files", "NEXT files");
      Files.writeString(verb, bytes, ISO_8859_1);
    }
    Files.write(machine.file(jar), Files.readAllBytes(copy));
    machine.run(
        """
        cd /srv/next
        sed -i 's/^Version: /&9/; s/fireweed (= /&9/' */DEBIAN/control
        for tree in */; do dpkg-deb -Znone --build $tree .; done
        """);
  }

  private String follow(InstallPage section) throws IOException {
    return machine.run(section.commands());
  }
}
