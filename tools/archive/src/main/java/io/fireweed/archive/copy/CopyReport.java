package io.fireweed.archive.copy;

import io.fireweed.format.fault.Finding;
import java.util.List;
import java.util.Optional;

/// What one call has copied.
///
/// @param notes what was left out, and why
/// @param problem the alarm of a protected copy, or the damage that a plain copy has met
public record CopyReport(
    long fileCount, long sizeBytes, List<String> notes, Optional<Finding> problem) {
  public CopyReport {
    notes = List.copyOf(notes);
  }
}
