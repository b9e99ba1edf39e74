package io.fireweed.format.schema;

import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// How a restored db differs from its point.
///
/// @param leftOut rows of the bucket `key`, each the only one of its key; needs a bump
/// @param users take the place of the point's
public record Amendment(Set<Revision> leftOut, Optional<AuthRows> users) {
  public static final Amendment NONE = new Amendment(Set.of(), Optional.empty());

  public Amendment {
    leftOut = Set.copyOf(leftOut);
  }

  /// {@return a text that differs for any two amendments, and is empty for none}
  public String signature() {
    return Stream.concat(
            leftOut.stream().sorted().map(Revision::toString),
            users.map(rows -> rows.digest().toHex()).stream())
        .map(word -> " " + word)
        .collect(Collectors.joining());
  }
}
