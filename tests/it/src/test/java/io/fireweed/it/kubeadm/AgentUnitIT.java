package io.fireweed.it.kubeadm;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.TestTier;
import io.fireweed.it.machines.SystemdMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/// The [RealNodesStory] with the agent as a systemd unit. In the soak, its upgrade replaces
/// upstream etcd with Fireweed's server. Before the unit, the DaemonSet runs for a while, so that
/// the release tier need not boot these nodes twice.
@Tag("kubeadm")
@Tag("release")
@Isolated
class AgentUnitIT {
  private static final String IMAGE = "localhost/fireweed/etcd:3.6.5-fireweed.1";

  @Test
  @Timeout(value = 2, unit = TimeUnit.HOURS)
  void theManualHoldsOnRealNodes(@TempDir Path folder) throws IOException {
    try (RealNodesStory story = new RealNodesStory(folder)) {
      story.tell(() -> setUp(story), () -> story.nodes.forEach(AgentUnitIT::check));
    }
  }

  private static void setUp(RealNodesStory story) {
    DaemonSetIT.setUp(story);
    story.nodes.forEach(DaemonSetIT::check);
    story.requireReady();
    story.m1.run("kubectl delete -k share/fireweed/kubernetes/agent --cascade=foreground");

    SystemdMachine.runOnAll(
        story.nodes, RealNodesStory.quoted("sudo systemctl enable --now fireweed-agent"));
    if (TestTier.isSoak()) {
      addSetting(story, "local:", RealNodesStory.quoted("imageRepository: localhost/fireweed"));
      addSetting(story, "local:", RealNodesStory.quoted("imageTag: " + IMAGE.split(":")[1]));
    }
    addSetting(
        story,
        "  extraArgs:",
        "- " + RealNodesStory.quoted("{name: initial-cluster-state, value: existing}"));
  }

  /// Adds a line to the part `etcd:` of kubeadm's configuration.
  private static void addSetting(RealNodesStory story, String after, String line) {
    String edit = RealNodesStory.quoted("kubectl edit -n kube-system configmap kubeadm-config");
    assertThat(
            story.m1.run(
                "KUBE_EDITOR=\"sed -i 's|^      %s\\$|&\\n        %s|'\" %s"
                    .formatted(after, line, edit)))
        .contains("edited");
  }

  private static void check(SystemdMachine node) {
    node.run("systemctl is-enabled fireweed-agent");
    node.await(
        "systemctl status fireweed-agent | tee status.log; grep 'Status: .all is well' status.log");
    String images = node.run("grep -h image: /etc/kubernetes/manifests/*");
    boolean isUpgraded = images.contains(node.run("kubeadm version -o short"));
    assertThat(images.contains(IMAGE)).as(images).isEqualTo(isUpgraded && TestTier.isSoak());
  }
}
