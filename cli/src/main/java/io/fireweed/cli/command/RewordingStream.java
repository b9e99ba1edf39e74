package io.fireweed.cli.command;

import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.function.UnaryOperator;

/// Rewords each text that is printed as whole lines; all else passes as it is.
public final class RewordingStream extends PrintStream {
  private final PrintStream target;
  private final UnaryOperator<String> rewording;

  public RewordingStream(PrintStream target, UnaryOperator<String> rewording) {
    super(target, false, StandardCharsets.UTF_8);
    this.target = target;
    this.rewording = rewording;
  }

  @Override
  public void println(String text) {
    target.println(rewording.apply(text));
  }
}
