package io.fireweed.restore.salvage;

/// Two directories that are not of one history.
///
/// @param one number of a survivor
/// @param other number of another one, higher
/// @param index the first entry from which on they differ, 0 where no entry tells
/// @param reason what shows it, without the directories
record Discord(int one, int other, long index, String reason) {
  static Discord between(int some, int other, long index, String reason) {
    return new Discord(Math.min(some, other), Math.max(some, other), index, reason);
  }

  boolean isBetween(int some, int another) {
    return one == Math.min(some, another) && other == Math.max(some, another);
  }
}
