package io.fireweed.it.packages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Both packages under a systemd that runs, with the units' sandboxes in force.
@Tag("packages")
@Tag("soak")
class SystemdIT {
  private static final String READ = "etcdctl get greeting --print-value-only";

  /// What the scripts about the agent begin with. Its waits end with the machine's patience.
  private static final String WORDS =
      """
      show() { systemctl show --value -p $1 fireweed-agent; }
      said() { journalctl -u fireweed-agent | grep -q "$1"; }
      await() { set +x; until eval "$1"; do sleep 1; done; set -x; }
      page() (exec 3<>/dev/tcp/127.0.0.1/9479; printf 'GET %s HTTP/1.0\\r\\n\\r\\n' $1 >&3; cat <&3)
      """;

  private static BuiltPackages packages;

  @TempDir Path folder;

  @BeforeAll
  static void build() {
    assumeTrue(BuiltPackages.has("linux.uml"), "needs user-mode-linux");
    packages = BuiltPackages.assume();
  }

  @Test
  void theTimerSavesAndTheUnitsBringBackAWipedDisk() throws IOException {
    try (BootedDebian machine = new BootedDebian(packages.root(), packages.folder(), folder)) {
      machine.run("apt-get update\n" + InstallPage.SERVER.commands());
      assertThat(machine.run("cat /proc/$(systemctl show --value -p MainPID etcd)/status"))
          .contains("NoNewPrivs:\t1", "Seccomp:\t2");
      machine.run(
          """
          # Programs start many times slower under this kernel.
          mkdir /etc/systemd/system/fireweed-guard.service.d
          printf '[Service]\\nTimeoutStartSec=20min' >/etc/systemd/system/fireweed-guard.service.d/slow.conf
          sed -i -E 's/^#(repository|cluster|  name|  endpoints|member)/\\1/' /etc/fireweed/fireweed.yaml
          echo 'backup: {same-disk: accept}' >>/etc/fireweed/fireweed.yaml
          fireweed init --encrypt=false --output /srv/recovery-kit.txt
          systemctl enable fireweed-backup.timer
          sync
          etcdctl put greeting hello
          """);

      machine.cutPower();
      assertThat(machine.run("systemctl start etcd; " + READ)).isEqualTo("hello");
      machine.run(
          """
          until journalctl -u fireweed-backup | grep -q 'saved up to revision 2'; do sleep 2; done
          systemctl stop fireweed-backup.timer
          fireweed points /mnt/backup/etcd --max-age 1h
          """);

      machine.run(
          """
          systemctl stop etcd
          mv /var/lib/etcd/default /var/lib/etcd/old
          if systemctl start etcd; then false; fi
          journalctl -u fireweed-guard | grep data-dir-empty
          # The package brings no such file.
          echo ETCD_FORCE_NEW_CLUSTER=true >/etc/default/etcd
          fireweed node join --timeout 1m 2>&1 | tee /srv/refusal
          grep -e '--force-new-cluster in the unit etcd' /srv/refusal
          rm /etc/default/etcd
          systemctl start fireweed-recover
          """);
      assertThat(machine.run(READ)).isEqualTo("hello");

      machine.run("systemctl stop etcd; cd /var/lib/etcd; mv default new; mv old default");
      assertThat(machine.run("! systemctl start etcd && journalctl -u fireweed-guard"))
          .contains("has replaced");
      machine.run("systemctl mask fireweed-guard; systemctl start etcd");
    }
  }

  @Test
  void systemdKeepsTheAgentAliveAndApartFromTheTimer() throws IOException {
    try (BootedDebian machine = new BootedDebian(packages.root(), packages.folder(), folder)) {
      machine.run(
          """
          apt-get update
          apt-get install -y etcd-server etcd-client ./fireweed_*.deb
          # Programs start many times slower under this kernel, and the guard has its own test.
          systemctl disable fireweed-guard
          sed -i -E 's/^#(repository|cluster|  name|  endpoints|listen)/\\1/' /etc/fireweed/fireweed.yaml
          cat >>/etc/fireweed/fireweed.yaml <<'END'
          backup: {same-disk: accept}
          notify: {heartbeat: "http://127.0.0.1:9479/healthz", every: 5s}
          END
          fireweed init --encrypt=false --output /srv/recovery-kit.txt
          etcdctl put greeting hello
          systemctl enable fireweed-agent fireweed-backup.timer
          sync
          """);
      machine.cutPower();
      winsAtBootAndIsReadyInItsSandbox(machine);
      reloadsAndDrills(machine);
      isStartedAgainWhenItHangs(machine);
      takesTurnsWithTheTimer(machine);
      followsItsPackage(machine);
    }
  }

  @Test
  void aKitTakesOverARunningAgentAndHandsItBack() throws IOException {
    try (BootedDebian machine = new BootedDebian(packages.root(), packages.folder(), folder)) {
      String script =
          """
          program() { readlink /proc/$(show MainPID)/exe; }
          apt-get install -y ./fireweed_*.deb >&2
          sed -i -E 's/^#(repository|cluster|  name|  endpoints)/\\1/' /etc/fireweed/fireweed.yaml
          # It is ready without a cluster.
          systemctl enable --now fireweed-agent
          cd /srv
          fireweed kit >&2
          tar -xzf kit.tar.gz
          ./install --enable agent | tail -n 1
          program
          ./install --uninstall >&2
          program
          systemctl is-enabled fireweed-agent
          """;
      assertThat(machine.run(WORDS + script).lines())
          .containsExactly(
              "restarted fireweed-agent.service",
              "/usr/local/lib/fireweed/runtime/bin/java",
              "/usr/lib/fireweed/runtime/bin/java",
              "enabled");
    }
  }

  private static void winsAtBootAndIsReadyInItsSandbox(BootedDebian machine) throws IOException {
    assertThat(
            machine.run(
                WORDS
                    + """
                    await '[ "$(show StatusText)" = "all is well" ]'
                    echo timer $(systemctl is-active fireweed-backup.timer), restarts $(show NRestarts)
                    cat /proc/$(show MainPID)/status
                    grep -o 'offline-.*aot' /proc/$(show MainPID)/maps
                    page /metrics
                    """))
        .contains("timer inactive, restarts 0", "Name:\tjava", "NoNewPrivs:\t1", "Seccomp:\t2")
        .contains(".aot", "point=\"stored\"", "fireweed_notify_failures_total 0");
  }

  private static void reloadsAndDrills(BootedDebian machine) throws IOException {
    assertThat(
            machine.run(
                WORDS
                    + """
                    pid=$(show MainPID)
                    systemctl reload fireweed-agent
                    await 'said "are read again"'
                    echo 'drill: {command: "etcdctl get greeting | grep hello"}' >>/etc/fireweed/fireweed.yaml
                    await 'said "drill \\(passed\\|failed\\)"'
                    [ $(show MainPID) = $pid ]
                    journalctl -u fireweed-agent
                    """))
        .contains("drill passed");
  }

  private static void isStartedAgainWhenItHangs(BootedDebian machine) throws IOException {
    machine.run(
        WORDS
            + """
            fed=$(show WatchdogTimestampMonotonic)
            await '[ $(show WatchdogTimestampMonotonic) != $fed ]'
            [ $(show NRestarts) = 0 ]
            kill -STOP $(show MainPID)
            await '[ $(show NRestarts) = 1 ] && [ "$(show StatusText)" = "all is well" ]'
            said 'Watchdog timeout'
            """);
  }

  private static void takesTurnsWithTheTimer(BootedDebian machine) throws IOException {
    assertThat(
            machine
                .run(
                    WORDS
                        + """
                        systemctl start fireweed-backup
                        show ActiveState
                        systemctl start fireweed-backup.timer
                        await '[ $(show MainPID) = 0 ]'
                        echo $(show ActiveState) $(show Result) $(show ExecMainStatus)
                        await '[ $(systemctl is-active fireweed-backup) = activating ]'
                        systemctl start fireweed-agent
                        systemctl is-active fireweed-backup.timer || :
                        await '[ "$(show StatusText)" = "all is well" ]'
                        """)
                .lines())
        .containsExactly("active", "inactive success 0", "inactive");
  }

  private static void followsItsPackage(BootedDebian machine) throws IOException {
    assertThat(
            machine
                .run(
                    WORDS
                        + """
                        pid=$(show MainPID)
                        dpkg -i fireweed_*.deb >&2
                        show ActiveState
                        [ $(show MainPID) != $pid ]
                        await '[ "$(show StatusText)" = "all is well" ]'
                        etcdctl put greeting last >&2
                        await 'page /metrics | grep -q "^fireweed_point_revision.*stored.* 3$"'
                        systemctl stop fireweed-agent
                        fireweed get /mnt/backup/etcd@latest greeting | grep -o last

                        /var/lib/dpkg/info/fireweed.postinst configure 0
                        show ActiveState
                        systemctl start fireweed-agent
                        pid=$(show MainPID)
                        dpkg --purge fireweed >&2
                        [ ! -e /proc/$pid ]
                        find /etc/systemd -name 'fireweed*'
                        """)
                .lines())
        .containsExactly("active", "last", "inactive");
  }
}
