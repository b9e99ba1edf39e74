package io.fireweed.cli.command;

import io.fireweed.format.fault.Advice;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Completes the commands of each [Advice] that is given to `println`. Strings pass as they are.
public final class AdviceStream extends PrintStream {
  private final PrintStream target;
  private final Function<Advice, String> completion;

  public AdviceStream(PrintStream target, Function<Advice, String> completion) {
    super(target, false, StandardCharsets.UTF_8);
    this.target = target;
    this.completion = completion;
  }

  @Override
  public void println(@Nullable Object line) {
    println(line instanceof Advice advice ? completion.apply(advice) : String.valueOf(line));
  }

  /// Hands the line over in one piece, so that the lines of several threads do not mix.
  @Override
  public void println(@Nullable String line) {
    target.println(line);
  }
}
