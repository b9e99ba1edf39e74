package io.fireweed.format.fault;

import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystemLoopException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;

/// Puts an exception into words for a user. Java often names the reason only by the exception's
/// class, and libraries copy class names into their messages; neither reaches the result.
public final class FailureText {
  private static final int MAX_CAUSES = 16;
  private static final Pattern CLASS_NAME =
      Pattern.compile("\\b(?:[a-z][a-z0-9]*\\.){2,8}([A-Z][\\w$]*(?:Exception|Error))\\b(: )?");

  private FailureText() {}

  /// {@return why something failed; for a failure of the file system, the file and the reason}
  public static String of(Throwable failure) {
    Throwable inner = unwrapped(failure);
    if (inner instanceof FileSystemException e) {
      return Objects.toString(e.getFile(), "") + ": " + reason(e);
    }
    String message = inner.getMessage();
    return message == null || message.isBlank()
        ? kind(inner.getClass().getSimpleName())
        : withoutClassNames(message);
  }

  /// {@return the message of a failure with its commands as data, if the message advises any}
  public static Optional<Advice> findAdvice(Throwable failure) {
    return unwrapped(failure) instanceof Advising advising
            && advising.statement().parts().stream().anyMatch(Advice.Command.class::isInstance)
        ? Optional.of(advising.statement().mapWords(FailureText::withoutClassNames))
        : Optional.empty();
  }

  /// {@return the words for an exception that only a mistake in this program can cause}
  public static String ofDefect(Throwable failure) {
    String kind = kind(unwrapped(failure).getClass().getSimpleName());
    String text = of(failure);
    return "defect in this program: " + (text.equals(kind) ? kind : kind + ": " + text);
  }

  private static String withoutClassNames(String message) {
    return CLASS_NAME
        .matcher(message)
        .replaceAll(name -> name.group(2) == null ? kind(name.group(1)) : "");
  }

  /// Skips the wrappers that have no words of their own.
  private static Throwable unwrapped(Throwable failure) {
    Throwable inner = failure;
    for (int depth = 0; depth < MAX_CAUSES; depth++) {
      Throwable cause = inner.getCause();
      if (cause == null || !cause.toString().equals(inner.getMessage())) {
        break;
      }
      inner = cause;
    }
    return inner;
  }

  private static String kind(String className) {
    return switch (className) {
      case "IOException" -> "input or output failed";
      case "EOFException" -> "the data ends too early";
      case "ConnectException" -> "cannot connect";
      case "ClosedChannelException" -> "the file or connection was closed";
      case "InterruptedIOException", "ClosedByInterruptException" -> "interrupted";
      case "Exception", "RuntimeException", "Error", "" -> "failed";
      default ->
          className
              .replaceFirst("(Exception|Error)$", "")
              .replaceAll("\\$|(?<=.)(?=[A-Z][a-z])", " ")
              .toLowerCase(Locale.ROOT);
    };
  }

  public static String reason(FileSystemException failure) {
    return switch (failure) {
      case NoSuchFileException _ -> "no such file or directory";
      case AccessDeniedException _ -> "permission denied";
      case FileAlreadyExistsException _ -> "file exists";
      case NotDirectoryException _ -> "not a directory";
      case DirectoryNotEmptyException _ -> "directory not empty";
      case FileSystemLoopException _ -> "too many levels of symbolic links";
      default -> lowerFirst(Objects.toString(failure.getReason(), "failed"));
    };
  }

  private static String lowerFirst(String text) {
    return text.isEmpty()
        ? text
        : text.substring(0, 1).toLowerCase(Locale.ROOT) + text.substring(1);
  }
}
