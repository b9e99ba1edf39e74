package io.fireweed.format.fault;

/// It cannot be done now, but the same call may succeed later.
public final class UnavailableException extends Fault {
  private static final long serialVersionUID = 1L;

  public UnavailableException(String message) {
    super(message);
  }

  public UnavailableException(String message, String hint) {
    this(message, Advice.of(hint));
  }

  public UnavailableException(String message, Advice hint) {
    super(null, Advice.of(message), hint);
  }

  public UnavailableException(String message, Throwable cause) {
    super(message, cause);
  }

  public UnavailableException(Code code, String message, String hint) {
    this(code, message, Advice.of(hint));
  }

  public UnavailableException(Code code, String message, Advice hint) {
    super(code, Advice.of(message), hint);
  }

  public UnavailableException(Code code, Advice statement, Advice hint) {
    super(code, statement, hint);
  }
}
