package io.fireweed.format.text;

import java.util.Collection;
import java.util.stream.Collectors;

/// Writes names, ids or addresses as part of a sentence.
public final class ListText {
  private static final int FEW = 10;

  private ListText() {}

  /// {@return the items with commas between them, or `none`}
  public static String of(Collection<?> items) {
    return items.isEmpty()
        ? "none"
        : items.stream().map(Object::toString).collect(Collectors.joining(", "));
  }

  /// {@return the same for a list that may be long} Items beyond the tenth are only counted.
  public static String ofFirst(Collection<?> items) {
    return of(items.stream().limit(FEW).toList())
        + (items.size() > FEW ? ", and " + (items.size() - FEW) + " more" : "");
  }
}
