package io.fireweed.embedded;

import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/// One logger of the user's.
interface LogSink {
  boolean takes(Level level);

  void write(Level level, String line, @Nullable Throwable cause);
}
