package io.fireweed.restore.repository;

import io.fireweed.format.text.HumanText;
import io.fireweed.settings.KitKeys;
import io.fireweed.settings.WritingKeys;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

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

  public KitKeys keys() {
    return KitKeys.in(text);
  }

  /// {@return the keys for writing of the newest of some kits}
  public static Optional<WritingKeys> findWritingKeys(List<KitText> kits) {
    return KitKeys.findNewest(kits.stream().map(KitText::keys).toList());
  }

  /// Leaves out the keys.
  @Override
  public String toString() {
    return name;
  }
}
