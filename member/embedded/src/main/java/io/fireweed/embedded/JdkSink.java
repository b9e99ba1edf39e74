package io.fireweed.embedded;

import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/// The JDK's log. It prints INFO unasked, which would bury a test's output; so INFO becomes DEBUG.
record JdkSink(System.Logger logger) implements LogSink {
  @Override
  public boolean takes(Level level) {
    return logger.isLoggable(translate(level));
  }

  @Override
  public void write(Level level, String line, @Nullable Throwable cause) {
    logger.log(translate(level), line, cause);
  }

  private static System.Logger.Level translate(Level level) {
    return switch (level) {
      case ERROR -> System.Logger.Level.ERROR;
      case WARN -> System.Logger.Level.WARNING;
      case INFO -> System.Logger.Level.DEBUG;
      case DEBUG, TRACE -> System.Logger.Level.TRACE;
    };
  }
}
