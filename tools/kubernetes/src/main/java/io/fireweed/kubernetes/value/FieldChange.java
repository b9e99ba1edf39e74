package io.fireweed.kubernetes.value;

/// One field in which two objects differ.
public sealed interface FieldChange {
  /// {@return where, fit for a terminal: `spec.containers[name=web].args[0]`}
  String path();

  record Added(String path, Node after) implements FieldChange {}

  record Removed(String path, Node before) implements FieldChange {}

  record Changed(String path, Node before, Node after) implements FieldChange {}
}
