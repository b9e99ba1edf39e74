package io.fireweed.host.time;

import java.time.Instant;
import java.time.InstantSource;

/// The clock by which the kernel dates the changes of files.
///
/// Use it only to tell how long ago a file was written. The clock that a command is given may be
/// set to another time, and would make a file seem older than it is.
public final class FileClock implements InstantSource {
  @Override
  public Instant instant() {
    return Instant.now();
  }
}
