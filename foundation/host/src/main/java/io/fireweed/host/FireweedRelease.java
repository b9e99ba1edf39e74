package io.fireweed.host;

import io.fireweed.format.text.Printable;
import io.fireweed.format.wire.Bytes;
import java.util.Optional;

/// The release of this program, which it names in plans and in the answers of its agent.
public final class FireweedRelease {
  /// The field of a label that names the release which wrote it.
  public static final String FIELD = "fireweed";

  private FireweedRelease() {}

  /// `./dev version` rewrites this text. It does not come from a jar's manifest, because classes in
  /// a folder have none, and would count as another release than their own jar.
  public static String name() {
    return "0.7.0-SNAPSHOT";
  }

  /// {@return a sentence that names both releases, unless the other is this one}
  ///
  /// @param subject begins the sentence, such as "the agent runs"
  /// @param other nothing for the releases that did not name themselves
  public static Optional<String> findDifference(String subject, Optional<String> other) {
    return other.equals(Optional.of(name()))
        ? Optional.empty()
        : Optional.of(
            "%s Fireweed %s, but this command is of %s"
                .formatted(
                    subject,
                    Printable.text(Bytes.ofUtf8(other.orElse("0.5.0 or earlier"))),
                    name()));
  }
}
