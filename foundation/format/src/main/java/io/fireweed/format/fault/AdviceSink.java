package io.fireweed.format.fault;

import java.util.function.Consumer;

/// Takes lines for the operator, some of which advise a command.
@FunctionalInterface
public interface AdviceSink extends Consumer<String> {
  void accept(Advice line);

  @Override
  default void accept(String line) {
    accept(Advice.of(line));
  }
}
