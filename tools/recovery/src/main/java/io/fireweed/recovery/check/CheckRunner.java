package io.fireweed.recovery.check;

import io.fireweed.archive.compare.Lookup;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.host.CallLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// Runs one named safety check. A check refuses by throwing a `RefusedException`, which always
/// reaches the caller. `--verbose` names each check when it begins.
@FunctionalInterface
public interface CheckRunner {
  /// The strict runner ends the command whenever a safety check fails, even for unreadable
  /// evidence.
  CheckRunner STRICT =
      (danger, check) -> {
        announce(danger);
        check.run();
      };

  @FunctionalInterface
  interface Check {
    void run() throws IOException;
  }

  /// A check whose answer the command needs, such as whether it may go on.
  @FunctionalInterface
  interface Question<T> {
    T answer() throws IOException;
  }

  /// @param danger what the check looks for, in words that follow "could not check for"
  void run(String danger, Check check) throws IOException;

  /// Runs a check and returns its answer. No runner skips such a check, because the command cannot
  /// go on without the answer.
  default <T> T ask(String danger, Question<T> question) throws IOException {
    announce(danger);
    return question.answer();
  }

  private static void announce(String danger) {
    CallLog.began("checking for " + danger);
  }

  /// Skips each safety check whose evidence cannot be read, and remembers the check's name for a
  /// warning.
  final class Skipping implements CheckRunner {
    private final Map<String, List<String>> skippedByCause = new LinkedHashMap<>();

    @Override
    public void run(String danger, Check check) throws IOException {
      try {
        STRICT.run(danger, check);
      } catch (UnavailableException | IOException failure) {
        if (Lookup.isInterruption(failure)) {
          throw failure;
        }
        skippedByCause.computeIfAbsent(FailureText.of(failure), _ -> new ArrayList<>()).add(danger);
      }
    }

    /// Warns of the skipped safety checks, with one warning for all checks that had the same cause.
    public void report(Consumer<String> warnings) {
      skippedByCause.forEach((cause, dangers) ->
          warnings.accept(
              "could not check for " + String.join(", or for ", dangers) + ": " + cause));
    }
  }
}
