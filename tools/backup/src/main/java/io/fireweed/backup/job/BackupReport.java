package io.fireweed.backup.job;

import io.fireweed.archive.object.StoredObject;
import io.fireweed.archive.object.Witness;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.schema.hash.StatusHash;
import java.util.List;
import java.util.Optional;

/// What a backup run has done.
///
/// @param revision the newest saved revision
/// @param base a summary of the full snapshot, if the run stored one
/// @param notes what an operator may want to know
/// @param problems what an operator must act on, although the current revision was saved
public record BackupReport(
    String history,
    long revision,
    List<StoredObject> stored,
    Optional<StatusHash> base,
    List<Advice> notes,
    List<Finding> problems) {
  public BackupReport {
    stored = List.copyOf(stored);
    notes = List.copyOf(notes);
    problems = List.copyOf(problems);
  }

  /// {@return whether a second member's hash confirmed the newest saved revision in this run}
  public boolean isProven() {
    return stored.stream()
        .map(StoredObject::name)
        .anyMatch(name -> name.to() == revision && name.has(Witness.Verdict.EQUAL));
  }
}
