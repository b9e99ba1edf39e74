package io.fireweed.it.packages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fireweed.fixtures.EtcdPrograms;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.fixtures.RealEtcd;
import io.fireweed.fixtures.Unencrypted;
import io.fireweed.it.Checkout;
import io.fireweed.it.cluster.Kind;
import io.fireweed.recovery.kubeadm.KubeadmSettings;
import io.fireweed.settings.PortableSettings;
import io.fireweed.settings.Settings;
import io.fireweed.setup.kit.InstallKit;
import io.fireweed.setup.kit.Installation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The units of the backup, and the kit that installs them.
@Tag("packages")
@Tag("gate")
class BackupUnitsIT {
  private static final Unit SERVICE = Unit.shipped("fireweed-backup.service");
  private static final Unit TIMER = Unit.shipped("fireweed-backup.timer");
  private static final Unit AGENT = Unit.shipped("fireweed-agent.service");
  private static final String INSTALL = "./install --root machine";
  private static final String PROGRAMS = "machine/usr/local/lib/fireweed";

  @TempDir Path folder;

  @Test
  void systemdAcceptsARunEveryThirtySeconds() throws IOException {
    assertThat(TIMER.file())
        .content()
        .contains("\nOnActiveSec=1s\n", "\nOnUnitActiveSec=30s\n", "\nAccuracySec=1s\n");
    assertThat(SERVICE.file())
        .content()
        .contains("\nType=oneshot\n", "\nNice=10\n", "\nTimeoutStartSec=5h\n");
    assumeTrue(attempt("command -v systemd-analyze").exitCode() == 0, "no systemd");
    assertThat(
            run(
                "systemd-analyze verify --man=no '%s' '%s' 2>&1"
                    .formatted(SERVICE.file(), TIMER.file())))
        .doesNotContain("fireweed");
  }

  @Test
  void systemdAcceptsTheAgentInTheSandboxOfTheBackup() throws IOException {
    String backup = Files.readString(SERVICE.file());
    assertThat(AGENT.file())
        .content()
        .contains(backup.substring(backup.indexOf("CapabilityBoundingSet=")));
    assertThat(AGENT.value("Conflicts")).isEqualTo("fireweed-backup.timer");
    assumeTrue(attempt("command -v systemd-analyze").exitCode() == 0, "no systemd");
    assertThat(run("systemd-analyze verify --man=no '%s' 2>&1".formatted(AGENT.file())))
        .doesNotContain("fireweed");
  }

  @Test
  void theShippedConfigurationWorksOnceItsMarksAreRemoved() throws IOException {
    run(
        "touch rclone.conf; sed -E 's/^#([a-z]|  [^ ])/\\1/' \"$SOURCE/packaging/systemd/fireweed.yaml\" >f");
    assertThat(KubeadmSettings.read(folder.resolve("f"), Map.of()).schedule())
        .isEqualTo(Settings.Schedule.USUAL);
  }

  @Test
  void aKitKeepsTheKeyOfTheCachesAndTheOperatorsConfiguration() throws IOException {
    kitOfASmallPackage().write(folder.resolve("kit.tar.gz"), InstantSource.system());
    run("install -D -t machine/etc/fireweed usr/lib/fireweed/share/systemd/fireweed.yaml");
    run("umask 077; tar -xzf kit.tar.gz; " + INSTALL);
    String key = "; . $root/bin/launch.sh; installation_key; echo $key; cat $root/cache/*";
    assertThat(run("root=" + PROGRAMS + key)).isEqualTo(run("root=usr/lib/fireweed" + key));
    assertThat(
            run("stat -Lc %a kit.tar.gz machine/etc/fireweed/*.{yaml,conf} machine/usr/local/bin/{fireweed,rclone} "
                    + PROGRAMS
                    + "/lib")
                .lines())
        .containsExactly("600", "600", "600", "755", "755", "755");
    assertThat(folder.resolve(PROGRAMS + "/share/doc/fireweed/copyright")).exists();
    assertThat(run("cd machine/etc/systemd/system; find * ! -type d").lines())
        .containsExactlyInAnyOrder(
            "fireweed-agent.service",
            "fireweed-backup.service",
            "fireweed-backup.timer",
            "fireweed-recover.service",
            "fireweed-restore.service",
            "fireweed-join.service",
            "fireweed-guard.service",
            "etcd.service.d/fireweed-guard.conf",
            "etcd.service.wants/fireweed-guard.service");
    assertThat(run("cat machine/etc/systemd/system/*.timer")).contains("OnUnitActiveSec=120s");

    run(
        "echo '# mine' | tee -a machine/etc/fireweed/fireweed.yaml machine/etc/systemd/system/*.timer");
    String state = "find machine -type f -exec cksum {} + | sort";
    String before = run(state);
    assertThat(run(INSTALL)).contains("kept");
    run(
        "cp fireweed-kit/programs/bin/fireweed good; echo exit 1 >fireweed-kit/programs/bin/fireweed");
    assertThat(attempt(INSTALL + " --replace-config").err()).contains("nothing was installed");
    assertThat(run(state)).isEqualTo(before);
    run("cp good fireweed-kit/programs/bin/fireweed; " + INSTALL + " --replace-config");
    assertThat(run("grep -rl mine machine/etc").lines())
        .hasSize(2)
        .allMatch(name -> name.endsWith("~"));
  }

  @Test
  void aKitNamesItsMachineAndRemovesItsGuard() throws IOException {
    kitOfASmallPackage().write(folder.resolve("kit.tar.gz"), InstantSource.system());
    run("tar -xzf kit.tar.gz; %s --name m2; %<s --name=m2".formatted(INSTALL));
    assertThat(attempt(INSTALL + " --name m3").exitCode()).isEqualTo(4);
    assertThat(attempt(INSTALL + " --name 'a b'").exitCode()).isEqualTo(2);
    assertThat(attempt(INSTALL + " --name").exitCode()).isEqualTo(2);

    run("rm machine/etc/systemd/system/*.wants/*; " + INSTALL + " --replace-config");
    assertThat(run("find machine/etc -type l")).as("a disabled guard").isEmpty();
    Settings settings =
        KubeadmSettings.read(folder.resolve("machine/etc/fireweed/fireweed.yaml"), Map.of());
    assertThat(settings.member().orElseThrow().name()).isEqualTo("m2");
    assertThat(settings.clusters().getFirst().name()).isEqualTo("c");

    assertThat(run("%s --uninstall; %<s; %<s --uninstall".formatted(INSTALL))).contains("enabled");
    assertThat(run("find machine ! -type d -printf '%f\\n'").lines())
        .containsExactlyInAnyOrder("fireweed.yaml", "rclone.conf", "rclone");
  }

  @Test
  void aKitEnablesTheAgentOrTheTimerAndKeepsThatChoice() throws IOException {
    kitOfASmallPackage().write(folder.resolve("kit.tar.gz"), InstantSource.system());
    run("tar -xzf kit.tar.gz");
    assertThat(attempt(INSTALL + " --enable both").exitCode()).isEqualTo(2);
    assertThat(attempt(INSTALL + " --enable").exitCode()).isEqualTo(2);
    assertThat(folder.resolve("machine")).doesNotExist();
    assertThat(run(INSTALL)).contains("--now fireweed-agent", "--now fireweed-backup.timer");

    String enabled = "find machine/etc -type l ! -name '*guard*' -printf %P";
    assertThat(run("%s --enable timer; %<s".formatted(INSTALL))).doesNotContain("fireweed-agent");
    assertThat(run(enabled)).isEqualTo("systemd/system/timers.target.wants/fireweed-backup.timer");
    assertThat(run("%s --enable=agent; %<s".formatted(INSTALL))).doesNotContain(".timer");
    assertThat(run(enabled))
        .isEqualTo("systemd/system/multi-user.target.wants/fireweed-agent.service");
    run(INSTALL + " --uninstall");
    assertThat(run(enabled)).isEmpty();
  }

  @Test
  void aKitThatFailsLeavesNothing() throws IOException {
    InstallKit kit = kitOfASmallPackage();
    run("rm -r usr/lib/fireweed/runtime");
    assertThatThrownBy(() -> kit.write(folder.resolve("kit.tar.gz"), InstantSource.system()))
        .hasMessageContaining("runtime");
    assertThat(run("ls")).doesNotContain("kit");
  }

  @Test
  @Tag("release")
  void theServiceBacksUpByItsOwnCommandLine() throws IOException {
    run("mkdir -p machine/usr/local/bin machine/etc/fireweed");
    run(
        "cp '"
            + Kind.OURS.programs().etcd().resolveSibling("fireweed")
            + "' machine/usr/local/bin");
    try (RealEtcd etcd = RealEtcd.start(EtcdPrograms.assume("3.4"), folder.resolve("etcd"))) {
      Files.writeString(
          folder.resolve("machine/etc/fireweed/fireweed.yaml"),
          Unencrypted.SETTING
              + "repository: %s/repo\nmachine-id: m\ncluster: {name: c, endpoints: %s}"
                  .formatted(folder, etcd.clientUrl()));
      etcd.etcdctl("put", "greeting", "hello").requireSuccess();
      run(SERVICE.script(folder + "/machine"));
    }
    assertThat(folder.resolve("machine/var/lib/fireweed")).isNotEmptyDirectory();
    assertThat(run("machine/usr/local/bin/fireweed get file:$PWD/repo@latest greeting"))
        .contains("hello");
  }

  private InstallKit kitOfASmallPackage() throws IOException {
    run(
        """
        echo '{repository: "rclone:r:p", cluster: {name: c, endpoints: h}, backup: {every: 2m},
          member: {name: m1, data-dir: /d}}' >f
        echo '[r]' >conf
        cp /bin/true rclone
        mkdir -p usr/lib/fireweed/{bin,lib,runtime,cache,share} usr/share/doc/fireweed
        touch usr/share/doc/fireweed/copyright
        cd usr/lib/fireweed
        cp -R "$SOURCE/packaging/systemd" share
        cp "$SOURCE/bin/launch.sh" bin
        cp /bin/true bin/fireweed
        echo content | tee lib/$(printf %0120d 0).jar runtime/release cache/offline.aot
        touch -d 2020-01-01 lib/* runtime/*
        """);
    Path root = folder.resolve("usr/lib/fireweed");
    return new InstallKit(
        new Installation(root, root.resolve("lib")),
        PortableSettings.of(
            folder.resolve("f"),
            Map.of("PATH", folder.toString()),
            Optional.of(folder.resolve("conf"))));
  }

  private String run(String script) {
    return attempt(script).requireSuccess().out();
  }

  private ProgramRun attempt(String script) {
    return ProgramRun.of(
        List.of("bash", "-ec", "cd \"$0\"; " + script, folder.toString()),
        Map.of("SOURCE", Checkout.root().toString()),
        Duration.ofMinutes(15));
  }
}
