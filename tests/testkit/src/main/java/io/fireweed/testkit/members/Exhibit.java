package io.fireweed.testkit.members;

import java.nio.file.Path;

/// A directory that salvage is given, and what the simulation knows of it.
///
/// @param member whose log is in it
/// @param life of the cluster that the log is from
/// @param harm done to the log
record Exhibit(Path path, long member, ClusterLife life, Harm harm) {
  /// What was done to a log after the crash.
  enum Harm {
    NONE,
    /// It looks as if the member had stopped earlier.
    HIDDEN,
    /// Any reader sees that something is missing or wrong.
    PLAIN
  }

  /// A copy that was made while the cluster lived.
  record Copy(Path path, long member) {}

  Exhibit with(Harm more) {
    return more.compareTo(harm) > 0 ? new Exhibit(path, member, life, more) : this;
  }

  @Override
  public String toString() {
    return path.toString();
  }
}
