package io.fireweed.it.discover;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.EtcdPrograms;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Code;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Recoveries of an etcd that runs as a user of its own, after its disk or machine was replaced.
@Tag("operation")
@Tag("release")
class ReplacedDiskIT {
  private static final String UNIT = "/usr/lib/systemd/system/etcd.service";
  private static final String INIT =
      "fireweed init /mnt/backup/etcd --discover --output recovery-kit.txt";
  private static final String KIT = " --identity recovery-kit.txt";
  private static final String RECOVER = "fireweed node recover --timeout 3m" + KIT;

  /// Like Debian's.
  private static final String USUAL_UNIT =
      """
      [Service]
      Environment=DAEMON_ARGS=
      Environment=ETCD_DATA_DIR=/var/lib/etcd/default
      EnvironmentFile=-/etc/default/etcd
      User=etcd
      ExecStart=etcd $DAEMON_ARGS
      """;

  @TempDir Path folder;
  @AutoClose private IsolatedMachine machine;

  @BeforeEach
  void boot() throws IOException {
    machine = new IsolatedMachine(folder, EtcdPrograms.assumeFrom("3.4"));
    machine.run("install -d -m 700 -o etcd -g etcd /var/lib/etcd /mnt/data /mnt/log");
  }

  @Test
  void theUnitsUserGetsTheMemberOnNewlyMountedDisks() throws IOException {
    machine.write(UNIT, USUAL_UNIT);
    machine.write("/etc/default/etcd", "ETCD_WAL_DIR=/mnt/log/wal\n");
    startAndBackUp();
    // The backups name another user, as those of 0.2.0 name none.
    machine.write("/etc/systemd/system/etcd.service.d/user.conf", "[Service]\nUser=daemon\n");
    machine.run(
        """
        systemctl stop etcd
        mount -t tmpfs -o mode=700 none /var/lib/etcd; mkdir -m 700 /var/lib/etcd/lost+found
        mount -t tmpfs -o mode=755 none /mnt/log/wal; chmod 755 /mnt/log
        """);

    machine.run(RECOVER);

    requireRecovered();
    assertThat(owners("/var/lib/etcd/default/member /mnt/log/wal")).isEqualTo("daemon:daemon\n");
    assertThat(owners("/var/lib/etcd/lost+found")).isEqualTo("root:root\n");
  }

  @Test
  @Tag("soak")
  void theUserOfAScriptIsKnownFromTheBackups() throws IOException {
    // A hardened unit has a mount namespace too, and is no container.
    machine.write("/run/etcd.sh", inMountNamespace("true", "etcd", "etcd"));
    startAndBackUp();
    loseMachine();

    machine.run(RECOVER);

    requireRecovered();
    assertThat(owners("/var/lib/etcd/default/member")).isEqualTo("etcd:etcd\n");
  }

  @Test
  @Tag("soak")
  void theUserOfAContainerKeepsItsNumber() throws IOException {
    machine.write(
        "/run/etcd.sh", inMountNamespace("mount --bind /dev/null /etc/passwd", "61001", "61002"));
    startAndBackUp();
    loseMachine();

    machine.run(RECOVER);

    requireRecovered();
    assertThat(owners("/var/lib/etcd/default/member")).isEqualTo("61001:61002\n");
  }

  @Test
  void anInstallersUnitIsSavedAndTheDistributionsIsRefused() throws IOException {
    machine.write(UNIT, "[Service]\nUser=etcd\nExecStart=etcd --config-file /etc/etcd/etcd.conf\n");
    machine.write(UNIT + ".d/limits.conf", "[Service]\nLimitNOFILE=65536\n");
    machine.write(UNIT + ".d/fireweed-guard.conf", "[Service]\n");
    machine.write("/etc/etcd/etcd.conf", "name: m1\ndata-dir: /mnt/data/etcd\n");
    startAndBackUp();
    assertThat(Files.readString(machine.file("/etc/fireweed/fireweed.yaml")))
        .contains("- " + UNIT + "\n", "limits.conf")
        .doesNotContain("fireweed-guard.conf");
    loseMachine();
    machine.write(UNIT, USUAL_UNIT);

    assertThat(machine.attempt(RECOVER).requireExit(4).err())
        .contains(
            Code.WRONG_SETTING.tag(),
            "the unit etcd runs etcd on /var/lib/etcd/default",
            "/mnt/data/etcd");
    assertThat(machine.file("/var/lib/etcd")).doesNotExist();
    machine.run(
        "fireweed files restore /mnt/backup/etcd@latest --machine m1 --root / --overwrite" + KIT);
    machine.run(RECOVER);

    requireRecovered();
    assertThat(owners("/mnt/data/etcd/member")).isEqualTo("etcd:etcd\n");
  }

  @Test
  @Tag("soak")
  void anEtcdThatAScriptStartsOnAnotherDirectoryIsNamedAndStopped() throws IOException {
    machine.write("/run/etcd.sh", "exec etcd --data-dir /mnt/data/etcd\n");
    startAndBackUp();
    loseMachine();
    machine.write("/run/etcd.sh", "exec etcd --data-dir /var/lib/other\n");

    assertThat(machine.attempt(RECOVER).requireExit(4).err())
        .contains(Code.WRONG_SETTING.tag(), "has started etcd on /var/lib/other", "stopped again");
    machine.run("flock -n /run/etcd.lock true");

    machine.write("/run/etcd.sh", "exec etcd --data-dir /mnt/data/etcd\n");
    machine.run(RECOVER);
    requireRecovered();
  }

  private static String inMountNamespace(String preparation, String user, String group) {
    return "cd /; exec unshare --mount sh -ec '%s; exec setpriv --reuid %s --regid %s --clear-groups etcd --data-dir /var/lib/etcd/default'"
        .formatted(preparation, user, group);
  }

  private void startAndBackUp() {
    machine.run("systemctl start etcd");
    machine.awaitServing("etcd");
    machine.run("etcdctl put greeting hello");
    machine.run(INIT);
  }

  /// Leaves the configuration. The user `etcd` gets another number, as on a new installation.
  private void loseMachine() throws IOException {
    machine.run("systemctl stop etcd; sed -i s/6100/6200/g /etc/passwd /etc/group");
    for (String lost : new String[] {"/var/lib/etcd", "/var/lib/fireweed", "/mnt/data"}) {
      new LocalDisk().deleteTree(machine.file(lost));
    }
  }

  private void requireRecovered() {
    assertThat(machine.run("etcdctl put later yes; etcdctl get greeting").out()).contains("hello");
  }

  private String owners(String paths) {
    return machine.run("find " + paths + " -printf '%u:%g\\n' | sort -u").out();
  }
}
