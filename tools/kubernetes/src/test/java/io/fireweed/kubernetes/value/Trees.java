package io.fireweed.kubernetes.value;

import io.fireweed.format.wire.Bytes;

/// Trees from JSON and to YAML, in one call.
final class Trees {
  private Trees() {}

  static Node of(String json) {
    return JsonTree.read(Bytes.ofUtf8(json), new Budget(), 1);
  }

  static String yaml(Node tree) {
    StringBuilder text = new StringBuilder();
    Yaml.write(tree, line -> text.append(line).append('\n'));
    return text.toString();
  }
}
