package io.fireweed.archive.object;

import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// How a recovery kit names a public key that is not its recipient. It has only the key's end, so
/// that no reader of the kit takes it for a recipient.
public final class KeyMentions {
  private static final int END_LENGTH = 16;
  private static final Pattern RETIRED = Pattern.compile("(?i)\\bretired-[a-z0-9]{16}\\b");
  private static final Pattern NEEDED =
      Pattern.compile("(?i)\\bneeded-[a-z0-9]{16}(?: or needed-[a-z0-9]{16})*+\\b");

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

  /// {@return the line for backups that each of some keys opens, and the kit does not}
  public static String needed(List<String> ends) {
    return ends.stream().map(end -> "needed-" + end).collect(Collectors.joining(" or "));
  }

  /// {@return the ends of the keys of each such line in a text}
  public static List<List<String>> neededIn(String text) {
    return NEEDED
        .matcher(text)
        .results()
        .map(found ->
            List.of(found.group().toLowerCase(Locale.ROOT).replace("needed-", "").split(" or ")))
        .distinct()
        .toList();
  }
}
