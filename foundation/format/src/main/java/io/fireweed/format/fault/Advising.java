package io.fireweed.format.fault;

/// A failure whose message may itself advise a command.
public interface Advising {
  /// {@return the message, with its commands as data}
  Advice statement();
}
