package io.fireweed.archive.store;

import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.text.PastedText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// The environment that a store was given. An empty variable counts as not set.
record Variables(Map<String, String> values) {
  /// {@return the first of them that is set}
  Optional<String> find(String... names) {
    return Stream.of(names)
        .map(name -> PastedText.strip(values.getOrDefault(name, "")))
        .filter(value -> !value.isEmpty())
        .findFirst();
  }

  /// {@return the token in a file that a variable names}
  static String readToken(String file) {
    try {
      return Files.readString(Path.of(file)).strip();
    } catch (IOException | InvalidPathException unread) {
      throw new RefusedException(
          file + ": expected a readable file with a token, found none",
          "check the service account's volume");
    }
  }

  @Override
  public String toString() {
    return values.keySet().toString();
  }
}
