package io.fireweed.restore.cluster;

/// Which checks the snapshot must pass.
public enum Proof {
  /// The digest at the end of the file, which must be there and be right.
  DIGEST,
  /// Every page and row must be sound. The digest is ignored, and may be absent, as in a copy of a
  /// member's db.
  STRUCTURE,
  /// Every page: rows may be damaged or missing, and what is left of them is restored. For an
  /// operator who has nothing better.
  PAGES
}
