package io.fireweed.archive.object;

import java.util.Locale;

/// What lies in the folder of a history.
public enum ObjectKind {
  BASE,
  SEGMENT,
  /// The revisions since the last segment or tick, until a segment holds them.
  TICK,
  WITNESS,
  /// A witness at a compaction's revision, which may lie inside a segment.
  PROOF,
  /// The HashKV of the saved rows after a compaction, which no member has confirmed.
  CHECKSUM,
  HISTORY,
  HOLE,
  RESTORE,
  EXPIRY,
  /// Certificates, keys and settings of one machine. They lie in a folder of their own.
  FILES;

  /// {@return what names and labels call it}
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  /// {@return whether it is a label in plain text, which a machine without an identity can read}
  public boolean isRecord() {
    return this != BASE && this != SEGMENT && this != TICK && !isHash() && this != FILES;
  }

  /// {@return whether it holds a HashKV and no rows}
  public boolean isHash() {
    return isWitness() || this == CHECKSUM;
  }

  /// {@return whether it holds a HashKV that a member gave}
  public boolean isWitness() {
    return this == WITNESS || this == PROOF;
  }
}
