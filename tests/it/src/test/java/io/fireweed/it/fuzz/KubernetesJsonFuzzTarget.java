package io.fireweed.it.fuzz;

/// Objects of Kubernetes in JSON.
public final class KubernetesJsonFuzzTarget extends KubernetesValues {
  public KubernetesJsonFuzzTarget() {
    super("/registry/example.com/carts/shop/anns", "cart-json\\.bin|deployment\\.json");
  }
}
