package io.fireweed.it.discover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fireweed.fixtures.EtcdPrograms;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.Unencrypted;
import io.fireweed.format.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A machine is neither `ready` nor `covered` while the loss of its disk would lose the cluster.
@Tag("operation")
@Tag("release")
class OneEventIT {
  private static final String CONFIGURATION = "/etc/fireweed/fireweed.yaml";
  private static final String DISCOVER = "fireweed init /mnt/backup/etcd --discover";
  private static final String INIT = DISCOVER + " --output recovery-kit.txt";
  private static final String KIT = " --identity recovery-kit.txt";
  private static final String ETCD = "exec etcd --data-dir /var/lib/etcd";
  private static final String BY_HAND =
      "repository: /mnt/backup/etcd\ncluster: {name: prod, endpoints: '127.0.0.1:2379'}\n"
          + Unencrypted.SETTING;
  private static final String UNIT = "/etc/systemd/system/etcd.service";
  private static final String KEYS = "/var/lib/kubernetes/keys.yaml";
  private static final String SAME_DISK = "[repository-on-data-disk]";
  private static final String KEY_MISSING = "[api-server-key-missing]";

  @TempDir Path folder;
  @AutoClose private IsolatedMachine machine;

  @BeforeEach
  void boot() throws IOException {
    machine = new IsolatedMachine(folder, EtcdPrograms.assumeFrom("3.4"));
  }

  @Test
  void anUnmountedBackupDiskIsNotReadyUntilTheSettingAcceptsIt() throws IOException {
    unmountTheBackupDisk();
    machine.startUnit("etcd", ETCD);

    assertThat(machine.attempt(INIT).requireExit(3).err())
        .contains("saved revision 1", SAME_DISK, "verdict  not ready");
    assertThat(machine.attempt("fireweed status").requireExit(3).out())
        .contains(SAME_DISK, "backup.same-disk: accept");

    machine.run("echo 'backup: {same-disk: accept}' >>" + CONFIGURATION);
    assertThat(machine.run(DISCOVER + KIT).err())
        .contains("verdict  ready")
        .doesNotContain(SAME_DISK);
    requireCovered();
  }

  @Test
  @Tag("soak")
  void theDiskOfAMemberThatNoSettingNamesCountsUntilThereIsASecondCopy() throws IOException {
    unmountTheBackupDisk();
    machine.startUnit("etcd", ETCD);
    machine.write(CONFIGURATION, BY_HAND);

    assertThat(machine.run("mkdir /mnt/backup/etcd; fireweed backup").err()).contains(SAME_DISK);
    assertThat(machine.attempt("fireweed status").requireExit(3).out()).contains(SAME_DISK);
    assertThat(machine.attempt(DISCOVER).requireExit(3).err()).contains("verdict  not ready");

    machine.run("mkdir /mnt/far; mount -t tmpfs far /mnt/far");
    machine.write(
        CONFIGURATION,
        BY_HAND.replaceFirst("repository: .*", "repositories: [/mnt/backup/etcd, /mnt/far]"));
    assertThat(machine.run("fireweed backup").err()).doesNotContain(SAME_DISK);
    requireCovered();
  }

  @Test
  void theScriptsOfTheUnitStartEtcdOnANewMachine() throws IOException {
    machine.write(UNIT, "[Service]\nUser=root\nExecStart=/mnt/opt/run.sh\n");
    machine.write("/mnt/opt/run.sh", "#!/bin/sh\n. /mnt/opt/flags\nexec etcd $FLAGS\n");
    machine.write("/mnt/opt/flags", "FLAGS='--data-dir /var/lib/etcd'\n");
    machine.run("chmod +x /mnt/opt/run.sh; systemctl start etcd");
    machine.awaitServing("etcd");
    machine.run("etcdctl put greeting hello; " + INIT);
    machine.write(UNIT + ".d/later.conf", "[Service]\nExecStartPre=/bin/sh /mnt/opt/later\n");
    machine.write("/mnt/opt/later", "true\n");
    machine.run("fireweed backup");
    assertThat(machine.run("fireweed doctor -c " + CONFIGURATION + KIT).out())
        .contains("saved as they are");

    machine.run("systemctl stop etcd; rm -r /var/lib/* /run/etcd.sh");
    for (String lost : new String[] {"/mnt/opt", "/etc/systemd", "/etc/fireweed"}) {
      new LocalDisk().deleteTree(machine.file(lost));
    }
    machine.run("fireweed files restore /mnt/backup/etcd@latest --root /" + KIT);
    machine.run("fireweed node recover --timeout 3m" + KIT);

    assertThat(machine.run("etcdctl get greeting").out()).contains("hello");
    assertThat(machine.file("/mnt/opt/later")).hasContent("true");
  }

  @Test
  void keysThatAppearAfterInitAreSavedAlsoWhileTheApiServerIsDown() throws IOException {
    machine.startUnit("etcd", ETCD);
    machine.run(INIT);
    startApiServerWithKeys();

    machine.run("fireweed backup");
    assertThat(machine.run("fireweed doctor -c " + CONFIGURATION + KIT).out())
        .contains("saved as they are");
    machine.run("systemctl stop apiserver; echo '# edited' >>" + KEYS + "; fireweed backup");

    requireCovered();
    machine.run("fireweed files restore /mnt/backup/etcd@latest --root saved" + KIT);
    assertThat(machine.file("saved" + KEYS)).hasSameBinaryContentAs(machine.file(KEYS));
  }

  @Test
  @Tag("soak")
  void keysThatCannotBeSavedRaiseAnAlarmUnlessTheyAreElsewhere() throws IOException {
    machine.startUnit("etcd", ETCD);
    machine.write(CONFIGURATION, BY_HAND);
    startApiServerWithKeys();

    machine.run("mkdir /mnt/backup/etcd; fireweed backup");
    assertThat(machine.attempt("fireweed status").requireExit(3).out())
        .contains(KEY_MISSING, KEYS, "not encrypted");
    assertThat(machine.run("find /mnt/backup -name 'files*'").out()).isEmpty();

    machine.write(CONFIGURATION, BY_HAND.replace("prod,", "prod, api-server-keys: elsewhere,"));
    machine.run("fireweed backup");
    requireCovered();
  }

  private void unmountTheBackupDisk() {
    assumeTrue(
        machine.run("df --output=source /var/lib").out().contains("\n/dev/"),
        "the temporary folder is on no block device");
    machine.run("umount /mnt/backup");
  }

  /// A shell under the name of the API server has its command line, and costs less.
  private void startApiServerWithKeys() throws IOException {
    machine.write(
        KEYS,
        "resources: [{resources: [secrets], providers: [secretbox: {keys: [{name: k, secret: %s=}]}]}]\n"
            .formatted("A".repeat(43)));
    machine.write(
        "/run/apiserver.sh",
        """
        exec kube-apiserver -c 'touch /run/up; read line </run/never' kube-apiserver \\
          --etcd-servers=http://127.0.0.1:2379 --encryption-provider-config=%s
        """
            .formatted(KEYS));
    machine.run("cp /bin/sh /run/bin/kube-apiserver; mkfifo /run/never; systemctl start apiserver");
    Eventually.within(
        Duration.ofMinutes(2),
        () -> machine.run("cat /run/apiserver.log").out(),
        () -> Files.exists(machine.file("/run/up")));
  }

  private void requireCovered() {
    assertThat(machine.run("fireweed status").out()).contains(": covered");
  }
}
