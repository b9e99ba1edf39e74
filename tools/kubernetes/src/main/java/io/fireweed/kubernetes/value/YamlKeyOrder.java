package io.fireweed.kubernetes.value;

import java.util.Comparator;

/// The order of keys in kubectl's YAML: letters after all other characters, and runs of digits by
/// their value, so `a2` before `a10`. Only equal keys compare as equal.
final class YamlKeyOrder implements Comparator<String> {
  @Override
  public int compare(String a, String b) {
    int at = 0;
    while (at < a.length() && at < b.length() && a.charAt(at) == b.charAt(at)) {
      at++;
    }
    if (at == a.length() || at == b.length()) {
      return Integer.compare(a.length(), b.length());
    }
    int order = Boolean.compare(Character.isLetter(a.charAt(at)), Character.isLetter(b.charAt(at)));
    if (order == 0 && !Character.isLetter(a.charAt(at))) {
      int from = at;
      while (from > 0 && isDigit(a.charAt(from - 1))) {
        from--;
      }
      order = Long.compare(number(a, from), number(b, from));
      order = order != 0 ? order : Integer.compare(digitsEnd(a, at), digitsEnd(b, at));
    }
    return order != 0 ? order : Character.compare(a.charAt(at), b.charAt(at));
  }

  private static long number(String key, int from) {
    long number = 0;
    for (int at = from, end = digitsEnd(key, from); at < end; at++) {
      number = number * 10 + (key.charAt(at) - '0');
    }
    return number;
  }

  private static int digitsEnd(String key, int from) {
    int end = from;
    while (end < key.length() && isDigit(key.charAt(end))) {
      end++;
    }
    return end;
  }

  private static boolean isDigit(char c) {
    return c >= '0' && c <= '9';
  }
}
