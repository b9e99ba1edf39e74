package io.fireweed.format.fault;

/// Data in a form that this program does not know, and that a newer release of etcd may write.
///
/// It is not damage, so a caller must not carry on without that data as it does after damage.
public final class NewerEtcdException extends UnsupportedException {
  /// The remedy, for messages that are not exceptions.
  public static final String UPGRADE = "upgrade Fireweed to a release that supports this etcd";

  private static final long serialVersionUID = 1L;

  public NewerEtcdException(String message) {
    super(Code.NEWER_ETCD, message, UPGRADE);
  }

  /// @param otherwise what an operator can do who cannot upgrade now
  public NewerEtcdException(String message, String otherwise) {
    super(Code.NEWER_ETCD, message, UPGRADE + "; " + otherwise);
  }
}
