package io.fireweed.restore.salvage;

/// What to do with entries that nothing proves to be committed.
public enum UncommittedTail {
  /// Refuse, and say what the choice is about.
  ASK,
  /// Keep them. A write that was never acknowledged may still take effect.
  KEEP,
  /// Leave them out: acknowledged writes may be among them.
  DROP
}
