package io.fireweed.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.schema.EtcdVersion;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// What raises a cluster of ours around a downgrade, and what must not.
class WantedVersionTest {
  private static final Optional<EtcdVersion> NONE = Optional.empty();
  private static final Optional<EtcdVersion> OLD = EtcdVersion.find("3.6.0");
  private static final Optional<EtcdVersion> NEW = EtcdVersion.find("3.7.0");

  @Test
  void theFlagRaisesOnce() {
    WantedVersion wanted = new WantedVersion(NEW);
    wanted.see(OLD, NONE);
    assertThat(wanted.find(2)).isEqualTo(NEW);
    wanted.see(NEW, NONE);
    wanted.see(OLD, NONE);
    assertThat(wanted.find(2)).isEmpty();
  }

  @Test
  void onlyADowngradeThatIsKnownNotToHaveFinishedIsTakenBack() {
    WantedVersion wanted = new WantedVersion(NEW);
    wanted.see(OLD, OLD);
    wanted.lowering(OLD.orElseThrow(), 2);
    assertThat(wanted.find(2)).isEqualTo(NEW);
    assertThat(wanted.find(4)).as("another has led in between").isEmpty();
    wanted.finished();
    assertThat(wanted.find(2)).isEmpty();
  }
}
