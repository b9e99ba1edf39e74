package io.fireweed.server.config;

import java.util.ArrayList;
import java.util.List;

/// The parts of a text between commas, as flags, variables and files have them.
///
/// Scripts that put lists together leave a comma or a blank at the end: `a, b, `. What is empty
/// there is no part. Elsewhere it is one, for whoever reads the list to refuse.
public final class ListText {
  private ListText() {}

  /// {@return the parts without the blanks around them; at least one, which may be empty}
  public static List<String> parts(String text) {
    List<String> parts = new ArrayList<>();
    for (String part : text.split(",", -1)) {
      parts.add(part.strip());
    }
    while (parts.size() > 1 && parts.getLast().isEmpty()) {
      parts.removeLast();
    }
    return parts;
  }
}
