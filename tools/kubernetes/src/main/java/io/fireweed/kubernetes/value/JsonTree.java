package io.fireweed.kubernetes.value;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.wire.Bytes;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Reads JSON into a tree. Numbers keep their digits.
final class JsonTree {
  private static final JsonFactory JSON =
      JsonFactory.builder().disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES).build();

  /// Reads the current token, if its format has it in another form than JSON.
  interface Special {
    Optional<Node> find() throws IOException;
  }

  private final JsonParser parser;
  private final Special special;
  private final Budget budget;

  private JsonTree(JsonParser parser, Special special, Budget budget) {
    this.parser = parser;
    this.special = special;
    this.budget = budget;
  }

  static Node read(Bytes json, Budget budget, int depth) {
    try (JsonParser parser = JSON.createParser(json.toUtf8())) {
      try {
        return read(parser, Optional::empty, budget, depth);
      } catch (IOException quotesTheValue) {
        throw new CorruptException(
            "character " + parser.currentLocation().getCharOffset() + ": not valid JSON");
      }
    } catch (IOException fromMemory) {
      throw new UncheckedIOException(fromMemory);
    }
  }

  /// {@return the one value that a parser of any format has}
  static Node read(JsonParser parser, Special special, Budget budget, int depth)
      throws IOException {
    parser.nextToken();
    Node tree = new JsonTree(parser, special, budget).node(depth);
    if (parser.nextToken() != null) {
      throw new IOException("more than one value");
    }
    return tree;
  }

  private Node node(int depth) throws IOException {
    budget.spend(depth);
    if (!parser.hasCurrentToken()) {
      throw new EOFException();
    }
    Optional<Node> found = special.find();
    if (found.isPresent()) {
      return found.get();
    }
    if (parser.hasToken(JsonToken.START_OBJECT)) {
      SortedMap<String, Node> fields = new TreeMap<>();
      while (parser.nextToken() != JsonToken.END_OBJECT) {
        String name = parser.currentName();
        parser.nextToken();
        fields.put(name, node(depth + 1));
      }
      return new Node.Mapping(fields);
    }
    if (parser.hasToken(JsonToken.START_ARRAY)) {
      List<Node> items = new ArrayList<>();
      while (parser.nextToken() != JsonToken.END_ARRAY) {
        items.add(node(depth + 1));
      }
      return new Node.Sequence(items);
    }
    return parser.hasToken(JsonToken.VALUE_STRING)
        ? new Node.Text(parser.getText())
        : new Node.Literal(parser.getText());
  }
}
