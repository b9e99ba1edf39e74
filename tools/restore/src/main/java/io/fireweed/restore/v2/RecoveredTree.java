package io.fireweed.restore.v2;

import io.fireweed.format.v2.Store;
import io.fireweed.restore.salvage.Inquest;
import io.fireweed.restore.salvage.LogPosition;
import io.fireweed.restore.salvage.SalvagePlan;
import io.fireweed.restore.salvage.Survivor;
import io.fireweed.restore.salvage.UncommittedTail;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// A recovered v2 store, and what is known of its completeness.
///
/// @param end the last entry that it reflects
/// @param lastFile the file that was written last
/// @param logs nothing for a lone `.snap` file
/// @param notes what an operator should know, though it cost nothing
/// @param losses empty exactly if no acknowledged write can be missing
public record RecoveredTree(
    Store store,
    LogPosition end,
    Path lastFile,
    Optional<Logs> logs,
    List<String> notes,
    List<String> losses) {
  /// The directories, and what was decided about them.
  ///
  /// @param mixture the loss which says that `.snap` file and log may not belong together
  public record Logs(
      Inquest inquest, SalvagePlan plan, UncommittedTail tail, Optional<String> mixture) {}

  public RecoveredTree {
    notes = List.copyOf(notes);
    losses = List.copyOf(losses);
  }

  public List<Survivor> survivors() {
    return logs.map(found -> found.inquest().survivors()).orElse(List.of());
  }
}
