package io.fireweed.format.text;

import java.util.regex.Pattern;

/// A word of a command that is printed to be typed again.
public final class ShellWord {
  /// Punctuation at the end would be taken for that of the sentence around the command.
  private static final Pattern PLAIN =
      Pattern.compile("[A-Za-z0-9_./:=@%+,\\[\\]-]*[A-Za-z0-9_/=@%+\\[\\]-]");

  private static final Pattern LIKE_PLACEHOLDER = Pattern.compile("[A-Z][A-Z_/]+(@.*)?");

  private ShellWord() {}

  /// {@return the text as it is, or quoted where a shell or a reader would take it for something
  /// else}
  public static String of(Object text) {
    String word = text.toString();
    return PLAIN.matcher(word).matches() && !LIKE_PLACEHOLDER.matcher(word).matches()
        ? word
        : "'" + word.replace("'", "'\\''") + "'";
  }
}
