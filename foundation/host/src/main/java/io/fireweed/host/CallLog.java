package io.fireweed.host;

import io.fireweed.format.fault.FailureText;
import io.fireweed.format.text.Redaction;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The lines of `--verbose`: each safety check, each call to etcd or to the storage, and the causes
/// of a failure.
///
/// There is one log for the whole process, because clients and stores are opened in many places and
/// used by many threads. Callers name the call and its target, and never what it carries.
public final class CallLog {
  private static final int MAX_CAUSES = 16;
  private static final int MAX_FRAMES = 12;
  private static final List<Consumer<String>> LISTENERS = new CopyOnWriteArrayList<>();

  /// Stops the lines when it is closed.
  public interface Listening extends AutoCloseable {
    Listening NONE = () -> {};

    @Override
    void close();
  }

  private CallLog() {}

  /// @param lines is called from any thread
  public static Listening listen(Consumer<String> lines) {
    LISTENERS.add(lines);
    return () -> LISTENERS.remove(lines);
  }

  public static boolean isOn() {
    return !LISTENERS.isEmpty();
  }

  /// Logs the start of a step, so that the calls and the failure that follow can be traced to it.
  public static void began(String step) {
    if (isOn()) {
      write(step);
    }
  }

  /// Logs a call that began at a reading of [System#nanoTime].
  public static void ended(String call, long beganNanos, String result) {
    if (isOn()) {
      long millis = Duration.ofNanos(System.nanoTime() - beganNanos).toMillis();
      write(call + " (" + millis + " ms): " + result);
    }
  }

  /// Logs what lies below a failure, and where in the code the first cause arose.
  public static void explain(Throwable failure) {
    if (!isOn()) {
      return;
    }
    List<Throwable> chain =
        Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(MAX_CAUSES).toList();
    chain.stream().skip(1).forEach(cause -> write("caused by: " + FailureText.of(cause)));
    Stream.of(failure.getSuppressed()).forEach(also -> write("also: " + FailureText.of(also)));
    write(
        Stream.of(chain.getLast().getStackTrace())
            .limit(MAX_FRAMES)
            .map(frame -> frame.getFileName() + ":" + frame.getLineNumber())
            .collect(Collectors.joining(", ", "raised in: ", "")));
  }

  private static void write(String text) {
    String line = "verbose: " + Redaction.BY_FORM.apply(text).replaceAll("[\\p{Cc}\\p{Cf}]", " ");
    LISTENERS.forEach(listener -> listener.accept(line));
  }
}
