package io.fireweed.it.fuzz;

/// Built-in objects of Kubernetes, plain or encrypted.
public final class KubernetesProtobufFuzzTarget extends KubernetesValues {
  public KubernetesProtobufFuzzTarget() {
    super("/registry/deployments/shop/web", "(deployment|secret).*\\.bin");
  }
}
