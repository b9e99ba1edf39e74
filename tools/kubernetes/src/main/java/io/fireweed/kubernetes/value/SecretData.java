package io.fireweed.kubernetes.value;

import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;

/// Hides what a Secret keeps, and the copies of it that tools leave in its annotations.
final class SecretData {
  private static final Set<String> COPIES =
      Set.of("kubectl.kubernetes.io/last-applied-configuration", "openshift.io/token-secret.value");

  private SecretData() {}

  static boolean isSecret(Node.Mapping object) {
    return object.findText("kind").equals(Optional.of("Secret"))
        && object.findText("apiVersion").equals(Optional.of("v1"));
  }

  /// A field that is not known to be harmless is hidden.
  static Node.Mapping hide(Node.Mapping secret) {
    return map(
        secret,
        (name, value) ->
            switch (name) {
              case "apiVersion", "kind", "type", "immutable" -> value;
              case "metadata" ->
                  value instanceof Node.Mapping metadata
                      ? map(metadata, SecretData::ofMetadata)
                      : hidden(value);
              case "data" ->
                  value instanceof Node.Mapping data
                      ? map(data, (_, datum) -> hiddenBase64(datum))
                      : hidden(value);
              default -> hidden(value);
            });
  }

  private static Node ofMetadata(String name, Node value) {
    if (name.equals("annotations") && value instanceof Node.Mapping annotations) {
      return map(annotations, (key, text) -> isCopy(key, text) ? hidden(text) : text);
    }
    return NumberedFields.isNumber(name) ? hidden(value) : value;
  }

  private static boolean isCopy(String annotation, Node value) {
    return COPIES.contains(annotation)
        || (value instanceof Node.Text(String text)
            && (text.contains("\"data\"") || text.contains("\"stringData\"")));
  }

  private static Node hiddenBase64(Node datum) {
    if (!(datum instanceof Node.Text(String base64))) {
      return hidden(datum);
    }
    int padding = base64.endsWith("==") ? 2 : base64.endsWith("=") ? 1 : 0;
    int bytes = Math.max(0, base64.length() / 4 * 3 - padding);
    return new Node.Hidden(datum, StoredValue.standIn(bytes));
  }

  private static Node hidden(Node value) {
    return new Node.Hidden(value, "(hidden)");
  }

  private static Node.Mapping map(Node.Mapping mapping, BiFunction<String, Node, Node> change) {
    SortedMap<String, Node> fields = new TreeMap<>(mapping.fields());
    fields.replaceAll(change);
    return new Node.Mapping(fields);
  }
}
