package io.fireweed.kubernetes.value;

import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.wire.Bytes;
import java.util.Optional;

/// JSON that any program may have stored, such as Patroni's configuration.
public final class PlainJson {
  private static final String INDENT = "  ";

  private PlainJson() {}

  /// {@return the object that a value is, if it is one within the limits}
  public static Optional<Node.Mapping> find(Bytes value) {
    if (value.length() > Budget.BYTES_MAX
        || value.findUtf8().filter(text -> text.stripLeading().startsWith("{")).isEmpty()) {
      return Optional.empty();
    }
    try {
      return JsonTree.read(value, new Budget(), 1) instanceof Node.Mapping object
          ? Optional.of(object)
          : Optional.empty();
    } catch (CorruptException other) {
      return Optional.empty();
    }
  }

  /// {@return valid JSON with a line for each member and item, in the same order and spelling}
  public static String indented(String json) {
    StringBuilder text = new StringBuilder();
    int depth = 0;
    boolean isOpened = false;
    for (int at = 0; at < json.length(); at++) {
      char one = json.charAt(at);
      if (Character.isWhitespace(one)) {
        continue;
      }
      boolean closes = one == '}' || one == ']';
      depth -= closes ? 1 : 0;
      if (isOpened != closes) {
        text.append('\n').repeat(INDENT, depth);
      }
      isOpened = one == '{' || one == '[';
      depth += isOpened ? 1 : 0;
      text.append(one);
      if (one == '"') {
        int end = endOfString(json, at);
        text.append(json, at + 1, end + 1);
        at = end;
      } else if (one == ':') {
        text.append(' ');
      } else if (one == ',') {
        text.append('\n').repeat(INDENT, depth);
      }
    }
    return text.toString();
  }

  private static int endOfString(String json, int start) {
    int at = start + 1;
    while (json.charAt(at) != '"') {
      at += json.charAt(at) == '\\' ? 2 : 1;
    }
    return at;
  }
}
