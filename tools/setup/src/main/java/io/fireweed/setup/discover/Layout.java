package io.fireweed.setup.discover;

/// Who has installed an etcd, as far as that changes its configuration.
enum Layout {
  /// Its own flags say everything, as with Debian's package and kubespray.
  STANDALONE("etcd"),
  KUBEADM("kubeadm"),
  K3S("k3s"),
  RKE2("rke2");

  private final String program;

  Layout(String program) {
    this.program = program;
  }

  String program() {
    return program;
  }

  /// These two share their code for etcd, and restore it with a command of their own.
  boolean isRancher() {
    return this == K3S || this == RKE2;
  }
}
