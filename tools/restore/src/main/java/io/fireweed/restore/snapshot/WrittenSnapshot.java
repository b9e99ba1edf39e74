package io.fireweed.restore.snapshot;

import io.fireweed.format.schema.AlarmRow;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.verify.Examination;
import java.util.List;

/// A snapshot that was written and read back.
///
/// @param digest the SHA-256 at its end
/// @param guessedLeaseCount leases that had ended in the source, and were made anew for their keys
/// @param alarms those of the source; the snapshot has none
/// @param emptyPrefixes those of the selection that no kept key begins with
public record WrittenSnapshot(
    Examination examination,
    Bytes digest,
    long guessedLeaseCount,
    List<AlarmRow> alarms,
    List<Bytes> emptyPrefixes) {
  public WrittenSnapshot {
    alarms = List.copyOf(alarms);
    emptyPrefixes = List.copyOf(emptyPrefixes);
  }

  public Examination.Contents contents() {
    return examination.contents().orElseThrow();
  }

  /// {@return the length of the file}
  public long sizeBytes() {
    return contents().status().sizeBytes() + digest.length();
  }
}
