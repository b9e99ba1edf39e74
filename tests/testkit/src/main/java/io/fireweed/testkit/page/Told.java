package io.fireweed.testkit.page;

import io.fireweed.kubernetes.value.JsonText;
import io.fireweed.kubernetes.value.Node;
import java.util.List;

/// A part of an answer in JSON.
public record Told(Node node) {
  public Told at(String... path) {
    Node found = node;
    for (String name : path) {
      found =
          ((Node.Mapping) found)
              .find(name)
              .orElseThrow(() -> new AssertionError(name + " expected in " + this));
    }
    return new Told(found);
  }

  public List<Told> all(String name) {
    return ((Node.Sequence) at(name).node).items().stream().map(Told::new).toList();
  }

  /// {@return a member of each item of a list}
  public List<String> each(String list, String name) {
    return all(list).stream().map(item -> item.text(name)).toList();
  }

  public String text(String... path) {
    return at(path).toString();
  }

  public long number(String... path) {
    return Long.parseLong(text(path));
  }

  @Override
  public String toString() {
    return node instanceof Node.Text(String text) ? text : JsonText.of(node);
  }
}
