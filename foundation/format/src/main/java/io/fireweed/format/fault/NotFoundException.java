package io.fireweed.format.fault;

/// What was named does not exist.
public final class NotFoundException extends Fault {
  private static final long serialVersionUID = 1L;

  public NotFoundException(String message) {
    super(message);
  }

  public NotFoundException(String message, String hint) {
    this(message, Advice.of(hint));
  }

  public NotFoundException(String message, Advice hint) {
    super(null, Advice.of(message), hint);
  }

  public NotFoundException(String message, Throwable cause) {
    super(message, cause);
  }

  public NotFoundException(Code code, String message, String hint) {
    this(code, message, Advice.of(hint));
  }

  public NotFoundException(Code code, String message, Advice hint) {
    super(code, Advice.of(message), hint);
  }
}
