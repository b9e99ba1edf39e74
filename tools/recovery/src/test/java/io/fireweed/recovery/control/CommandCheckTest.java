package io.fireweed.recovery.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.client.ClientOptions;
import io.fireweed.format.fault.Finding;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.recovery.process.RunningMember;
import io.fireweed.settings.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("recovery")
class CommandCheckTest {
  @TempDir Path folder;

  private List<String> flaws(String start, String stop) throws IOException {
    Files.setPosixFilePermissions(
        Files.writeString(folder.resolve("systemctl"), "touch '" + folder + "/ran'"),
        PosixFilePermissions.fromString("rwx------"));
    Machine machine =
        new Machine(
            "x",
            new Settings.Cluster("prod", ClientOptions.of("http://127.0.0.1:1")),
            new Settings.Member(
                "m1",
                folder,
                Optional.empty(),
                Optional.of(start),
                Optional.of(stop),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                List.of()),
            folder,
            Map.of("PATH", folder.toString()));
    List<String> flaws =
        new CommandCheck(machine, Optional.empty()).flaws().stream().map(Finding::message).toList();
    assertThat(folder.resolve("ran")).doesNotExist();
    return flaws;
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "systemctl start etcd",
        "mv /a/etcd.yaml /b/",
        "A=1 systemctl start etcd",
        "(cd /; systemctl start etcd) &",
        "if true; then systemctl start etcd; fi",
        "$HOME/start",
        "[ -e x ] || systemctl start etcd",
        "cd / && exec systemctl start etcd"
      })
  void usualCommandsPassAndAreNotRun(String start) throws IOException {
    assertThat(flaws(start, "systemctl stop etcd")).isEmpty();
  }

  @Test
  void swappedAndEqualCommandsAreTold() throws IOException {
    assertThat(flaws("systemctl stop etcd", "systemctl start etcd")).hasSize(2);
    assertThat(flaws("mv a b", "mv a b")).singleElement().asString().contains("the same command");
  }

  @Test
  void theUnitOfAMemberIsItsOwnAndNeverItsRuntimes() {
    assertThat(RunningMember.findUnit("0::/system.slice/etcd.service\n")).contains("etcd.service");
    assertThat(RunningMember.findUnit("0::/system.slice/system-etcd.slice/etcd@a.service\n"))
        .contains("etcd@a.service");
    assertThat(
            RunningMember.findUnit(
                "1:name=systemd:/docker/ab\n0::/system.slice/containerd.service\n"))
        .isEmpty();
    assertThat(RunningMember.findUnit("0::/system.slice/docker-ab.scope\n")).isEmpty();
  }
}
