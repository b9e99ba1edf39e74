package io.fireweed.embedded;

import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;

/// Hands finished lines to a sink, which also decides the level.
final class BridgedLogger extends LegacyAbstractLogger {
  private static final long serialVersionUID = 1L;

  private final transient LogSink sink;

  BridgedLogger(String name, LogSink sink) {
    this.name = name;
    this.sink = sink;
  }

  @Override
  public boolean isTraceEnabled() {
    return sink.takes(Level.TRACE);
  }

  @Override
  public boolean isDebugEnabled() {
    return sink.takes(Level.DEBUG);
  }

  @Override
  public boolean isInfoEnabled() {
    return sink.takes(Level.INFO);
  }

  @Override
  public boolean isWarnEnabled() {
    return sink.takes(Level.WARN);
  }

  @Override
  public boolean isErrorEnabled() {
    return sink.takes(Level.ERROR);
  }

  @Override
  protected String getFullyQualifiedCallerName() {
    return BridgedLogger.class.getName();
  }

  @Override
  protected void handleNormalizedLoggingCall(
      Level level,
      @Nullable Marker marker,
      @Nullable String pattern,
      Object @Nullable [] arguments,
      @Nullable Throwable cause) {
    sink.write(level, MessageFormatter.basicArrayFormat(String.valueOf(pattern), arguments), cause);
  }
}
