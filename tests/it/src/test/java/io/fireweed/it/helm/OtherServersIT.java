package io.fireweed.it.helm;

import io.fireweed.it.machines.SystemdMachine;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/// The chart beside somebody else's etcd, and with Fireweed's own server.
@Tag("chart")
@Tag("soak")
@Isolated
class OtherServersIT extends ChartStory {
  @Test
  void theGuideHoldsOnRealNodes() throws IOException {
    play();
  }

  @Override
  void addSteps(SystemdMachine node, Map<String, Runnable> steps) {
    ExistingEtcdSteps existing = new ExistingEtcdSteps(new Namespace(node, "moving"));
    ClusterSteps cluster = new ClusterSteps(new Namespace(node, "shop"));
    steps.put("startOldEtcd", existing::startOldEtcd);
    steps.put("backUp", existing::backUp);
    steps.put("undo", existing::undo);
    steps.put("openPage", existing::openPage);
    steps.put("moveIn", existing::moveIn);
    steps.put("install", cluster::install);
    steps.put("printUsage", cluster::printUsage);
    steps.put("switchToOurServer", cluster::switchToOurServer);
    steps.put("printUsageWithOurServer", cluster::printUsage);
    steps.put("requireNoAlarm", cluster::requireNoAlarm);
    steps.put("runOurServer", cluster::runOurServer);
  }
}
