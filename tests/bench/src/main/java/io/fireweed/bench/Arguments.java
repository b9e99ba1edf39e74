package io.fireweed.bench;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/// The words after the name of a benchmark: numbers such as `runs=1`, and the parts to run.
record Arguments(Map<String, Integer> numbers, List<String> parts) {
  /// {@return nothing if a word is not understood}
  ///
  /// @param usual the numbers that may be given, with their defaults
  /// @param allParts which are run unless some of them are named
  static Optional<Arguments> parse(
      List<String> words, Map<String, Integer> usual, List<String> allParts) {
    Map<String, Integer> numbers = new HashMap<>(usual);
    List<String> parts = new ArrayList<>();
    for (String word : words) {
      String[] halves = word.split("=", 2);
      if (allParts.contains(word)) {
        parts.add(word);
      } else if (usual.containsKey(halves[0]) && word.matches("[a-z]+=[1-9]\\d{0,6}")) {
        numbers.put(halves[0], Integer.parseInt(halves[1]));
      } else {
        return Optional.empty();
      }
    }
    return Optional.of(new Arguments(numbers, parts.isEmpty() ? allParts : parts));
  }

  int number(String name) {
    return Objects.requireNonNull(numbers.get(name));
  }
}
