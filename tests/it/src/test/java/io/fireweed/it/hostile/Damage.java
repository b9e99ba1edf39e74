package io.fireweed.it.hostile;

import java.util.function.Supplier;

/// A named damage of a snapshot, and what `fireweed verify` must say about it.
///
/// @param name how the damage is called in the texts of this project
/// @param exit the exit code of verify, and of a restore: 3, or 0 where a remark is enough
/// @param words what verify must print, as a pattern
/// @param file makes the whole file, its digest right
record Damage(String name, int exit, String words, Supplier<byte[]> file) {
  @Override
  public String toString() {
    return name;
  }
}
