package io.fireweed.recovery.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.recovery.process.EtcdFlags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("recovery")
class EtcdProgramTest {
  /// `HOME` stands for a folder that is on the PATH.
  @ParameterizedTest
  @CsvSource({
    "etcd --name m1 >>etcd.log 2>&1 &, true",
    "HOME/etcd --name m1 >>HOME/etcd.log 2>&1 &, true",
    "sh HOME/start >>HOME/etcd.log, true",
    "docker start etcd, false",
    "HOME/etcd || etcd2 >HOME/etcd.log; sh HOME/other, false"
  })
  void theOnlyEtcdOfAStartIsAsked(String template, boolean isFound, @TempDir Path home)
      throws IOException {
    Files.setPosixFilePermissions(
        Files.writeString(home.resolve("etcd"), "#!/bin/sh\necho etcd Version: 3.6.5\n"),
        PosixFilePermissions.fromString("rwx------"));
    Files.writeString(home.resolve("etcd.log"), "Usage:\n  etcd [flags]\n");
    Files.writeString(home.resolve("start"), "exec " + home + "/etcd --name m1\n");
    Files.writeString(home.resolve("other"), "exec etcd --name m1\n");
    String start = template.replace("HOME", home.toString());

    assertThat(
            EtcdProgram.findRelease(
                start,
                List.of(EtcdFlags.ofCommand(start, _ -> "")),
                Map.of("PATH", home + ":/usr/bin:/bin"))
                .map(release -> release.label())
                .stream())
        .isEqualTo(isFound ? List.of("3.6") : List.of());
  }
}
