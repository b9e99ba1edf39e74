package io.fireweed.recovery.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.datadir.MemberDir;
import io.fireweed.recovery.process.EtcdUser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Reads units in the form of `systemctl show`, which are written by hand and not recorded.
@Tag("recovery")
class StartedUnitTest {
  @TempDir Path root;

  private StartedUnit unit(String command, String properties) {
    String shown =
        "ExecStart={ path=any ; argv[]=%s ; ignore_errors=no ; pid=0 }\nEnvironment=ARGS=\n%s\n"
            .formatted(command.replace("@", root.toString()), properties);
    return new StartedUnit("etcd", shown, UnitSettings.of(shown, _ -> ""));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "/usr/bin/etcd $ARGS --data-dir @/disk/other | RootDirectory= | true",
        "etcd --data-dir @/disk/data --wal-dir @/log | '' | true",
        "etcd --data-dir @/disk/data | '' | false",
        "etcd --data-dir @/link/data/ | '' | false",
        "etcd --data-dir @/unmounted/data | '' | false",
        "etcd --data-dir relative | '' | false",
        "etcd --data-dir ${STATE_DIRECTORY}/data | '' | false",
        "/usr/bin/docker run etcd --data-dir /inside | '' | false",
        "etcd --data-dir /inside | RootDirectory=/jail | false",
        "etcd --data-dir /inside | BindPaths=/disk/data:/inside:rbind | false",
        "etcd --data-dir /other | EnvironmentFiles=/run/etcd.env (ignore_errors=yes) | false"
      })
  void anotherDirectoryIsReportedOnlyWhereItIsCertain(
      String command, String properties, boolean isOther) throws IOException {
    Files.createSymbolicLink(root.resolve("link"), Files.createDirectory(root.resolve("disk")));
    Files.createSymbolicLink(root.resolve("unmounted"), root.resolve("absent"));

    assertThat(
            unit(command, properties)
                .findOtherPlace(MemberDir.of(root.resolve("disk/data")))
                .isPresent())
        .isEqualTo(isOther);
  }

  /// A quota of 0 is unknown.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "etcd --quota-backend-bytes 5000 | '' | 5000",
        "/usr/bin/etcd | Environment=ETCD_QUOTA_BACKEND_BYTES=5000 | 5000",
        "/usr/bin/etcd | Environment=ETCD_LISTEN_CLIENT_URLS=http://h:2379 | 2147483648",
        "/opt/run-etcd.sh | Environment=ETCD_QUOTA_BACKEND_BYTES=5000 | 0",
        "etcd --config-file @/absent.yaml --quota-backend-bytes 5000 | '' | 0",
        "etcd --listen-client-urls http://h:2379 | EnvironmentFiles=/run/e (ignore_errors=yes) | 0"
      })
  void theQuotaIsKnownOnlyWhereItIsCertain(String command, String properties, long bytes) {
    assertThat(unit(command, properties).findQuotaBytes().orElse(0L)).isEqualTo(bytes);
  }

  @Test
  void pathsThatCannotBeReadFromTheCommandAreNotCompared() throws IOException {
    assertThat(
            unit("etcd --data-dir @/my etcd", "")
                .findOtherPlace(MemberDir.of(root.resolve("my etcd"))))
        .isEmpty();
    assertThat(
            unit("etcd --data-dir @/data --wal-dir log", "")
                .findOtherPlace(MemberDir.of(root.resolve("data"), root.resolve("log"))))
        .isEmpty();
  }

  @Test
  void theUserIsReadWithOrWithoutAGroup() {
    assertThat(unit("etcd", "User=etcd\nGroup=\nDynamicUser=no").findUser())
        .contains(new EtcdUser(List.of("etcd"), List.of()));
    assertThat(unit("etcd", "User=1001\nGroup=dcs").findUser())
        .contains(new EtcdUser(List.of("1001"), List.of("dcs")));
    assertThat(unit("etcd", "User=\nDynamicUser=no").findUser()).isEqualTo(Optional.empty());
    assertThat(unit("etcd", "User=etcd\nDynamicUser=yes").hasDynamicUser()).isTrue();
  }
}
