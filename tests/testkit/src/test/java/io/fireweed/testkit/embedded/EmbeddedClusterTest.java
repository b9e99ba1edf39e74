package io.fireweed.testkit.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.fixtures.Eventually;
import io.fireweed.server.config.BadSettingException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// What an embedded cluster promises to the tests that use it.
@Tag("server")
class EmbeddedClusterTest {
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  @RegisterExtension
  static final EmbeddedCluster CLUSTER =
      EmbeddedCluster.of("--heartbeat-interval=50", "--election-timeout=500");

  private static void put(int member, String key) {
    try (Keys keys = Keys.at(CLUSTER.clientUrl(member))) {
      Eventually.within(
          PATIENCE,
          () -> "a put through " + member,
          () -> {
            keys.put(key, "v");
            return true;
          });
    }
  }

  private static void awaitKey(int member, String key) {
    try (Keys keys = Keys.at(CLUSTER.clientUrl(member))) {
      Eventually.within(PATIENCE, () -> key + " at " + member, () -> keys.find(key).isPresent());
    }
  }

  @Test
  void aLeaderThatIsCutOffAnswersClientsAndHearsNothingUntilHealed() {
    int old = CLUSTER.leader();
    CLUSTER.cut(old);
    int next = CLUSTER.leader();
    assertThat(next).isNotEqualTo(old);
    put(next, "during the cut");
    try (Keys keys = Keys.at(CLUSTER.clientUrl(old));
        Keys others = Keys.at(CLUSTER.clientUrl(next))) {
      var status = keys.client().status(keys.endpoint());
      assertThat(status.getLeader()).isZero();
      assertThat(status.getHeader().getRevision())
          .isLessThan(others.client().status(others.endpoint()).getHeader().getRevision());
    }

    CLUSTER.heal(old);
    awaitKey(old, "during the cut");
  }

  @Test
  void aLostMajorityComesBackAtTheSameAddresses() {
    List<URI> endpoints = CLUSTER.endpoints();
    CLUSTER.stop(0);
    assertThat(CLUSTER.isRunning(0)).isFalse();
    put(CLUSTER.leader(), "without one");
    CLUSTER.crash(1);
    assertThatThrownBy(CLUSTER::leader).hasMessageContaining("found [2]");

    CLUSTER.restart(0);
    CLUSTER.restart(1);
    awaitKey(0, "without one");
    awaitKey(1, "without one");
    assertThat(CLUSTER.endpoints()).isEqualTo(endpoints).doesNotHaveDuplicates();
  }

  @Test
  void closeRemovesTheDirectories() {
    Path data;
    try (EmbeddedCluster cluster = EmbeddedCluster.start()) {
      data = cluster.dataDirectory(2);
      assertThat(data.resolve("member")).exists();
    }
    assertThat(data.getParent()).doesNotExist();
  }

  @Test
  void wrongUseIsNamed() {
    assertThatThrownBy(() -> CLUSTER.cut(3)).hasMessageContaining("found 3");
    assertThatThrownBy(() -> EmbeddedCluster.of("--name=x")).hasMessageContaining("--name");
    assertThatThrownBy(() -> EmbeddedCluster.of().leader()).hasMessageContaining("started");
    assertThatThrownBy(() -> EmbeddedCluster.start("--no-such-flag"))
        .isInstanceOf(BadSettingException.class);
  }
}
