package io.fireweed.kubernetes.value;

import io.fireweed.format.text.Printable;
import java.util.HexFormat;
import java.util.Map;

/// A tree as one line of JSON. Whatever a terminal would not show as text is escaped.
public final class JsonText {
  private final StringBuilder json = new StringBuilder();

  private JsonText() {}

  public static String of(Node node) {
    JsonText text = new JsonText();
    text.write(node);
    return text.json.toString();
  }

  private void write(Node node) {
    switch (node) {
      case Node.Mapping(var fields) -> {
        json.append('{');
        String separator = "";
        for (Map.Entry<String, Node> field : fields.entrySet()) {
          json.append(separator);
          quote(field.getKey());
          json.append(':');
          write(field.getValue());
          separator = ",";
        }
        json.append('}');
      }
      case Node.Sequence(var items) -> {
        json.append('[');
        for (int i = 0; i < items.size(); i++) {
          json.append(i == 0 ? "" : ",");
          write(items.get(i));
        }
        json.append(']');
      }
      case Node.Text(String text) -> quote(text);
      case Node.Literal(String literal) -> json.append(literal);
      case Node.Hidden hidden -> quote(hidden.toString());
    }
  }

  private void quote(String text) {
    json.append('"');
    for (int at = 0; at < text.length(); ) {
      int rune = text.codePointAt(at);
      switch (rune) {
        case '"', '\\' -> json.append('\\').append((char) rune);
        case '\n' -> json.append("\\n");
        case '\r' -> json.append("\\r");
        case '\t' -> json.append("\\t");
        default -> append(rune);
      }
      at += Character.charCount(rune);
    }
    json.append('"');
  }

  private void append(int rune) {
    if (Printable.isShown(rune)) {
      json.appendCodePoint(rune);
    } else if (Character.getType(rune) == Character.SURROGATE) {
      json.append('\uFFFD');
    } else {
      for (char half : Character.toChars(rune)) {
        json.append("\\u").append(HexFormat.of().toHexDigits(half));
      }
    }
  }
}
