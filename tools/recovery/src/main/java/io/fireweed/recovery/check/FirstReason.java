package io.fireweed.recovery.check;

import java.io.IOException;
import java.util.Optional;

/// Runs named checks until one of them finds a reason to wait, and skips the rest.
public final class FirstReason {
  private Optional<WaitReason> found = Optional.empty();

  /// @param danger what the check looks for
  public void ask(String danger, CheckRunner.Question<Optional<WaitReason>> question)
      throws IOException {
    if (found.isEmpty()) {
      found = CheckRunner.STRICT.ask(danger, question);
    }
  }

  public Optional<WaitReason> found() {
    return found;
  }
}
