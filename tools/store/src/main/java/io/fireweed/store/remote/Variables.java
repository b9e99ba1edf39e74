package io.fireweed.store.remote;

import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.text.HumanText;
import io.fireweed.format.text.PastedText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// The environment that a store was given. An empty variable counts as not set.
public record Variables(Map<String, String> values) {
  private static final int MAX_FILE_BYTES = 1 << 20;

  /// {@return the first of them that is set}
  public Optional<String> find(String... names) {
    return Stream.of(names).map(this::value).filter(value -> !value.isEmpty()).findFirst();
  }

  private String value(String name) {
    String value = values.getOrDefault(name, "").strip();
    PastedText.requireNoneAround(value, name);
    return value;
  }

  /// {@return the token in a file that a variable names}
  public static String readToken(String file) {
    try {
      return readText(Path.of(file)).strip();
    } catch (IOException | InvalidPathException unread) {
      throw new RefusedException(
          Code.STORAGE_MISCONFIGURED,
          "cannot read a token from " + file,
          "check the service account's volume");
    }
  }

  /// {@return the text of a file of tokens or profiles, also if Notepad has saved it}
  ///
  /// @throws RefusedException if it is longer than any such file
  public static String readText(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(MAX_FILE_BYTES + 1);
      if (bytes.length > MAX_FILE_BYTES) {
        throw new RefusedException(
            Code.STORAGE_MISCONFIGURED,
            file + " is larger than the limit of " + MAX_FILE_BYTES + " bytes",
            "check that this is the file with the credentials");
      }
      return HumanText.decode(bytes, file.toString());
    }
  }

  @Override
  public String toString() {
    return values.keySet().toString();
  }
}
