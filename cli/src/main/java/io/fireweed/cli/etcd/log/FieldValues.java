package io.fireweed.cli.etcd.log;

import io.fireweed.format.text.DurationText;
import io.fireweed.format.text.Json;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;

/// The values of a log line's fields, as etcd's log shows them.
final class FieldValues {

  private FieldValues() {}

  /// Appends a value: numbers, truth values, lists and maps as such, all else as text.
  static void value(Json line, Object value) {
    switch (value) {
      case Integer number -> line.value(number.intValue());
      case Long number -> line.value(number.longValue());
      case Short number -> line.value(number.shortValue());
      case Double number when !Double.isFinite(number) -> line.value(number.toString());
      case Double number -> line.embed(number.toString());
      case Boolean truth -> line.value(truth.booleanValue());
      case Duration span -> line.value(DurationText.printGo(span));
      case Throwable failure -> line.value(words(failure));
      // A path is a list of names, each of which is a path.
      case Path path -> line.value(path.toString());
      case Iterable<?> list -> list(line, list);
      case Object[] list -> list(line, Arrays.asList(list));
      case Map<?, ?> map -> map(line, map);
      default -> line.value(String.valueOf(value));
    }
  }

  /// {@return what a failure says, or what it is}
  static String words(Throwable failure) {
    String message = failure.getMessage();
    return message == null || message.isBlank() ? failure.getClass().getSimpleName() : message;
  }

  private static void list(Json line, Iterable<?> list) {
    line.beginArray();
    for (Object part : list) {
      value(line, String.valueOf(part).equals("null") ? "" : part);
    }
    line.end();
  }

  private static void map(Json line, Map<?, ?> map) {
    line.beginObject();
    map.forEach((key, value) -> value(line.name(String.valueOf(key)), value));
    line.end();
  }
}
