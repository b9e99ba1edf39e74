package io.fireweed.setup.init;

/// A request for keys contradicts itself or the configuration. Nothing was written.
public final class KeyRequestException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /// What is wrong with the request. The caller puts it into words.
  public enum Reason {
    RECIPIENTS_BESIDE_EXISTING_KEYS,
    DECLINED_BESIDE_EXISTING_KEYS,
    NO_RECIPIENT,
    NO_KEYS_TO_ADD,
    NOT_THE_CONFIGURED_REPOSITORY
  }

  private final Reason reason;

  KeyRequestException(Reason reason) {
    super(reason.name());
    this.reason = reason;
  }

  public Reason reason() {
    return reason;
  }
}
