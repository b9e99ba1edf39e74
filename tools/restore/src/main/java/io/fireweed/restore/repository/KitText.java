package io.fireweed.restore.repository;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.text.HumanText;
import io.fireweed.settings.KitKeys;
import io.fireweed.settings.WritingKeys;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// The content of a recovery kit or of an age identity file. It is read once, because it may come
/// from a pipe.
///
/// @param name what messages call it
public record KitText(String name, String text) {
  public static final int MAX_BYTES = 1 << 20;
  private static final Pattern WORDS = Pattern.compile("(?i)key|repository");

  public static KitText read(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return of(file.toString(), in.readNBytes(MAX_BYTES));
    }
  }

  /// A kit is stored data, and must open in every form that was ever accepted. So a kit with zero
  /// bytes opens too, if an encoding reads it without a flaw and shows the words of a kit.
  public static KitText of(String name, byte[] content) {
    try {
      return new KitText(name, HumanText.decode(content, name));
    } catch (RefusedException unreadable) {
      for (Charset charset : List.of(UTF_8, UTF_16LE, UTF_16BE)) {
        String text = new String(content, charset);
        if (Arrays.equals(text.getBytes(charset), content) && WORDS.matcher(text).find()) {
          return new KitText(name, text);
        }
      }
      throw unreadable;
    }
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
