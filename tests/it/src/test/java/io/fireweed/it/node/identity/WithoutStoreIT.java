package io.fireweed.it.node.identity;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.object.Keys;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.it.node.site.Site;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A store that is away shows nothing in favour of a cluster.
@Tag("guards")
@Tag("release")
class WithoutStoreIT extends Scenarios {
  private void beginAndUnmount() {
    site.size = 1;
    site.begin();
    m1.otherRepository = Optional.of("file:" + site.folder.resolve("unmounted"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "--initial-cluster-token other"})
  void aWipedClusterThatHasPassedTheSavedRevisionIsNotTaken(String flags) {
    beginAndUnmount();
    m1.wipe();
    site.etcdFlags = flags;
    m1.start();
    IntStream.range(0, 40).forEach(i -> m1.put("wiped-" + i));

    m1.node("wait --timeout 1s").ends(6, "this machine has saved", "--accept-other-history");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theSavedClusterIsTaken(boolean isEncrypted) {
    site.settings =
        isEncrypted
            ? "encryption: {recipients: [%s], link-key: %s}"
                .formatted(Keys.newPair().recipient(), Keys.newLinkKey())
            : "";
    beginAndUnmount();
    site.write("later");
    m1.node("wait --all").ends(0);
    m1.kill();
    m1.node("start").ends(0);
    site.settings = "";
    m1.node("wait --all").ends(0);
    Site.run("rm", "-r", m1.home.resolve("work"));
    m1.node("wait --all").ends(0, "warning");
  }

  @Test
  void aRestoredClusterIsTaken() {
    beginAndUnmount();
    m1.wipe();
    restore(site.repository, List.of(m1));

    m1.node("wait --all").ends(0);
  }

  @Test
  void aMachineThatKnowsNothingFoundsNoClusterAndTakesNoEmptyOne() {
    beginAndUnmount();
    m1.wipe();
    Site.run("rm", "-r", m1.home.resolve("work"));

    m1.node("start").ends(4, "no repository", "fireweed init");
    assertThat(m1.findPid()).isEmpty();
    m1.start();
    m1.header();
    m1.node("wait --all --timeout 1s").ends(6, "never taken a write");
    m1.put("first");
    m1.listed = Optional.of(List.of(m1, m2, m3));
    m1.node("wait --all --timeout 1s").ends(6, "fewer members");

    m1.wipe();
    m1.fireweed("init").ends(0);
    site.expectLost("base|segment|first");
    m1.node("start").ends(0);
  }
}
