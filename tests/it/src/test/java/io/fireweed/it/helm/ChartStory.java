package io.fireweed.it.helm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fireweed.fixtures.ProgramRun;
import io.fireweed.it.Checkout;
import io.fireweed.it.machines.MachineRoom;
import io.fireweed.it.machines.SystemdMachine;
import io.fireweed.it.packages.UnpackedImage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;

/// `docs/helm.md` as typed, on nodes with a real kubelet, containerd, CoreDNS and MinIO.
///
/// To work on single steps, keep the nodes running with `-Dmachines.keep=DIR`, and name them as in
/// `-Dchart.steps=boot,prepareNode,install`. Each run uses the checkout's chart. The checkout is
/// packaged for the step `boot`, unless `-Dfireweed.packages=DIR` names packages.
abstract class ChartStory {
  private static final Path MINIO = Checkout.root().resolve(".fireweed/minio/bin/minio");

  /// The nodes end with the test, so a failure would otherwise leave no logs.
  private static final String PRINT_PODS =
      """
      kubectl get pods -A -o wide
      for namespace in $(kubectl get namespaces -o name | cut -d/ -f2 | grep -v ^kube-); do
        kubectl -n $namespace get events --field-selector type=Warning | tail -20
        kubectl -n $namespace logs -l app.kubernetes.io/name=fireweed --all-containers --prefix --ignore-errors --tail 30
      done
      """;

  @TempDir Path folder;

  void play() throws IOException {
    assumeTrue(Files.exists(MINIO), "MinIO is not here; .ci/s3-servers installs it");
    try (MachineRoom room = new MachineRoom(folder.resolve("machines"))) {
      room.assumePossible("kubeadm-cluster");
      Map<String, Runnable> steps = steps(room.machine(1));
      List<String> chosen =
          List.of(System.getProperty("chart.steps", String.join(",", steps.keySet())).split(","));
      assertThat(chosen).isSubsetOf(steps.keySet());
      for (String name : chosen) {
        Instant began = Instant.now();
        if (!name.equals("boot")) {
          deliverFiles(room);
        }
        try {
          steps.get(name).run();
        } catch (AssertionError failure) {
          IO.println(room.machine(1).attempt(PRINT_PODS).out());
          throw failure;
        }
        IO.println(
            name + " passed in " + Duration.between(began, Instant.now()).toSeconds() + " s");
      }
    }
  }

  int nodeCount() {
    return 3;
  }

  /// Adds the steps that follow the start of the nodes.
  abstract void addSteps(SystemdMachine node, Map<String, Runnable> steps);

  private Map<String, Runnable> steps(SystemdMachine node) {
    Map<String, Runnable> steps = new LinkedHashMap<>();
    steps.put("boot", () -> boot(node.room()));
    steps.put("prepareNode", () -> node.run("bash /mnt/helm/prepare-node"));
    addSteps(node, steps);
    return steps;
  }

  private void boot(MachineRoom room) {
    String layer = room.shared().resolveSibling("fireweed-layer").toString();
    room.call("kubeadm-cluster", "layer", UnpackedImage.assumePackages().toString(), layer);
    room.call("kubeadm-cluster", "up", "1", layer);
    for (int number = 2; number <= nodeCount(); number++) {
      room.call("kubeadm-cluster", "worker", Integer.toString(number));
    }
  }

  /// Puts MinIO, the test's scripts and the chart for the node's image into `/mnt`.
  private static void deliverFiles(MachineRoom room) {
    String version =
        room.machine(1).run("ctr -n k8s.io images ls -q name~=fireweed: | cut -d: -f2");
    ProgramRun.of(
            List.of(
                "sh",
                "-ec",
                "cd \"$0\"; cp -ru \"$1\" tests/it/src/test/resources/helm \"$3\"; packaging/helm/package \"$2\" \"$3\"",
                Checkout.root().toString(),
                MINIO.toString(),
                version,
                room.shared().toString()),
            Map.of(),
            Duration.ofMinutes(5))
        .requireSuccess();
  }
}
