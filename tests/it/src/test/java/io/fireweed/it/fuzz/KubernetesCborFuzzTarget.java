package io.fireweed.it.fuzz;

/// Objects of Kubernetes in CBOR.
public final class KubernetesCborFuzzTarget extends KubernetesValues {
  public KubernetesCborFuzzTarget() {
    super("/registry/example.com/carts/shop/anns", "cart-cbor\\.bin");
  }
}
