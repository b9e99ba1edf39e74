package io.fireweed.it.helm;

import io.fireweed.it.machines.SystemdMachine;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/// A cluster of upstream etcd through its changes and disasters.
@Tag("chart")
@Tag("soak")
@Isolated
class ChartIT extends ChartStory {
  @Test
  void theGuideHoldsOnRealNodes() throws IOException {
    play();
  }

  @Override
  void addSteps(SystemdMachine node, Map<String, Runnable> steps) {
    ClusterSteps cluster = new ClusterSteps(new Namespace(node, "shop"));
    steps.put("install", cluster::install);
    steps.put("upgrade", cluster::upgrade);
    steps.put("changeKey", cluster::changeKey);
    steps.put("drain", cluster::drain);
    steps.put("killFireweed", cluster::killFireweed);
    steps.put("loseOneVolume", cluster::loseOneVolume);
    steps.put("loseTwoVolumes", cluster::loseTwoVolumes);
    steps.put("loseAllVolumes", cluster::loseAllVolumes);
    steps.put("loseNamespace", cluster::loseNamespace);
    steps.put("restartWithoutBucket", cluster::restartWithoutBucket);
    steps.put("loseNode", cluster::loseNode);
    steps.put("changeStoragePassword", cluster::changeStoragePassword);
    steps.put("enlargeVolumes", cluster::enlargeVolumes);
    steps.put("installWithWrongCertificate", cluster::installWithWrongCertificate);
    steps.put("installSecondRelease", cluster::installSecondRelease);
    steps.put("growAndShrink", cluster::growAndShrink);
    steps.put("goBackInTime", cluster::goBackInTime);
    steps.put("requireNoAlarm", cluster::requireNoAlarm);
  }
}
