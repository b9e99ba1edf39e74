package io.fireweed.format.fault;

/// Something that a check has found wrong. The caller decides whether to refuse, wait or warn, and
/// it decides by the code: the words may change.
///
/// @param statement what is wrong and why, in lower case and without a full stop
/// @param hint the next command or step for the operator; empty if there is none
public record Finding(Code code, Advice statement, Advice hint) {
  /// Ends the message of a refusal that came before any change.
  public static final String UNTOUCHED = "; nothing was touched";

  public Finding(Code code, String message, Advice hint) {
    this(code, Advice.of(message), hint);
  }

  public Finding(Code code, String message, String hint) {
    this(code, message, Advice.of(hint));
  }

  /// {@return a failure as a finding} Its own code and hint are preferred to the given ones.
  public static Finding of(Throwable failure, Code code, Advice hint) {
    Advice statement =
        FailureText.findAdvice(failure).orElseGet(() -> Advice.of(FailureText.of(failure)));
    return failure instanceof Fault fault
        ? new Finding(fault.code().orElse(code), statement, fault.hint().orElse(hint))
        : new Finding(code, statement, hint);
  }

  public static Finding of(Throwable failure, Code code, String hint) {
    return of(failure, code, Advice.of(hint));
  }

  /// {@return the text of the statement}
  public String message() {
    return statement.text();
  }

  public Finding withMessage(String other) {
    return new Finding(code, other, hint);
  }

  public Finding withHint(String other) {
    return withHint(Advice.of(other));
  }

  public Finding withHint(Advice other) {
    return new Finding(code, statement, other);
  }

  /// {@return the refusal of a command that has changed nothing yet, which it says}
  public RefusedException refusal() {
    return new RefusedException(new Finding(code, statement.and(UNTOUCHED), hint));
  }

  /// {@return code, message and a line with the hint, to be printed after a label}
  public Advice printed() {
    return hint.isEmpty() ? code.tag(statement) : code.tag(statement).and("\nhint: ").and(hint);
  }

  public Advice asWarning() {
    return Advice.of("warning: ").and(printed());
  }
}
