package io.fireweed.agent.request;

import io.fireweed.agent.status.AgentAlarm;
import io.fireweed.agent.status.ClusterStatus;
import io.fireweed.agent.status.CopyFacts;
import io.fireweed.agent.status.Coverage;
import io.fireweed.agent.status.RepositoryFacts;
import io.fireweed.agent.status.WatchFacts;
import io.fireweed.archive.object.Repository;
import io.fireweed.backup.job.BackupJob;
import io.fireweed.format.fault.Fault;
import io.fireweed.host.Waiting;
import io.fireweed.recovery.backup.ThisMachine;
import io.fireweed.restore.repository.OpenRepository;
import io.fireweed.settings.Settings;
import io.fireweed.settings.WatchSettings;
import java.io.Closeable;
import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;

/// Reads the status of configured clusters: from this machine's agent, or else from the repository.
///
/// The agent looks for requests four times a second, so it is asked for all clusters at once. For
/// one thread.
public final class StatusReader implements Closeable {
  private final Settings settings;
  private final String machine;
  private final List<String> clusters;
  private final Opener opener;
  private final InstantSource clock;
  private final Map<String, Survey> surveys = new HashMap<>();

  /// Opens a configured repository.
  public interface Opener {
    OpenRepository open(String location) throws IOException;
  }

  /// @param answers of the agent, by the name of the cluster
  private record Survey(
      OpenRepository open, Map<String, Future<Optional<ClusterStatus>>> answers) {}

  /// @param clusters the names of those that will be read
  public StatusReader(
      Settings settings,
      String machine,
      List<String> clusters,
      Opener opener,
      InstantSource clock) {
    this.settings = settings;
    this.machine = machine;
    this.clusters = List.copyOf(clusters);
    this.opener = opener;
    this.clock = clock;
  }

  public ClusterStatus read(String cluster, String location) throws IOException {
    Survey survey = survey(location);
    Optional<ClusterStatus> told =
        Waiting.on(Objects.requireNonNull(survey.answers().get(cluster)));
    if (told.isPresent()) {
      return told.get();
    }
    Repository repository = survey.open().repository();
    Optional<WatchSettings> watch = settings.agent().watch();
    Coverage listed =
        watch.isPresent()
            ? WatchFacts.read(
                repository.store(),
                watch.get(),
                cluster,
                BackupJob.workspace(ThisMachine.workDir(settings), cluster, machine, repository),
                clock.instant())
            : CopyFacts.read(repository.store(), settings)
                .over(RepositoryFacts.read(repository, cluster, clock.instant()), clock.instant());
    // A broken file is the cause of the other alarms.
    Stream<AgentAlarm> mistake =
        settings.configured().findMistake(cluster).map(AgentAlarm::ofUnusedFile).stream();
    return new ClusterStatus(
        listed.withFindings(
            listed.warnings(), Stream.concat(mistake, listed.alarms().stream()).toList()),
        ClusterStatus.Source.REPOSITORY,
        clock.instant());
  }

  /// {@return the status of every cluster in every repository} A failure to read one is its alarm.
  public List<ClusterStatus> readAll() {
    List<ClusterStatus> all = new ArrayList<>();
    for (String location : settings.repositories()) {
      for (String cluster : clusters) {
        try {
          all.add(read(cluster, location));
        } catch (Fault | IOException failure) {
          all.add(unknown(cluster, location, failure));
        }
      }
    }
    return all;
  }

  private ClusterStatus unknown(String cluster, String location, Exception failure) {
    // A location as it is configured may hold credentials.
    String shown =
        Optional.ofNullable(surveys.get(location))
            .map(survey -> survey.open().repository().store().location())
            .orElse("");
    AgentAlarm alarm =
        AgentAlarm.of(AgentAlarm.Kind.REPOSITORY, failure, "check the store and the way to it");
    return new ClusterStatus(
        RepositoryFacts.nothing(cluster, shown).with(List.of(alarm)),
        ClusterStatus.Source.REPOSITORY,
        clock.instant());
  }

  /// {@return the repository at a location, which closes with this}
  public Repository repository(String location) throws IOException {
    return survey(location).open().repository();
  }

  private Survey survey(String location) throws IOException {
    if (!surveys.containsKey(location)) {
      Survey survey = new Survey(opener.open(location), new HashMap<>());
      clusters.forEach(name -> survey.answers().put(name, ask(name, survey.open().repository())));
      surveys.put(location, survey);
    }
    return Objects.requireNonNull(surveys.get(location));
  }

  private Future<Optional<ClusterStatus>> ask(String cluster, Repository repository) {
    FutureTask<Optional<ClusterStatus>> answer =
        new FutureTask<>(
            () ->
                AgentCalls.findCoverage(settings, machine, cluster, repository)
                    .map(
                        coverage ->
                            new ClusterStatus(
                                coverage, ClusterStatus.Source.AGENT, clock.instant())));
    Thread.startVirtualThread(answer);
    return answer;
  }

  @Override
  public void close() throws IOException {
    for (Survey survey : surveys.values()) {
      survey.open().close();
    }
  }
}
