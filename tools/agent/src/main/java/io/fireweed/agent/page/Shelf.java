package io.fireweed.agent.page;

import io.fireweed.agent.status.Coverage;
import io.fireweed.format.fault.Advice;
import io.fireweed.restore.repository.OpenRepository;
import io.fireweed.undo.changes.CommandWords;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// One repository that the page shows.
///
/// @param repository must stay open for as long as the page is served
/// @param voices returns the [Voice] for the name of a cluster
public record Shelf(OpenRepository repository, Roster roster, Function<String, Voice> voices) {
  /// Names the clusters to show. It is asked before each listing, because clusters come and go.
  @FunctionalInterface
  public interface Roster {
    /// {@return the clusters that should be in the repository; empty to show all that are there}
    List<String> names();
  }

  /// What the page needs from its caller for one cluster: how to write commands for it, and how to
  /// ask its agent.
  ///
  /// @param advice fills in the placeholders of the commands in a hint
  public record Voice(CommandWords words, Function<Advice, String> advice, Informant agent) {}

  /// Asks this machine's agent.
  @FunctionalInterface
  public interface Informant {
    /// {@return the agent's status of the cluster; nothing if no agent runs}
    Optional<Coverage> findCoverage() throws IOException;
  }
}
