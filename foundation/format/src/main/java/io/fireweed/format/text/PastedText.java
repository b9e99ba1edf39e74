package io.fireweed.format.text;

import io.fireweed.format.fault.RefusedException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The characters that web pages, mails and word processors put in place of plain ones.
///
/// They are refused by name, because nobody can see them. Only a recovery kit, which is stored data
/// and is often kept in a mail, is repaired by [#plain].
public final class PastedText {
  private static final String BLANKS = "\u00a0\u2000-\u200a\u202f\u205f\u3000";
  private static final String INVISIBLE =
      "\u00ad\u200b-\u200f\u202a-\u202e\u2060\u2066-\u2069\ufeff";
  private static final String BREAKS = "\u0085\u2028\u2029";
  private static final String DASHES = "\u2010-\u2015\u2212";
  private static final String QUOTES = "\u2018-\u201f\u00ab\u00bb";
  private static final String UNSEEN = "[" + BLANKS + INVISIBLE + BREAKS + "]";

  private static final Pattern ANY = Pattern.compile(UNSEEN + "|[" + DASHES + QUOTES + "]");

  /// Within a word, dashes and quotes are those of a name or a password.
  private static final Pattern IN_YAML =
      Pattern.compile(
          UNSEEN
              + "|(?<![^\\s\\[{,:=-])["
              + DASHES
              + QUOTES
              + "]|["
              + DASHES
              + "](?=[\\w-]*:(\\s|$))|\uff1a(?=\\s)");

  /// No name is meant to have a hyphen that only looks like the plain one. A secret may.
  private static final Pattern FALSE_HYPHEN = Pattern.compile("[\u2010\u2011\u2212]");

  private static final Pattern SECRET = Pattern.compile("(?i)password|user|secret|token");

  /// A secret between plain quotes is meant as it stands.
  private static final Pattern QUOTED_SECRET =
      Pattern.compile("(?i)((?:password|user|secret|token)\\w*: +)('[^']*'|\"[^\"]*\")");

  private PastedText() {}

  /// {@return the text with plain blanks, dashes and line ends, and without what is invisible}
  public static String plain(String text) {
    return text.replaceAll("[" + BLANKS + "]", " ")
        .replaceAll("[" + INVISIBLE + "]", "")
        .replaceAll("[" + BREAKS + "]", "\n")
        .replaceAll("[" + DASHES + "]", "-");
  }

  /// {@return the name of the first such character in a text that should have none at all}
  public static Optional<String> findIn(String text) {
    return ANY.matcher(text).results().findFirst().map(found -> nameOf(found.group().charAt(0)));
  }

  /// Looks at all but comments.
  ///
  /// @param name of the file, for the message
  /// @throws RefusedException naming the first, with line and column
  public static void requireNoneInYaml(String yaml, String name) {
    if (yaml.chars().allMatch(c -> c < 0x80)) {
      return;
    }
    int number = 0;
    for (String line : yaml.lines().toList()) {
      number++;
      String open =
          QUOTED_SECRET
              .matcher(line)
              .replaceAll(secret -> "$1" + "x".repeat(secret.group(2).length()));
      String settings = open.replaceFirst("(?s)(^|[ \\t])#.*", "");
      for (Pattern pasted :
          SECRET.matcher(settings).find() ? List.of(IN_YAML) : List.of(IN_YAML, FALSE_HYPHEN)) {
        Matcher found = pasted.matcher(settings);
        if (found.find()) {
          throw refusal(
              name + ": line " + number + ", column " + (found.start() + 1),
              found.group().charAt(0));
        }
      }
    }
  }

  /// Refuses a value that begins or ends with what nobody can see.
  public static void requireNoneAround(String secret, String name) {
    Matcher found = Pattern.compile("\\A" + UNSEEN + "|" + UNSEEN + "\\z").matcher(secret);
    if (found.find()) {
      throw refusal(
          name + (found.start() == 0 ? ": at its start" : ": at its end"), found.group().charAt(0));
    }
  }

  /// Refuses a key that stands between the quotes of a word processor.
  public static void requireNoQuotes(String key, String name) {
    Matcher found = Pattern.compile("\\A[" + QUOTES + "]").matcher(key);
    if (found.find()) {
      throw refusal(name, key.charAt(0));
    }
  }

  private static String nameOf(char found) {
    return "U+%04X %s".formatted((int) found, Character.getName(found));
  }

  private static RefusedException refusal(String where, char found) {
    return new RefusedException(
        where + ": expected plain text, found " + nameOf(found),
        "it was probably pasted from a web page or a mail: delete it, or type the plain blank, dash or quote in its place");
  }
}
