package io.fireweed.format.fault;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A promise that the outside world broke, told so that a person can act on it.
public abstract sealed class Fault extends RuntimeException implements Advising
    permits CorruptException,
        UnsupportedException,
        RefusedException,
        ConflictException,
        NotFoundException,
        UnavailableException {
  private static final long serialVersionUID = 1L;

  private final @Nullable Code code;
  private final Advice statement;
  private final Advice hint;

  Fault(String message) {
    this(null, Advice.of(message), Advice.NONE);
  }

  Fault(String message, Throwable cause) {
    super(message, cause);
    this.code = null;
    this.statement = Advice.of(message);
    this.hint = Advice.NONE;
  }

  Fault(@Nullable Code code, Advice statement, Advice hint) {
    super(statement.text());
    this.code = code;
    this.statement = statement;
    this.hint = hint;
  }

  /// {@return the cause, if it is one that the troubleshooting page explains}
  public final Optional<Code> code() {
    return Optional.ofNullable(code);
  }

  /// {@return the next command or step for the operator, if one is known}
  public final Optional<Advice> hint() {
    return hint.isEmpty() ? Optional.empty() : Optional.of(hint);
  }

  @Override
  public final Advice statement() {
    return statement;
  }
}
