package io.fireweed.backup.connect;

/// The cause of a refusal when etcd demands a login, and the backup has none.
public final class LoginRequired extends Exception {
  private static final long serialVersionUID = 1;

  LoginRequired() {
    super("etcd demands a login");
  }
}
