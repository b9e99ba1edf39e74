package io.fireweed.kubernetes.kubeadm;

import java.util.List;

/// The static pods of a control plane, in the order in which they start.
public enum Component {
  ETCD("etcd"),
  API_SERVER("kube-apiserver"),
  CONTROLLER_MANAGER("kube-controller-manager"),
  SCHEDULER("kube-scheduler");

  /// Those that must not run while etcd is restored.
  public static final List<Component> CLIENTS = List.of(API_SERVER, CONTROLLER_MANAGER, SCHEDULER);

  private final String podName;

  Component(String podName) {
    this.podName = podName;
  }

  public String podName() {
    return podName;
  }

  public String fileName() {
    return podName + ".yaml";
  }
}
