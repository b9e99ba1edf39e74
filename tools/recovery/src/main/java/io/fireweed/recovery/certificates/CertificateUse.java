package io.fireweed.recovery.certificates;

import java.nio.file.Path;
import java.util.Optional;

/// A certificate that a program shows, with the files that go with it.
///
/// @param certificate a PEM file; for [Role#KUBECONFIG], the file in which it is embedded
/// @param authorities those that the program trusts on the same connections
public record CertificateUse(
    Role role, Issuer issuer, Path certificate, Optional<Path> key, Optional<Path> authorities) {
  /// Who shows it to whom.
  public enum Role {
    ETCD_TO_CLIENTS,
    ETCD_TO_PEERS,
    /// To its callers or to etcd, without which it serves nothing.
    API_SERVER,
    /// To kubelets and extension servers.
    API_SERVER_TO_OTHERS,
    /// Of the controller manager or the scheduler.
    KUBECONFIG,
    FIREWEED_TO_ETCD
  }

  /// Who renews it.
  public enum Issuer {
    KUBEADM,
    OPERATOR
  }
}
