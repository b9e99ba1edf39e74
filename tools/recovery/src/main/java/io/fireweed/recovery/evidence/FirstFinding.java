package io.fireweed.recovery.evidence;

import io.fireweed.archive.compare.Lookup;
import java.io.IOException;
import java.util.Optional;

/// Asks some questions in turn, until one of them finds something. Their order matters: the
/// operator sees only the first finding, and later questions may cost a download.
public final class FirstFinding {
  private FirstFinding() {}

  @SafeVarargs
  public static <T> Optional<T> among(Lookup.Reader<T>... questions) throws IOException {
    for (Lookup.Reader<T> question : questions) {
      Optional<T> found = question.read();
      if (found.isPresent()) {
        return found;
      }
    }
    return Optional.empty();
  }
}
