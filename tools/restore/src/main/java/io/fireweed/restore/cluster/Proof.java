package io.fireweed.restore.cluster;

/// What must vouch for the snapshot's bytes.
public enum Proof {
  /// The digest at the end of the file, which must be there and be right.
  DIGEST,
  /// Every page and row: a digest is not looked at, and may be absent, as in a copy of a member's
  /// db.
  STRUCTURE,
  /// Every page: rows may be damaged or missing, and what is left of them is restored. For an
  /// operator who has nothing better.
  PAGES
}
