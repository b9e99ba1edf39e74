package io.fireweed.agent.page;

import io.fireweed.agent.request.AgentCalls;
import io.fireweed.agent.status.AgentAlarm;
import io.fireweed.agent.status.Coverage;
import io.fireweed.agent.status.RepositoryFacts;
import io.fireweed.archive.object.Repository;
import io.fireweed.settings.ConfiguredClusters;
import io.fireweed.settings.Settings;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// The clusters of a configuration as its folder has them now, and what the agent says of them.
public final class ConfiguredRoster implements Shelf.Roster {
  private final Settings settings;
  private final String machine;
  private volatile ConfiguredClusters clusters;

  public ConfiguredRoster(Settings settings, String machine) {
    this.settings = settings;
    this.machine = machine;
    this.clusters = settings.configured();
  }

  @Override
  public List<String> names() {
    try {
      clusters = clusters.readAgain();
    } catch (IOException unread) {
      // The agent keeps its clusters too, and raises an alarm.
    }
    return clusters.names();
  }

  /// {@return who asks this machine's agent} No agent answers for a cluster that has never had a
  /// usable file, so the mistake in that file is the answer.
  public Shelf.Informant informant(String cluster, Repository repository) {
    return () -> {
      Optional<Coverage> told = AgentCalls.findCoverage(settings, machine, cluster, repository);
      return told.or(
          () ->
              clusters
                  .findMistake(cluster)
                  .map(
                      mistake ->
                          RepositoryFacts.nothing(cluster, repository.store().location())
                              .with(List.of(AgentAlarm.ofUnusedFile(mistake)))));
    };
  }
}
