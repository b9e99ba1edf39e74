package io.fireweed.agent.page;

import io.fireweed.agent.status.AgentAlarm;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.net.http.HttpAnswer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Why a request failed, as the page is told.
///
/// @param status the HTTP status
/// @param command the command that the hint recommends, which the page shows separately
record Failure(int status, String error, String hint, Optional<String> command, boolean needsKey) {
  static final Failure NO_KEY =
      new Failure(
          403,
          "These backups are encrypted, and this server has no key for them",
          "start fireweed ui with --identity and the recovery kit",
          Optional.empty(),
          /* needsKey= */ true);

  private static final Pattern COMMAND =
      Pattern.compile("(?m)(.*): ((?:fireweed|etcdctl|journalctl|kubectl|systemctl) .*)$");

  /// Carries a [Failure] up to the code that answers the request.
  static final class Thrown extends RuntimeException {
    private static final long serialVersionUID = 1;
    private final transient Failure failure;

    Thrown(Failure failure) {
      super(failure.error());
      this.failure = failure;
    }
  }

  /// A hint, split into its words and its first command.
  record Step(String hint, Optional<String> command) {
    static Step of(Advice hint, Function<Advice, String> advice) {
      String whole = advice.apply(hint);
      Matcher parts = COMMAND.matcher(whole);
      return parts.find()
          ? new Step(
              parts
                  .replaceFirst("$1:")
                  .replaceAll(":?\\s*\n\\s*", ". ")
                  .replaceFirst("^see:$", "")
                  .strip(),
              Optional.of(parts.reset().results().findFirst().orElseThrow().group(2)))
          : new Step(whole, Optional.empty());
    }
  }

  static Failure plain(int status, String error, String hint) {
    return new Failure(status, error, hint, Optional.empty(), /* needsKey= */ false);
  }

  static Failure of(Throwable cause, Function<Advice, String> advice) {
    return switch (cause) {
      case Thrown thrown -> thrown.failure;
      case UncheckedIOException wrapped -> of(Objects.requireNonNull(wrapped.getCause()), advice);
      case Fault fault -> {
        Step next = Step.of(fault.hint().orElse(Advice.NONE), advice);
        int status =
            fault instanceof NotFoundException
                ? 404
                : fault instanceof UnavailableException ? 503 : 409;
        yield new Failure(
            status, FailureText.of(fault), next.hint(), next.command(), /* needsKey= */ false);
      }
      case IOException failure ->
          plain(503, AgentAlarm.describe(failure), "check the store, and the room in TMPDIR");
      case OutOfMemoryError _ ->
          plain(503, "not enough memory", "start fireweed ui with more: FIREWEED_JAVA_OPTS=-Xmx4g");
      default -> plain(500, FailureText.ofDefect(cause), "");
    };
  }

  HttpAnswer answer() {
    return RecordJson.answer(status, this);
  }
}
