package io.fireweed.restore.cluster;

import java.util.List;

/// What an operator must restart after the etcd of Kubernetes was restored. These programs keep
/// objects in their caches that the restored cluster may lack.
public final class KubernetesRestarts {
  public static final String KUBELETS = "on every node, workers too: systemctl restart kubelet";

  /// For a control plane whose machines have new addresses.
  public static final String NEW_ADDRESSES =
      "put the new addresses into the load balancer; without one, into the kubeconfigs of the other nodes and the ConfigMaps cluster-info and kube-proxy";

  /// The steps where no command of Fireweed has restarted the control plane.
  public static final List<String> ALL =
      List.of(
          "the keys are those of Kubernetes: restart every kube-apiserver, controller manager and scheduler that has run since before the restore",
          KUBELETS);

  private KubernetesRestarts() {}
}
