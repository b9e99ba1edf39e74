package io.fireweed.restore.folder;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The end of a location that selects some of a folder's files, such as `aaa-*`.
///
/// As in a shell, `*` stands for any characters but `/`, and `[0-9]` for a digit. A pattern that
/// matches a folder selects all that is below it.
public record NamePattern(String text) {
  private static final String DIGIT = "[0-9]";
  private static final String SEPARATORS = "-_.";

  boolean matches(String path) {
    String[] wanted = text.split("/");
    String[] steps = path.split("/");
    boolean matches = wanted.length <= steps.length;
    for (int at = 0; matches && at < wanted.length; at++) {
      matches = matchesStep(wanted[at], steps[at]);
    }
    return matches;
  }

  /// Only the last `*` is ever tried again, so many of them cost no more than one.
  private static boolean matchesStep(String wanted, String name) {
    int at = 0;
    int afterStar = -1;
    int swallowed = 0;
    for (int in = 0; in < name.length(); ) {
      char next = name.charAt(in);
      if (wanted.startsWith("*", at)) {
        afterStar = ++at;
        swallowed = in;
      } else if (wanted.startsWith(DIGIT, at) && next >= '0' && next <= '9') {
        at += DIGIT.length();
        in++;
      } else if (at < wanted.length() && wanted.charAt(at) == next) {
        at++;
        in++;
      } else if (afterStar >= 0) {
        at = afterStar;
        in = ++swallowed;
      } else {
        return false;
      }
    }
    return wanted.substring(at).replace("*", "").isEmpty();
  }

  /// {@return the shortest pattern that selects a file and none of some others}
  ///
  /// @param glob the path of that file, with `*` for what may differ
  static Optional<NamePattern> findFor(String path, String glob, List<String> others) {
    return Stream.of(
            glob, glob.replaceAll("\\*(?![^/]*/)", DIGIT + "*"), glob.replace("*", DIGIT + "*"))
        .flatMap(whole -> beginnings(whole).stream())
        .map(NamePattern::new)
        .filter(pattern -> pattern.matches(path) && others.stream().noneMatch(pattern::matches))
        .findFirst();
  }

  private static List<String> beginnings(String glob) {
    List<String> all = new ArrayList<>();
    for (int at = 1; at < glob.length(); at++) {
      if (glob.charAt(at) == '/') {
        all.add(glob.substring(0, at));
      } else if (SEPARATORS.indexOf(glob.charAt(at)) >= 0 && !glob.startsWith("[0-", at - 2)) {
        all.add(glob.substring(0, at + 1) + "*");
      }
    }
    all.add(glob.endsWith("*") ? glob : glob + "*");
    return all;
  }
}
