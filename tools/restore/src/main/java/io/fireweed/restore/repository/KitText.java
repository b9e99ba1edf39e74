package io.fireweed.restore.repository;

import io.fireweed.format.text.HumanText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/// The content of a recovery kit or of an age identity file. It is read once, because it may come
/// from a pipe.
///
/// @param name what messages call it
public record KitText(String name, String text) {
  public static final int MAX_BYTES = 1 << 20;

  public static KitText read(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return of(file.toString(), in.readNBytes(MAX_BYTES));
    }
  }

  public static KitText of(String name, byte[] content) {
    return new KitText(name, HumanText.decode(content, name));
  }

  /// Leaves out the keys.
  @Override
  public String toString() {
    return name;
  }
}
