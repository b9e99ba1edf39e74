package io.fireweed.restore.compare;

import io.fireweed.format.fault.Advice;

/// Writes that a source has and a restore point lacks.
///
/// @param revision at which the source ends; 0 if the lack is not one of revisions
/// @param advice how to get those writes; may be empty
public record Lack(long revision, String message, Advice advice) {
  /// {@return message and advice in one line, as lists of missing writes have them}
  public Advice text() {
    return advice.isEmpty() ? Advice.of(message) : Advice.of(message + "; ").and(advice);
  }
}
