package io.fireweed.format.text;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;

/// Builds one line of JSON, with the members in the order of the calls.
///
/// A JSON library would slow the start of simple commands, and would not escape as etcd does.
public final class Json {
  private final StringBuilder text = new StringBuilder();
  private final Deque<Character> open = new ArrayDeque<>();
  private final JsonQuoting quoting;
  private boolean first = true;

  /// Escapes texts as etcd's tools print them.
  public Json() {
    this(JsonQuoting.PRINTED);
  }

  public Json(JsonQuoting quoting) {
    this.quoting = quoting;
  }

  public Json beginObject() {
    return begin('{', '}');
  }

  public Json beginArray() {
    return begin('[', ']');
  }

  /// Ends the innermost object or array.
  public Json end() {
    text.append(open.pop());
    first = false;
    return this;
  }

  /// Begins a member of an object; a value, object or array must follow.
  public Json name(String name) {
    separate();
    quoting.append(text, name);
    text.append(':');
    first = true;
    return this;
  }

  public Json value(String value) {
    separate();
    quoting.append(text, value);
    return this;
  }

  public Json value(long value) {
    separate();
    text.append(value);
    return this;
  }

  /// Adds an array of texts.
  public Json values(Collection<String> texts) {
    beginArray();
    texts.forEach(this::value);
    return end();
  }

  /// Adds a number that has no sign.
  public Json unsigned(long value) {
    separate();
    text.append(Long.toUnsignedString(value));
    return this;
  }

  /// Adds a value that is JSON already.
  public Json embed(String json) {
    separate();
    text.append(json);
    return this;
  }

  /// Adds `null`.
  public Json nothing() {
    separate();
    text.append("null");
    return this;
  }

  public Json value(boolean value) {
    separate();
    text.append(value);
    return this;
  }

  /// Adds a number with a fraction, printed with three digits after the point.
  public Json value(double value) {
    separate();
    text.append(String.format(java.util.Locale.ROOT, "%.3f", value));
    return this;
  }

  /// {@return what was built}
  @Override
  public String toString() {
    if (!open.isEmpty()) {
      throw new IllegalStateException("unfinished JSON: " + text);
    }
    return text.toString();
  }

  private Json begin(char opening, char closing) {
    separate();
    text.append(opening);
    open.push(closing);
    first = true;
    return this;
  }

  private void separate() {
    if (!first) {
      text.append(',');
    }
    first = false;
  }
}
