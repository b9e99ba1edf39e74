package io.fireweed.recovery.kubeadm;

/// Whether the guard may restart etcd to add [StaticPods#NEVER_FOUNDING] to its manifest.
public enum EtcdRestart {
  ALLOWED,
  /// The flag is added only while etcd is down anyway, as at a boot.
  NEVER
}
