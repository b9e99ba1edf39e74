package io.fireweed.agent.page;

import io.fireweed.format.text.Json;
import io.fireweed.net.http.HttpAnswer;
import java.lang.reflect.RecordComponent;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// Writes nested records as JSON: components under their names, times in milliseconds, enum
/// constants in lower case, and an empty `Optional` as `null`.
final class RecordJson {
  private RecordJson() {}

  static HttpAnswer answer(int status, Record body) {
    Json json = new Json();
    write(body, json);
    return HttpAnswer.of(status, HttpAnswer.JSON, json.toString());
  }

  private static void write(Object value, Json json) {
    switch (value) {
      case String text -> json.value(text);
      case Boolean truth -> json.value(truth);
      case Double share -> json.value(share);
      case Number whole -> json.value(whole.longValue());
      case Instant time -> json.value(time.toEpochMilli());
      case Enum<?> constant -> json.value(constant.name().toLowerCase(Locale.ROOT));
      case Optional<?> maybe -> maybe.ifPresentOrElse(found -> write(found, json), json::nothing);
      case List<?> items -> {
        json.beginArray();
        items.forEach(item -> write(item, json));
        json.end();
      }
      case Record record -> {
        json.beginObject();
        for (RecordComponent part : record.getClass().getRecordComponents()) {
          write(read(part, record), json.name(part.getName()));
        }
        json.end();
      }
      default -> throw new IllegalArgumentException("no JSON for " + value.getClass());
    }
  }

  private static Object read(RecordComponent part, Record record) {
    try {
      return part.getAccessor().invoke(record);
    } catch (ReflectiveOperationException hidden) {
      throw new IllegalStateException(hidden);
    }
  }
}
