package io.fireweed.format.fault;

/// Bytes that should obey a format do not.
public final class CorruptException extends Fault {
  private static final long serialVersionUID = 1L;

  public CorruptException(String message) {
    super(message);
  }

  public CorruptException(String message, String hint) {
    this(message, Advice.of(hint));
  }

  public CorruptException(String message, Advice hint) {
    super(null, Advice.of(message), hint);
  }

  public CorruptException(String message, Throwable cause) {
    super(message, cause);
  }

  public CorruptException(Code code, String message, String hint) {
    this(code, message, Advice.of(hint));
  }

  public CorruptException(Code code, String message, Advice hint) {
    super(code, Advice.of(message), hint);
  }
}
