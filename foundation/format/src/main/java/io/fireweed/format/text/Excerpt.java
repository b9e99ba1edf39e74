package io.fireweed.format.text;

import java.util.Arrays;

/// The part of a long text that is shown, with `…` where more is left out.
public final class Excerpt {
  private Excerpt() {}

  /// {@return at most so many characters from a place on}
  public static String of(String text, int from, int chars) {
    int end = whole(text, (int) Math.min(text.length(), (long) from + chars));
    return (from > 0 ? "…" : "")
        + text.substring(whole(text, from), end)
        + (end < text.length() ? "…" : "");
  }

  /// {@return where to begin with two texts, so that their first difference is among so many
  /// characters}
  public static int nearDifference(String one, String other, int chars) {
    return Math.max(one.length(), other.length()) <= chars
        ? 0
        : Math.max(0, Arrays.mismatch(one.toCharArray(), other.toCharArray()) - chars / 4);
  }

  /// {@return that place, or the one before if it is in the middle of a character}
  private static int whole(String text, int at) {
    return at < text.length() && Character.isLowSurrogate(text.charAt(at)) ? at - 1 : at;
  }
}
