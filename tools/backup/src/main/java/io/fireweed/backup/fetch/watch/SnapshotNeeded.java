package io.fireweed.backup.fetch.watch;

/// A watch cannot deliver the next revision completely, so it must be read from a snapshot.
public final class SnapshotNeeded extends RuntimeException {
  private static final long serialVersionUID = 1;

  public SnapshotNeeded(String cause) {
    super(cause);
  }

  public static SnapshotNeeded by(long compactRevision, long savedRevision) {
    return new SnapshotNeeded(
        "a compaction at revision "
            + compactRevision
            + " overtook the last saved revision "
            + savedRevision);
  }

  public String reason() {
    return String.valueOf(getMessage());
  }
}
