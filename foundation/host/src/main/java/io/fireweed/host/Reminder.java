package io.fireweed.host;

import java.time.Duration;
import java.util.function.Consumer;

/// Says what a command waits for, while a call blocks. A short wait stays silent.
public final class Reminder implements AutoCloseable {
  /// A command that waits is never silent for longer than this.
  public static final Duration INTERVAL = Duration.ofSeconds(45);

  private static final Duration FIRST_PAUSE = Duration.ofSeconds(5);

  private final Thread thread;
  private boolean isClosed;

  /// @param what the words after "waiting", such as `for the repository`
  public Reminder(Consumer<String> say, String what) {
    this(say, what, FIRST_PAUSE, INTERVAL);
  }

  /// {@return a reminder for work that is expected to take a while}
  public static Reminder ofLongWork(Consumer<String> say, String what) {
    return new Reminder(say, what, INTERVAL, INTERVAL);
  }

  Reminder(Consumer<String> say, String what, Duration first, Duration interval) {
    this.thread =
        Thread.ofPlatform()
            .daemon()
            .name("reminder")
            .start(() -> {
              String line = "waiting " + what;
              for (Duration pause = first; Waiting.hasPaused(pause); pause = interval) {
                sayUnlessClosed(say, line);
                line = "still waiting " + what;
              }
            });
  }

  private synchronized void sayUnlessClosed(Consumer<String> say, String line) {
    if (!isClosed) {
      say.accept(line);
    }
  }

  /// No line is printed after this has returned.
  @Override
  public synchronized void close() {
    isClosed = true;
    thread.interrupt();
  }
}
