package io.fireweed.agent.page;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.fireweed.net.http.HttpAnswer;
import java.io.IOException;
import java.io.StringWriter;
import java.lang.reflect.RecordComponent;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Writes nested records as JSON: components under their names, times in milliseconds, enum
/// constants in lower case, and an empty `Optional` as `null`.
final class RecordJson {
  private static final JsonFactory JSON = new JsonFactory();

  private RecordJson() {}

  static HttpAnswer answer(int status, Record body) {
    StringWriter text = new StringWriter();
    try (JsonGenerator json = JSON.createGenerator(text)) {
      write(body, json);
    } catch (IOException | ReflectiveOperationException impossible) {
      throw new IllegalStateException(impossible);
    }
    return HttpAnswer.of(status, HttpAnswer.JSON, text.toString());
  }

  private static void write(@Nullable Object value, JsonGenerator json)
      throws IOException, ReflectiveOperationException {
    switch (value) {
      case null -> json.writeNull();
      case String text -> json.writeString(text);
      case Boolean truth -> json.writeBoolean(truth);
      case Number number -> json.writeNumber(number.toString());
      case Instant time -> json.writeNumber(time.toEpochMilli());
      case Enum<?> constant -> json.writeString(constant.name().toLowerCase(Locale.ROOT));
      case Optional<?> maybe -> write(maybe.orElse(null), json);
      case List<?> items -> {
        json.writeStartArray();
        for (Object item : items) {
          write(item, json);
        }
        json.writeEndArray();
      }
      case Record record -> {
        json.writeStartObject();
        for (RecordComponent part : record.getClass().getRecordComponents()) {
          json.writeFieldName(part.getName());
          write(part.getAccessor().invoke(record), json);
        }
        json.writeEndObject();
      }
      default -> throw new IllegalArgumentException("no JSON for " + value.getClass());
    }
  }
}
