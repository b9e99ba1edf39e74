package io.fireweed.kubernetes.value;

import io.fireweed.format.text.Json;
import io.fireweed.format.text.JsonQuoting;
import java.util.Map;

/// A tree as one line of JSON. Whatever a terminal would not show as text is escaped.
public final class JsonText {
  private JsonText() {}

  public static String of(Node node) {
    return write(node, new Json(JsonQuoting.SHOWN)).toString();
  }

  private static Json write(Node node, Json json) {
    return switch (node) {
      case Node.Mapping(var fields) -> {
        json.beginObject();
        for (Map.Entry<String, Node> field : fields.entrySet()) {
          write(field.getValue(), json.name(field.getKey()));
        }
        yield json.end();
      }
      case Node.Sequence(var items) -> {
        json.beginArray();
        for (Node item : items) {
          write(item, json);
        }
        yield json.end();
      }
      case Node.Text(String text) -> json.value(text);
      case Node.Literal(String literal) -> json.embed(literal);
      case Node.Hidden hidden -> json.value(hidden.toString());
    };
  }
}
