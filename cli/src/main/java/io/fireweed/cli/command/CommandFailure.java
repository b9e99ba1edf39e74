package io.fireweed.cli.command;

import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Advising;

/// A failure that knows its message and its exit code.
public final class CommandFailure extends RuntimeException implements Advising {
  private static final long serialVersionUID = 1L;

  private final ExitCode exitCode;
  private final Advice statement;

  public CommandFailure(ExitCode exitCode, String message) {
    this(exitCode, Advice.of(message));
  }

  public CommandFailure(ExitCode exitCode, Advice statement) {
    super(statement.text());
    this.statement = statement;
    this.exitCode = exitCode;
  }

  public ExitCode exitCode() {
    return exitCode;
  }

  @Override
  public Advice statement() {
    return statement;
  }
}
