package io.fireweed.kubernetes.value;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// Reads JSON into a tree. Numbers keep their digits.
final class JsonTree {
  private static final JsonFactory JSON =
      JsonFactory.builder().disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES).build();

  private final JsonParser parser;
  private final Budget budget;

  private JsonTree(JsonParser parser, Budget budget) {
    this.parser = parser;
    this.budget = budget;
  }

  static Node read(Bytes json, Budget budget, int depth) {
    try (JsonParser parser = JSON.createParser(json.toUtf8())) {
      return new JsonTree(parser, budget).whole(depth);
    } catch (IOException fromMemory) {
      throw new UncheckedIOException(fromMemory);
    }
  }

  private Node whole(int depth) {
    try {
      if (parser.nextToken() == null) {
        throw damage();
      }
      Node tree = node(depth);
      if (parser.nextToken() != null) {
        throw damage();
      }
      return tree;
    } catch (IOException quotesTheValue) {
      throw damage();
    }
  }

  private Node node(int depth) throws IOException {
    budget.spend(depth);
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

  private CorruptException damage() {
    return new CorruptException(
        "character " + parser.currentLocation().getCharOffset() + ": not valid JSON");
  }
}
