package io.fireweed.undo.usage;

import java.util.Locale;

/// How keys are put into groups.
public enum Breakdown {
  /// Each prefix that ends with the separator is a group, which includes the longer prefixes.
  PREFIX,
  KIND,
  NAMESPACE;

  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
