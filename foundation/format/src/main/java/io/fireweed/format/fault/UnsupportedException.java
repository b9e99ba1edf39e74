package io.fireweed.format.fault;

/// Bytes obey a format, or a request a rule, of a release that this program does not speak.
public sealed class UnsupportedException extends Fault permits NewerEtcdException {
  private static final long serialVersionUID = 1L;

  public UnsupportedException(String message) {
    super(message);
  }

  public UnsupportedException(String message, String hint) {
    this(message, Advice.of(hint));
  }

  public UnsupportedException(String message, Advice hint) {
    super(null, Advice.of(message), hint);
  }

  public UnsupportedException(String message, Throwable cause) {
    super(message, cause);
  }

  public UnsupportedException(Code code, String message, String hint) {
    this(code, message, Advice.of(hint));
  }

  public UnsupportedException(Code code, String message, Advice hint) {
    super(code, Advice.of(message), hint);
  }
}
