package io.fireweed.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("server")
class DiscoverySettingsTest {
  @Test
  void flagsEnvironmentAndFileSayTheSame(@TempDir Path folder) throws IOException {
    Bootstrap flags =
        MemberConfig.of(
                "--discovery-token=t",
                "--discovery-endpoints=a:1,b:2",
                "--discovery-dial-timeout=1s",
                "--discovery-cacert=ca",
                "--discovery-user=u:secret")
            .bootstrap();
    assertThat(flags.token()).isEqualTo("t");
    Path file =
        Files.writeString(
            folder.resolve("etcd.yml"),
            """
            discovery-config:
              token: t
              client:
                endpoints: ['a:1', 'b:2']
                dial-timeout: 1000000000
                secure: {cacert: ca}
                auth: {username: u, password: secret}
            """);
    assertThat(MemberConfig.of("--config-file=" + file).bootstrap()).isEqualTo(flags);
    Invocation.Run run =
        (Invocation.Run)
            CommandLine.read(
                List.of(),
                Map.of(
                    "ETCD_DISCOVERY_TOKEN",
                    "t",
                    "ETCD_DISCOVERY_ENDPOINTS",
                    "a:1,b:2",
                    "ETCD_DISCOVERY_DIAL_TIMEOUT",
                    "1s",
                    "ETCD_DISCOVERY_CACERT",
                    "ca",
                    "ETCD_DISCOVERY_USER",
                    "u",
                    "ETCD_DISCOVERY_PASSWORD",
                    "secret"));
    assertThat(run.config().bootstrap()).isEqualTo(flags);
    assertThat(run.toString()).doesNotContain("secret");
  }

  @Test
  void twoWaysAtOnceAreRefused() {
    assertThatThrownBy(() -> MemberConfig.of("--discovery=http://a/b", "--discovery-srv=c"))
        .hasMessageStartingWith("multiple discovery or bootstrap flags");
    assertThatThrownBy(() -> MemberConfig.of("--discovery-proxy=a:1", "--discovery-user=u"))
        .hasMessageStartingWith("both v2 discovery settings");
  }
}
