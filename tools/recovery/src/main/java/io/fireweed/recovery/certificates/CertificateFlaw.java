package io.fireweed.recovery.certificates;

import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import java.nio.file.Path;

/// What is wrong with one of the files of a [CertificateUse].
///
/// @param text a sentence that names the file, and does not change while the file stays the same
public record CertificateFlaw(CertificateUse use, Path file, Kind kind, String text) {
  public enum Kind {
    EXPIRING,
    EXPIRED,
    NOT_YET_VALID,
    /// The file is missing, empty or not in PEM format, or it holds the key of another certificate.
    DAMAGED,
    /// The file could not be read, because this user lacks the permission or the disk has failed.
    UNREAD
  }

  public Finding finding() {
    return new Finding(
        kind == Kind.UNREAD ? Code.CHECK_SKIPPED : Code.CERTIFICATE_UNUSABLE, text, hint());
  }

  boolean isOfAuthorities() {
    return use.authorities().filter(file::equals).isPresent() && !file.equals(use.certificate());
  }

  private String hint() {
    return switch (kind) {
      case EXPIRING -> renewal();
      case EXPIRED -> "if this machine's clock is right, " + renewal();
      case NOT_YET_VALID -> "set this machine's clock; if it is right, " + renewal();
      case DAMAGED ->
          use.issuer() == CertificateUse.Issuer.KUBEADM && !isOfAuthorities()
              ? "issue it again with kubeadm init phase certs, or put a good copy there"
              : "put a good copy there";
      case UNREAD -> "run this as root, as a recovery does";
    };
  }

  private String renewal() {
    if (isOfAuthorities()) {
      return "renew that authority on every machine, and restart the programs that trust it";
    }
    return use.issuer() == CertificateUse.Issuer.KUBEADM
        ? "run on each control plane machine: kubeadm certs renew all; then restart the static pods that run"
        : "renew it, and check the other machines too";
  }
}
