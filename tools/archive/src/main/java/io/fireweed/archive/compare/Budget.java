package io.fireweed.archive.compare;

/// Limits on what a comparison may cost a member or a machine. A difference that lies beyond a
/// limit is not seen.
public final class Budget {
  /// Up to this size, a member counts, hashes or copies its keys within milliseconds.
  public static final long SMALL_DB_BYTES = 32L << 20;

  /// How many of the newest keys of a stopped member or a standby are looked up in the cluster.
  /// Each costs one read. One key is too few, because two clusters may end with the same write.
  public static final int SAMPLED_KEYS_OF_DB = 16;

  /// How many of the newest keys of a member without a leader are looked up in the cluster.
  public static final int SAMPLED_KEYS_OF_MEMBER = 64;

  /// How many of its first keys a cluster lists, to be compared with the last backup.
  public static final int COMPARED_KEYS = 5_000;

  /// How many revisions a comparison watches on a large db. The member holds all of them in memory,
  /// and each may have 1.5 MB.
  public static final int WATCHED_REVISIONS_OF_LARGE_DB = 64;

  /// How many revisions at each end of a disk's unsaved writes are compared with other disks.
  public static final int REPORTED_REVISIONS = 5_000;

  /// How many of the last revisions of a db are compared with the backups. The last alone may be a
  /// heartbeat, which is the same in a cluster and in its old copy.
  public static final int LINKED_REVISIONS = 10_000;

  /// Beyond this many revisions, a snapshot is cheaper than a watch. For each thousand revisions
  /// that it sends, a member reads the whole backlog of the watch, and delays writes meanwhile.
  public static final long WATCHED_REVISIONS = 100_000;

  /// How many snapshots a backup tries to learn why members have vanished: one for each of five.
  public static final int SNAPSHOT_ATTEMPTS = 5;

  /// How deep the search for other data directories goes.
  public static final int NEARBY_DIRECTORY_DEPTH = 3;

  /// How deep the search for copies of a db goes inside a data directory.
  public static final int STRAY_DB_DEPTH = 12;

  /// How many directory entries either search reads at once.
  public static final int DIRECTORY_ENTRIES = 5_000;

  private Budget() {}
}
