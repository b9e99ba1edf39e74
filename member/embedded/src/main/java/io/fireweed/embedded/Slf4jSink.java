package io.fireweed.embedded;

import java.lang.reflect.Method;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/// The user's SLF4J, by the methods that 1.7 and 2 share. They are called by reflection, since
/// shading relocates every mention of their types.
final class Slf4jSink implements LogSink {
  /// In parts, since shading relocates constants too.
  private static final String FACTORY = String.join(".", "org", "slf4j", "LoggerFactory");

  private record Calls(Method isEnabled, Method write) {}

  private final Object logger;
  private final Map<Level, Calls> calls = new EnumMap<>(Level.class);

  private Slf4jSink(String name) throws ReflectiveOperationException {
    Method factory = Class.forName(FACTORY).getMethod("getLogger", String.class);
    logger = Objects.requireNonNull(factory.invoke(null, name));
    Class<?> type = factory.getReturnType();
    for (Level level : Level.values()) {
      String word = level.name().toLowerCase(Locale.ROOT);
      calls.put(
          level,
          new Calls(
              type.getMethod("is" + level.name().charAt(0) + word.substring(1) + "Enabled"),
              type.getMethod(word, String.class, Throwable.class)));
    }
  }

  /// {@return the logger of that name, if the user has an SLF4J that works}
  static Optional<LogSink> find(String name) {
    try {
      return Optional.of(new Slf4jSink(name));
    } catch (ReflectiveOperationException absent) {
      return Optional.empty();
    }
  }

  @Override
  public boolean takes(Level level) {
    return Objects.equals(call(at(level).isEnabled()), true);
  }

  @Override
  public void write(Level level, String line, @Nullable Throwable cause) {
    Object _ = call(at(level).write(), line, cause);
  }

  private Calls at(Level level) {
    return Objects.requireNonNull(calls.get(level));
  }

  private @Nullable Object call(Method method, @Nullable Object... arguments) {
    try {
      return method.invoke(logger, arguments);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(method + " failed", e);
    }
  }
}
