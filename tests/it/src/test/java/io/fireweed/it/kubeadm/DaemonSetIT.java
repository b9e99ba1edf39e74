package io.fireweed.it.kubeadm;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.ProgramRun;
import io.fireweed.it.machines.SystemdMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/// The [RealNodesStory] with the DaemonSet of `packaging/kubernetes`, and with upstream etcd.
///
/// `-Dkubeadm.crds=DIR` names the Prometheus Operator's own definitions; else two that take any
/// field stand in.
@Tag("kubeadm")
@Tag("soak")
@Isolated
class DaemonSetIT {

  private static final String DEFINITION =
      """
      ---
      apiVersion: apiextensions.k8s.io/v1
      kind: CustomResourceDefinition
      metadata: {name: %2$ss.monitoring.coreos.com}
      spec:
        group: monitoring.coreos.com
        names: {kind: %1$s, plural: %2$ss}
        scope: Namespaced
        versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]
      """;

  @TempDir Path folder;

  @Test
  void theManualHoldsOnRealNodes() throws IOException {
    try (RealNodesStory story = new RealNodesStory(folder)) {
      story.tell(() -> setUp(story), () -> story.nodes.forEach(DaemonSetIT::check));
    }
  }

  static void setUp(RealNodesStory story) {
    String volume =
        RealNodesStory.PAGE.listings("yaml").stream()
            .filter(text -> text.startsWith("patches:"))
            .findFirst()
            .orElseThrow();
    story.m1.run("mkdir -p share; cp -r /usr/share/fireweed share");
    story.m1.run(
        "cat >>share/fireweed/kubernetes/agent/kustomization.yaml <<END\n" + volume + "END");
    assertThat(story.follow("Run the agent as a DaemonSet")).doesNotContain("Warning");
    applyMonitoring(story.m1);

    story.m1.await("kubectl rollout status -n kube-system daemonset/fireweed-agent --timeout 1m");
    story.m1.run(
        "kubectl delete pod -n kube-system -l app.kubernetes.io/name=fireweed --field-selector spec.nodeName=m1");
    check(story.m1);
    assertThat(story.m1.run("ls -d /mnt/backup/etcd/kubernetes/$(cat /etc/machine-id)/*/").lines())
        .as("the histories of init and of two pods")
        .hasSize(1);
    // Only the liveness probe brings this pod's work directory back.
    story.nodes.getLast().await("rm -rf /var/lib/fireweed");
    story.nodes.getLast().await("ls /var/log/pods/*fireweed-agent*/agent/1.log");
    // As on a hardened node. The pod must still read the directory, or doctor says so.
    story.nodes.get(1).run("chown -R nobody /var/lib/etcd; chown daemon /etc/kubernetes/pki");
  }

  private static void applyMonitoring(SystemdMachine node) {
    String definitions = System.getProperty("kubeadm.crds", "");
    if (definitions.isEmpty()) {
      node.run(
          "kubectl create -f - <<END\n"
              + DEFINITION.formatted("PodMonitor", "podmonitor")
              + DEFINITION.formatted("PrometheusRule", "prometheusrule")
              + "END");
    } else {
      ProgramRun.of(
              List.of("cp", "-rT", definitions, node.room().shared() + "/crds"),
              Map.of(),
              Duration.ofMinutes(1))
          .requireSuccess();
      node.run("kubectl create -f /mnt/crds");
    }
    node.await(RealNodesStory.quoted("kubectl apply -k share/fireweed/kubernetes/monitoring"));
  }

  /// Nobody deletes a pod to get there. The pod has taken none of its volumes for a disk.
  static void check(SystemdMachine node) {
    node.await("curl -sS --fail-with-body http://10.0.0." + node.number() + ":9479/healthz");
    assertThat(node.await("grep ^own- /mnt/backup/etcd/kubernetes/$(cat /etc/machine-id)/head"))
        .contains("own-data-dir")
        .doesNotContain("own-mount");

    assertThat(node.run("cat /var/log/pods/*fireweed-agent*/agent/*"))
        .doesNotContain("journalctl", "not mounted");
    assertThat(node.attempt("systemctl is-active fireweed-agent").out()).contains("inactive");
  }
}
