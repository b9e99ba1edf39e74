package io.fireweed.recovery.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UnitSettingsTest {
  /// As systemd 252 shows Debian's unit.
  private static final String SHOWN =
      """
      ExecStart={ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS%s ; ignore_errors=no ; pid=0 }
      Environment=DAEMON_ARGS= ETCD_NAME=m1 %s
      EnvironmentFiles=/etc/default/etcd (ignore_errors=yes)
      """;

  private static boolean isForced(String words, String variables, String defaults) {
    Map<String, String> files =
        Map.of("/etc/default/etcd", defaults, "/etc/forced.yaml", "force-new-cluster: true\n");
    return UnitSettings.of(SHOWN.formatted(words, variables), name -> files.getOrDefault(name, ""))
        .isForced();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ETCD_FORCE_NEW_CLUSTER=true",
        "A=b\r\nETCD_FORCE_NEW_CLUSTER=\"True\"\r\n",
        "  ETCD_FORCE_NEW_CLUSTER = '1' ",
        "ETCD_FORCE_NEW_CLUSTER=false\nETCD_FORCE_NEW_CLUSTER=true\r\n",
        "DAEMON_ARGS=\"--name m1 \\\n  --force-new-cluster\"",
        "DAEMON_ARGS=--config-file /etc/forced.yaml"
      })
  void theFlagIsFoundInTheFileOfVariables(String defaults) {
    assertThat(isForced("", "", defaults)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "# ETCD_FORCE_NEW_CLUSTER=true",
        "ETCD_FORCE_NEW_CLUSTER=\"false\"",
        "UNUSED=--force-new-cluster",
        "DAEMON_ARGS=--force-new-cluster=false",
        "ETCD_FORCE_NEW_CLUSTER=true\nETCD_CONFIG_FILE=/etc/other.yaml"
      })
  void whatEtcdWouldNotGetDoesNotCount(String defaults) {
    assertThat(isForced("", "", defaults)).isFalse();
  }

  @Test
  void theFlagIsFoundInTheUnitUnlessItsFileOverrulesThat() {
    assertThat(isForced(" --force-new-cluster", "", "")).isTrue();
    assertThat(isForced("", "\"DAEMON_ARGS=--name m1 -force-new-cluster\"", "")).isTrue();
    assertThat(isForced("", "ETCD_FORCE_NEW_CLUSTER=true", "")).isTrue();
    assertThat(isForced("", "ETCD_FORCE_NEW_CLUSTER=true", "ETCD_FORCE_NEW_CLUSTER=false"))
        .isFalse();
  }
}
