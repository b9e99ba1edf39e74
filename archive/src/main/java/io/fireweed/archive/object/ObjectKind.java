package io.fireweed.archive.object;

import java.util.Locale;

/// What lies in the folder of a history.
public enum ObjectKind {
  BASE,
  SEGMENT,
  /// The revisions since the last segment or tick, until a segment holds them.
  TICK,
  WITNESS,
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
    return this != BASE && this != SEGMENT && this != TICK && this != WITNESS && this != FILES;
  }
}
