package io.fireweed.format.fault;

/// Doing what was asked could lose data or harm something that is in use.
public final class RefusedException extends Fault {
  private static final long serialVersionUID = 1L;

  public RefusedException(String message) {
    super(message);
  }

  public RefusedException(String message, String hint) {
    this(message, Advice.of(hint));
  }

  public RefusedException(String message, Advice hint) {
    super(null, Advice.of(message), hint);
  }

  public RefusedException(String message, Throwable cause) {
    super(message, cause);
  }

  public RefusedException(Code code, String message, String hint) {
    this(code, message, Advice.of(hint));
  }

  public RefusedException(Code code, String message, Advice hint) {
    super(code, Advice.of(message), hint);
  }

  public RefusedException(Finding finding) {
    super(finding.code(), finding.statement(), finding.hint());
  }
}
