package io.fireweed.it.packages;

import static io.fireweed.it.packages.BuiltPackages.here;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fireweed.fixtures.EarlierRelease;
import io.fireweed.it.Checkout;
import io.fireweed.it.machines.MachineRoom;
import io.fireweed.it.machines.SystemdMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The files of a release agree with each other, the RPM and the unit of a protected copy work, and
/// earlier packages upgrade.
@Tag("packages")
@Tag("release")
class ReleaseIT {
  private static final String AGENT_PID = "systemctl show --value -p MainPID fireweed-agent";
  private static final String START_BACKUPS =
      """
      sed -i -E 's/^#(repository|cluster|  name|  endpoints)/\\1/' /etc/fireweed/fireweed.yaml
      echo 'backup: {same-disk: accept}' >>/etc/fireweed/fireweed.yaml
      fireweed init --encrypt=false --output /srv/recovery-kit.txt
      etcdctl --command-timeout 2m put greeting hello
      fireweed backup
      systemctl enable --now fireweed-agent
      """;

  /// The machine has no route to a mirror, but is the same Debian as its host.
  private static final String LEND_RPM =
      """
      cp *.rpm "$1"
      tar -chf "$1/rpm.tar" /usr/bin/rpm /usr/lib/rpm $(ldd /usr/bin/rpm | awk '/=>/ { print $3 }')
      """;

  /// Packs the jars, launchers and units of the checkout $2 with its own scripts. Runtime and
  /// caches are borrowed from today's tarball, which saves minutes of training.
  private static final String PACK_EARLIER =
      """
      mkdir "$1/tree" "$1/earlier"
      cp *.deb "$1"
      tar -xzf fireweed-*-linux-*.tar.gz -C "$1/tree" --strip-components=1
      cd "$1"
      rm -r tree/{bin,lib,share/systemd}
      cp -R "$2/bin" "$2/.fireweed/dist/$(cat "$2/.fireweed/dist/current")/lib" tree
      cp -R "$2/packaging/systemd" tree/share
      "$2/packaging/debian/build" tree "$("$2/packaging/version")" "$("$2/packaging/oldest-glibc" tree)" earlier
      rm -r tree
      """;

  private static Path packages;
  private static List<String> debianFiles;

  @TempDir Path folder;

  @BeforeAll
  static void build() {
    packages = UnpackedImage.assumePackages();
    debianFiles =
        shell("dpkg-deb --contents fireweed_*.deb | awk '!/^d/ { print $1, $2, substr($6, 2) }'");
  }

  @Test
  void theRpmHasTheFilesAndTheGlibcOfTheDebianPackage() {
    assumeTrue(BuiltPackages.has("rpmbuild"), "needs rpm");
    String query = "rpm --dbpath \"$1\" -qp *.rpm ";
    String format = "--qf '[%{FILEMODES:perms} %{FILEUSERNAME}/%{FILEGROUPNAME} %{FILENAMES}\\n]'";

    assertThat(shell(query + format + " | grep -v -e ^d -e ' /etc/'", folder))
        .map(line ->
            line.replace("/usr/lib/systemd/", "/lib/systemd/")
                .replace("site-functions", "vendor-completions"))
        .containsExactlyInAnyOrderElementsOf(debianFiles);
    String glibc =
        shell("dpkg-deb --field fireweed_*.deb Depends | grep -oP 'libc6 .\\K>= 2[.]\\d+'")
            .getFirst();
    assertThat(shell(query + "--requires", folder)).contains("glibc " + glibc);
    assertThat(shell(query + "--provides", folder)).allMatch(name -> name.contains("fireweed"));
  }

  @Test
  void theBillOfMaterialsNamesExactlyTheJarsThatAreShippedAndThePageAndTheRuntime() {
    String jars =
        """
        jq -r '.metadata.component, .components[] | select(.purl | startswith("pkg:maven"))
          | [.name, .version, (.purl | capture("classifier=(?<it>[^&]+)").it)] | join("-") + ".jar"' *.cdx.json
        """;
    assertThat(debianFiles)
        .filteredOn(line -> line.matches(".*/fireweed/lib/(?!fireweed-start-).*[.]jar"))
        .map(line -> line.substring(line.lastIndexOf('/') + 1))
        .containsExactlyInAnyOrderElementsOf(shell(jars));
    assertThat(shell("jq -r .components[].name *.cdx.json"))
        .contains("svelte", "uplot", "openjdk")
        .doesNotContain("eslint", "vite");
    assertThat(shell("jq -r '.dependencies[] | .ref, .dependsOn[]?' *.cdx.json"))
        .hasSameElementsAs(
            shell("jq -r '.metadata.component, .components[] | .\"bom-ref\"' *.cdx.json"));
  }

  @Test
  void theRpmBacksUpAndIsReplacedAndRemovedWhileEtcdKeepsRunning() throws IOException {
    assumeTrue(BuiltPackages.has("rpmbuild"), "needs rpm");
    try (MachineRoom room = new MachineRoom(folder)) {
      SystemdMachine machine = bootWithEtcd(room);
      shell(LEND_RPM, room.shared());
      machine.run("tar -xf /mnt/rpm.tar -C / --skip-old-files --keep-directory-symlink");
      String etcd = machine.run("pidof etcd");

      // On Debian, rpm knows nothing of the libraries that are installed.
      machine.run("rpm --nodeps --install /mnt/*.rpm; rpm --nodeps --verify fireweed");
      assertThat(machine.run("systemctl is-enabled fireweed-{guard,agent,backup.timer}").lines())
          .containsExactly("enabled", "disabled", "disabled");
      assertThat(machine.run("stat -c %a /etc/fireweed/fireweed.yaml")).isEqualTo("600");
      machine.run(START_BACKUPS);

      machine.run("systemctl disable fireweed-guard");
      assertBackupsGoOnAfter("rpm --nodeps --reinstall /mnt/*.rpm", machine);
      machine.run("! systemctl is-enabled fireweed-guard");

      machine.run("systemctl enable fireweed-guard; rpm --erase fireweed; ! pidof java");
      assertThat(machine.run("find /etc /usr /var/lib -name 'fireweed*'").lines())
          .containsOnly(
              "/etc/fireweed", "/etc/fireweed/fireweed.yaml.rpmsave", "/var/lib/fireweed");
      assertThat(machine.run("pidof etcd")).isEqualTo(etcd);
    }
  }

  @Test
  @Tag("soak")
  void thePackageOfTheLastReleaseUpgradesUnderARunningAgent() throws IOException {
    try (MachineRoom room = new MachineRoom(folder)) {
      Path earlier = EarlierRelease.assume(EarlierRelease.LAST).launcher().resolveSibling("..");
      SystemdMachine machine = bootWithEtcd(room);
      shell(PACK_EARLIER, room.shared(), earlier);
      machine.run("dpkg -i /mnt/earlier/fireweed_*.deb\n" + START_BACKUPS);

      // Without that option, apt refuses a version that sorts lower.
      String upgrade = InstallPage.UPGRADE.commands().replace("--allow-downgrades", "");
      assertBackupsGoOnAfter(
          "cd /mnt; exec </dev/null\n" + upgrade.replace("./fireweed-etcd_*.deb", ""), machine);
      assertThat(machine.run("ls /usr/lib/fireweed/lib/fireweed-cli-*").lines())
          .singleElement()
          .asString()
          .contains(Checkout.version());
      machine.run("systemctl is-enabled fireweed-guard");
    }
  }

  @Test
  @Tag("soak")
  void oneCommandStartsTheUnitThatKeepsAndDrillsACopy() throws IOException {
    try (MachineRoom room = new MachineRoom(folder)) {
      SystemdMachine machine = bootWithEtcd(room);
      shell("cp fireweed_*.deb \"$1\"", room.shared());
      machine.run(
          """
          dpkg -i /mnt/fireweed_*.deb
          cd /root
          cat >source.yaml <<END
          repository: /srv/source
          cluster: {name: prod, endpoints: ["127.0.0.1:2379"]}
          backup: {same-disk: accept}
          END
          fireweed init -c source.yaml --encrypt --write-config --output recovery-kit.txt
          etcdctl --command-timeout 2m put greeting hello
          fireweed backup -c source.yaml
          fireweed init /srv/copy --copy-from /srv/source --identity recovery-kit.txt --enable
          systemctl is-enabled fireweed-agent
          etcdctl --command-timeout 2m put greeting again
          fireweed backup -c source.yaml
          """);

      machine.await("fireweed get /srv/copy@latest greeting | grep again");
      machine.await("{ fireweed status || :; } | tee /dev/stderr | grep '^drill  *passed'");
    }
  }

  private static SystemdMachine bootWithEtcd(MachineRoom room) {
    SystemdMachine machine = room.machine(1);
    machine.start();
    machine.run("apt-get update; apt-get install -y etcd-server etcd-client");
    return machine;
  }

  private static void assertBackupsGoOnAfter(String upgrade, SystemdMachine machine)
      throws IOException {
    String agent = machine.run(AGENT_PID);
    machine.run(upgrade);

    assertThat(machine.run("fireweed version").lines())
        .contains("fireweed version: " + Checkout.version());
    assertThat(machine.run(AGENT_PID)).isNotIn(agent, "0");
    machine.run("grep -q '[.]aot' /proc/$(" + AGENT_PID + ")/maps");
    machine.run("etcdctl --command-timeout 2m put greeting again");
    machine.await("fireweed get /mnt/backup/etcd@latest greeting | grep again");
    assertThat(machine.run("fireweed get /mnt/backup/etcd@rev:2 greeting")).contains("hello");
  }

  /// {@return the lines that a script printed} It runs on the host, in the folder of the packages.
  private static List<String> shell(String script, Path... arguments) {
    Stream<String> bash =
        Stream.of("env", "-C", packages.toString(), "bash", "-ec", script, "bash");
    return here(Stream.concat(bash, Stream.of(arguments).map(Path::toString))
            .toArray(String[]::new))
        .requireSuccess()
        .out()
        .lines()
        .toList();
  }
}
