package io.fireweed.undo.browse;

import io.fireweed.archive.catalog.ClusterGeneration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// One moment of a repository. Its tree serves until [Visits] has opened two others.
///
/// @param generation the one that holds it
/// @param listedRevision what the names promised; higher if an object could not be read
/// @param time when its revision was written, or first saved
/// @param remarks what is missing or in doubt
public record Visit(
    ClusterGeneration generation,
    long revision,
    long listedRevision,
    Optional<Instant> time,
    Worth worth,
    List<String> remarks,
    MomentTree tree) {
  /// What a restore of it would be called.
  public enum Worth {
    PROVEN,
    COMPLETE,
    /// It is known to lack something that was asked for.
    INCOMPLETE
  }

  public Visit {
    remarks = List.copyOf(remarks);
  }
}
