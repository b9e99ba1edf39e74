package io.fireweed.it.helm;

import io.fireweed.fixtures.EarlierRelease;
import io.fireweed.fixtures.TestTier;
import io.fireweed.it.machines.SystemdMachine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/// What happens to a release over the years, on one node. Any etcd from 3.5.24 on will do.
@Tag("chart")
@Tag("release")
@Isolated
class UpkeepIT extends ChartStory {
  @Test
  void theGuideHoldsOnARealNode() throws IOException {
    play();
  }

  @Override
  int nodeCount() {
    return 1;
  }

  @Override
  void addSteps(SystemdMachine node, Map<String, Runnable> steps) {
    UpkeepSteps upkeep = new UpkeepSteps(new Namespace(node, "upkeep"));
    steps.put("install", upkeep::install);
    steps.put("correctValue", upkeep::correctValue);
    steps.put("fillVolume", upkeep::fillVolume);
    steps.put("changeAuthority", upkeep::changeAuthority);
    steps.put("changeUser", upkeep::changeUser);
    steps.put("recoverAsNewUser", upkeep::recoverAsNewUser);
    if (TestTier.isSoak()) {
      steps.put("upgradeLastRelease", () -> upgradeLastRelease(node));
    }
  }

  private static void upgradeLastRelease(SystemdMachine node) {
    try {
      new ClusterSteps(new Namespace(node, "earlier"))
          .upgradeFrom(EarlierRelease.assumePackages(EarlierRelease.LAST));
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}
