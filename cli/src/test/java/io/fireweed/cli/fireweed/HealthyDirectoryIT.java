package io.fireweed.cli.fireweed;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.EtcdPrograms;
import io.fireweed.fixtures.FreePorts;
import io.fireweed.fixtures.RealEtcd;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What Go's etcd allows, and starts on again, is healthy.
@Tag("restore")
@Tag("gate")
class HealthyDirectoryIT {
  @ParameterizedTest
  @ValueSource(strings = {"3.4", "3.5", "3.6", "3.7"})
  void oddUsersRolesLeasesAndMembersAreNoWarning(String release, @TempDir Path folder) {
    Path member = folder.resolve("member.etcd");
    try (RealEtcd etcd = RealEtcd.start(EtcdPrograms.assume(release), member)) {
      List.of(
              "user add root:pw",
              "user grant-role root root",
              "user add second:pw",
              "user grant-role second root",
              "user add idle --no-password",
              "role add empty",
              "role add gone",
              "role grant-permission gone read --from-key a",
              "user grant-role second gone",
              "role delete gone",
              "lease grant 0",
              "lease grant 9000000000",
              "member add learner --learner --peer-urls http://127.0.0.1:" + FreePorts.one(),
              "put a 1",
              "del a",
              "compaction --physical 3",
              "defrag",
              "auth enable")
          .forEach(call -> etcd.etcdctl(call.split(" ")).requireSuccess());
      etcd.stop();
      etcd.restart();
      assertThat(etcd.etcdctl("--user", "root:pw", "role", "list").requireSuccess().out())
          .doesNotContain("root");
      etcd.etcdctl("--user", "second:pw", "put", "b", "1").requireSuccess();
      etcd.stop();
    }
    assertThat(FireweedRun.of("doctor", member).requireExit(0).out())
        .contains("verdict    healthy");
    assertThat(FireweedRun.of("verify", member).requireExit(0).out()).doesNotContain("authRoles");
  }
}
