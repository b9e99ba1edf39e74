package io.fireweed.cli.command;

import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.ConflictException;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.format.fault.UnsupportedException;
import io.fireweed.host.CallLog;
import io.fireweed.host.ProcessLimit;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.Optional;

/// Tells a person what went wrong, never with a stack trace, and picks the exit code.
public final class Failures {
  /// Set to see the stack trace of a failure. etcd's programs have no `--verbose`.
  public static final String TRACE_VARIABLE = "FIREWEED_TRACE";

  private Failures() {}

  /// Prints `Error:` and, if known, `hint:` on standard error. {@return the exit code}
  public static ExitCode tell(Throwable failure, Dialect dialect, Terminal terminal) {
    terminal.out().flush();

    Optional<Code> code =
        dialect == Dialect.FIREWEED && failure instanceof Fault fault
            ? fault.code()
            : Optional.empty();
    String label = "Error: " + code.map(known -> known.tag() + " ").orElse("");
    Optional<Finding> limit = ProcessLimit.find(failure);
    limit
        .map(Finding::statement)
        .filter(_ -> !(failure instanceof Fault))
        .or(() -> FailureText.findAdvice(failure))
        .ifPresentOrElse(
            advice -> terminal.err().println(Advice.of(label).and(advice)),
            () -> terminal.err().println(label + message(failure)));
    limit
        .map(Finding::hint)
        .or(() -> hint(failure, dialect))
        .ifPresent(hint -> terminal.err().println(Advice.of("hint: ").and(hint)));
    CallLog.explain(failure);
    if (terminal.environment().containsKey(TRACE_VARIABLE)) {
      failure.printStackTrace(terminal.err());
    }
    return exitCode(failure, dialect);
  }

  /// {@return what went wrong, in one line}
  public static String message(Throwable failure) {
    return switch (failure) {
      case UncheckedIOException e -> message(cause(e));
      case FileSystemException e -> "open " + FailureText.of(e);
      case OutOfMemoryError _ ->
          "not enough memory (the limit is "
              + Runtime.getRuntime().maxMemory() / (1 << 20)
              + " MiB)";
      case InternalError _ -> "a file was shortened while it was being read, or its device failed";
      case Fault _, CommandFailure _, IOException _ -> FailureText.of(failure);
      default -> FailureText.ofDefect(failure);
    };
  }

  private static Optional<Advice> hint(Throwable failure, Dialect dialect) {
    return switch (failure) {
      case AccessDeniedException _ when dialect == Dialect.FIREWEED ->
          Optional.of(
              Advice.of("run it as the user that owns the files, or as root: ")
                  .runAgainWith("sudo"));
      case UncheckedIOException e when e.getCause() instanceof AccessDeniedException denied ->
          hint(denied, dialect);
      case Fault fault -> fault.hint();
      case CommandFailure _, IOException _, UncheckedIOException _ -> Optional.empty();
      case OutOfMemoryError _ ->
          Optional.of(Advice.of("raise the limit with FIREWEED_JAVA_OPTS=-Xmx1g"));
      case InternalError _ -> Optional.of(Advice.of("work on a copy that no program changes"));
      default ->
          Optional.of(
              Advice.of(
                  "run again with "
                      + (dialect == Dialect.FIREWEED ? "--verbose" : TRACE_VARIABLE + "=1")
                      + " and report what is printed"));
    };
  }

  static ExitCode exitCode(Throwable failure, Dialect dialect) {
    return switch (failure) {
      case CommandFailure e -> e.exitCode();
      case Fault e -> faultCode(e, dialect);
      case InternalError _ -> ExitCode.DAMAGED;
      case NoSuchFileException _ -> dialect == Dialect.ETCD ? ExitCode.FAILED : ExitCode.NOT_FOUND;
      case UncheckedIOException e -> exitCode(cause(e), dialect);
      default -> ExitCode.FAILED;
    };
  }

  private static ExitCode faultCode(Fault fault, Dialect dialect) {
    boolean etcd = dialect == Dialect.ETCD;
    return switch (fault) {
      case CorruptException _, UnsupportedException _ -> ExitCode.DAMAGED;
      case RefusedException _ -> etcd ? ExitCode.FAILED : ExitCode.REFUSED;
      case NotFoundException _ -> etcd ? ExitCode.FAILED : ExitCode.NOT_FOUND;
      case UnavailableException _ -> etcd ? ExitCode.FAILED : ExitCode.UNAVAILABLE;
      case ConflictException _ -> ExitCode.FAILED;
    };
  }

  private static IOException cause(UncheckedIOException e) {
    IOException cause = e.getCause();
    return cause == null ? new IOException("input or output failed", e) : cause;
  }
}
