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
/// @param repository stays open for as long as the page is served, and closes with it
/// @param voices by the name of a cluster
public record Shelf(OpenRepository repository, Roster roster, Function<String, Voice> voices) {
  /// Is asked before each listing, because clusters come and go.
  @FunctionalInterface
  public interface Roster {
    /// {@return the clusters that should be in the repository; none for all that are}
    List<String> names();
  }

  /// What the caller knows of one cluster.
  ///
  /// @param advice makes the commands in a hint whole
  public record Voice(CommandWords words, Function<Advice, String> advice, Informant agent) {}

  /// Asks this machine's agent.
  @FunctionalInterface
  public interface Informant {
    /// {@return nothing if none runs}
    Optional<Coverage> findCoverage() throws IOException;
  }
}
