package io.fireweed.kubernetes.value;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.core.util.DefaultIndenter;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import com.fasterxml.jackson.core.util.Separators;
import io.fireweed.format.text.Printable;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.HexFormat;
import java.util.Map;

/// Writes JSON for people to read. Whatever a terminal would not show as text is escaped.
public final class JsonText {
  private static final JsonFactory JSON =
      JsonFactory.builder()
          .disable(JsonWriteFeature.WRITE_HEX_UPPER_CASE)
          .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
          .streamReadConstraints(
              StreamReadConstraints.builder().maxNameLength(Budget.BYTES_MAX).build())
          .build();
  private static final DefaultPrettyPrinter INDENTED =
      new DefaultPrettyPrinter(
              Separators.createDefaultInstance()
                  .withObjectFieldValueSpacing(Separators.Spacing.AFTER)
                  .withObjectEmptySeparator("")
                  .withArrayEmptySeparator(""))
          .withArrayIndenter(DefaultIndenter.SYSTEM_LINEFEED_INSTANCE);

  private JsonText() {}

  /// {@return a tree as one line}
  public static String of(Node node) {
    StringWriter text = new StringWriter();
    try (JsonGenerator json = JSON.createGenerator(text)) {
      write(node, json);
    } catch (IOException inMemory) {
      throw new UncheckedIOException(inMemory);
    }
    return shown(text.toString());
  }

  /// {@return valid JSON with a line for each member and item, in the same order}
  public static String indented(String valid) {
    StringWriter text = new StringWriter();
    try (JsonParser parser = JSON.createParser(valid);
        JsonGenerator json =
            JSON.createGenerator(text).setPrettyPrinter(INDENTED.createInstance())) {
      while (parser.nextToken() != null) {
        if (parser.currentToken().isNumeric()) {
          json.writeNumber(parser.getText());
        } else {
          json.copyCurrentEvent(parser);
        }
      }
    } catch (IOException invalid) {
      throw new UncheckedIOException(invalid);
    }
    return shown(text.toString());
  }

  private static void write(Node node, JsonGenerator json) throws IOException {
    switch (node) {
      case Node.Mapping(var fields) -> {
        json.writeStartObject();
        for (Map.Entry<String, Node> field : fields.entrySet()) {
          json.writeFieldName(field.getKey());
          write(field.getValue(), json);
        }
        json.writeEndObject();
      }
      case Node.Sequence(var items) -> {
        json.writeStartArray();
        for (Node item : items) {
          write(item, json);
        }
        json.writeEndArray();
      }
      case Node.Text(String text) -> json.writeString(text);
      case Node.Literal(String literal) -> json.writeRawValue(literal);
      case Node.Hidden hidden -> json.writeString(hidden.toString());
    }
  }

  /// JSON allows characters in strings that hide themselves or turn the line around.
  private static String shown(String json) {
    StringBuilder text = new StringBuilder(json.length());
    for (int rune : json.codePoints().toArray()) {
      if (rune == '\n' || Printable.isShown(rune)) {
        text.appendCodePoint(rune);
      } else if (Character.getType(rune) == Character.SURROGATE) {
        text.append('\uFFFD');
      } else {
        for (char unit : Character.toChars(rune)) {
          text.append("\\u").append(HexFormat.of().toHexDigits(unit));
        }
      }
    }
    return text.toString();
  }
}
