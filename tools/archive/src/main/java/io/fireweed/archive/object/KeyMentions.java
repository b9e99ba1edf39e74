package io.fireweed.archive.object;

import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/// How a recovery kit names a public key that is not its recipient. It has only the key's end, so
/// that no reader of the kit takes it for a recipient.
public final class KeyMentions {
  private static final int END_LENGTH = 16;
  private static final Pattern RETIRED = Pattern.compile("(?i)\\bretired-[a-z0-9]{16}\\b");

  private KeyMentions() {}

  public static String end(String publicKey) {
    return publicKey
        .substring(Math.max(0, publicKey.length() - END_LENGTH))
        .toLowerCase(Locale.ROOT);
  }

  /// {@return the word for a key of a kit that was replaced}
  public static String retired(String publicKey) {
    return "retired-" + end(publicKey);
  }

  /// {@return each such word in a text}
  public static List<String> retiredIn(String text) {
    return RETIRED
        .matcher(text)
        .results()
        .map(found -> found.group().toLowerCase(Locale.ROOT))
        .distinct()
        .toList();
  }
}
