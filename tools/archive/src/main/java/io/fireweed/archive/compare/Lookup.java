package io.fireweed.archive.compare;

import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.Fault;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.net.SocketTimeoutException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.NoSuchFileException;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/// The answer of a source of evidence, such as a spool, a standby or a second repository.
///
/// A source that is absent holds no writes. A source that is unreadable may hold the newest writes,
/// so a caller cannot get at the value without saying who hears of that.
public sealed interface Lookup<T> {
  record Found<T>(T value) implements Lookup<T> {}

  /// The source is not configured, or is known to hold nothing.
  record Absent<T>() implements Lookup<T> {}

  /// The source may hold anything.
  ///
  /// @param cause in words for the operator
  record Unreadable<T>(String cause) implements Lookup<T> {}

  /// Reads a source, and returns nothing if the source is absent.
  @FunctionalInterface
  interface Reader<T> {
    Optional<T> read() throws IOException;
  }

  /// {@return what a reader finds} A missing file is absent, and any other failure is unreadable.
  ///
  /// @throws IOException only if the thread was interrupted, which says nothing about the source
  static <T> Lookup<T> read(Reader<T> reader) throws IOException {
    try {
      return reader.read().<Lookup<T>>map(Found::new).orElseGet(Absent::new);
    } catch (UncheckedIOException failure) {
      return failed(Objects.requireNonNull(failure.getCause()));
    } catch (IOException failure) {
      return failed(failure);
    } catch (Fault failure) {
      return new Unreadable<>(FailureText.of(failure));
    }
  }

  private static <T> Lookup<T> failed(IOException failure) throws IOException {
    if (isInterruption(failure)) {
      throw failure;
    }
    return failure instanceof NoSuchFileException
        ? new Absent<>()
        : new Unreadable<>(FailureText.of(failure));
  }

  /// {@return whether a failure means that the command was told to stop}
  static boolean isInterruption(Exception failure) {
    return failure instanceof ClosedByInterruptException
        || (failure instanceof InterruptedIOException
            && !(failure instanceof SocketTimeoutException));
  }

  /// {@return the value, if one was found}
  ///
  /// @param unreadable gets the cause if the source is unreadable, and names the skipped check
  default Optional<T> orReport(Consumer<String> unreadable) {
    return switch (this) {
      case Found<T>(T value) -> Optional.of(value);
      case Absent<T> _ -> Optional.empty();
      case Unreadable<T>(String cause) -> {
        unreadable.accept(cause);
        yield Optional.empty();
      }
    };
  }
}
