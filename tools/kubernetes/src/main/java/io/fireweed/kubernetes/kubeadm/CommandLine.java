package io.fireweed.kubernetes.kubeadm;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// A program and its arguments, whose flags are written as `--name=value` or `--name value`.
record CommandLine(List<String> words) {
  CommandLine {
    words = List.copyOf(words);
  }

  /// {@return the names, without dashes, and the values, in their order}
  List<Map.Entry<String, String>> flags() {
    List<Map.Entry<String, String>> flags = new ArrayList<>();
    for (int i = 1; i < words.size(); i++) {
      if (words.get(i).startsWith("-")) {
        String[] parts = words.get(i).replaceFirst("^--?", "").split("=", 2);
        boolean isNextValue = i + 1 < words.size() && !words.get(i + 1).startsWith("-");
        flags.add(
            Map.entry(
                parts[0], parts.length == 2 ? parts[1] : isNextValue ? words.get(i + 1) : "true"));
      }
    }
    return flags;
  }

  /// {@return every value of a flag that may be repeated}
  List<String> valuesOf(String name) {
    return flags().stream()
        .filter(flag -> flag.getKey().equals(name))
        .map(Map.Entry::getValue)
        .toList();
  }

  /// The flags may hold secrets.
  @Override
  public String toString() {
    return words.size() + " words";
  }
}
