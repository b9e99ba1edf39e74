package io.fireweed.restore.drill;

import io.fireweed.host.Progress;

/// Hears what a drill is doing.
public interface DrillWatch extends Progress {
  /// The next thing is being done, for people: `waiting for three members to be healthy`.
  void begin(String what);
}
