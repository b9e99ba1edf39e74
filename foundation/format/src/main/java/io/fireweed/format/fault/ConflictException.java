package io.fireweed.format.fault;

/// The state changed between looking and acting.
public final class ConflictException extends Fault {
  private static final long serialVersionUID = 1L;

  public ConflictException(String message) {
    super(message);
  }

  public ConflictException(String message, String hint) {
    this(message, Advice.of(hint));
  }

  public ConflictException(String message, Advice hint) {
    super(null, Advice.of(message), hint);
  }

  public ConflictException(String message, Throwable cause) {
    super(message, cause);
  }

  public ConflictException(Code code, String message, String hint) {
    this(code, message, Advice.of(hint));
  }

  public ConflictException(Code code, String message, Advice hint) {
    super(code, Advice.of(message), hint);
  }
}
