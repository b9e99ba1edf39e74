package io.fireweed.restore.point;

import io.fireweed.api.rpc.ResponseHeader;
import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.catalog.ClusterGenerations;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.health.Alarms;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.point.write.BuiltPoint;
import io.fireweed.client.ClientOptions;
import io.fireweed.client.EtcdClient;
import io.fireweed.client.PastEvents;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.Finding;
import io.fireweed.host.Retry;
import io.fireweed.restore.repository.OpenRepository;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Finds out whether the backups reach the revision that their cluster had when a command began.
/// Without that question, stopped backups would pass for a cluster in which nothing has happened.
///
/// | the cluster | result |
/// |---|---|
/// | is not configured, or has no quorum that answers | no lag |
/// | has another id than that of the backups, and a higher revision | a lag, except for recoveries |
/// | has only written keys that may wait, and an agent runs | no lag |
/// | has later writes, and an agent runs | the agent is waited for |
/// | has later writes, and a timer is within [its usual lag][Alarms#usualLag] | no lag; a note |
/// | has later writes otherwise | a lag |
public final class BackupLag implements AutoCloseable {
  /// What a cluster that is down may cost. A later answer still counts if it comes before the end.
  private static final Duration ANSWER_LIMIT = Duration.ofMillis(800);

  /// A process that computes for so long within a glance counts as busy.
  private static final Duration BUSY_TIME = Duration.ofMillis(20);

  private static final Duration GLANCE = Duration.ofMillis(200);
  private static final Duration AGENT_LIMIT = Duration.ofSeconds(10);
  private static final Duration LOOK = Duration.ofMillis(250);

  /// How much later than planned an agent's next run may end.
  private static final Duration LATE_RUN = Duration.ofSeconds(15);

  private final OpenRepository repository;
  private final Moment moment;
  private final Consumer<String> notes;
  private final InstantSource clock;
  private final Optional<EtcdClient> client;
  private final CompletableFuture<Optional<ResponseHeader>> answer = new CompletableFuture<>();

  /// The listing from which the command answers, until it has been compared with the cluster.
  private Optional<Catalog> uncompared = Optional.empty();

  private Optional<Finding> lag = Optional.empty();
  private Optional<Finding> successor = Optional.empty();

  /// Begins to ask the cluster, if a moment may lie at the end of the backups.
  ///
  /// @param history whoever names one has chosen it, wherever it ends
  public BackupLag(
      OpenRepository repository,
      Moment moment,
      Optional<String> history,
      Consumer<String> notes,
      InstantSource clock) {
    this.repository = repository;
    this.moment = moment;
    this.notes = notes;
    this.clock = clock;
    this.client =
        repository
            .source()
            .filter(_ -> history.isEmpty() && isOpenEnded(moment))
            .flatMap(source -> connect(source.client()));
    client.ifPresent(this::ask);
  }

  static boolean isOpenEnded(Moment moment) {
    return moment instanceof Moment.Latest || moment instanceof Moment.AtTime;
  }

  /// Certificates that cannot be read must not keep anybody from the backups.
  private Optional<EtcdClient> connect(ClientOptions options) {
    try {
      return Optional.of(EtcdClient.open(options));
    } catch (Fault unusable) {
      notes.accept(
          "the cluster cannot be asked, so it may have later writes than the backups: "
              + FailureText.of(unusable));
      return Optional.empty();
    }
  }

  private void ask(EtcdClient etcd) {
    Stream<CompletableFuture<?>> calls =
        etcd.endpoints().stream()
            .map(endpoint ->
                CompletableFuture.runAsync(
                    () -> answer.complete(Optional.of(etcd.header(endpoint, AGENT_LIMIT))),
                    Thread::startVirtualThread));
    CompletableFuture<?> _ =
        CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new))
            .whenComplete((_, _) -> answer.complete(Optional.empty()));
  }

  /// {@return a listing of the repository's recent backups} It waits briefly for an agent.
  public Catalog list() throws IOException {
    Catalog all = Catalog.readRecent(repository.repository(), "");
    if (client.isEmpty() || findEnd(all).isEmpty()) {
      return all;
    }
    if (!awaitAnswer()) {
      uncompared = Optional.of(all);
      return all;
    }
    return compare(all);
  }

  /// On a slow machine, loading the client alone outlasts the limit. So the wait goes on for as
  /// long as this process is computing, which it does not while the cluster is silent.
  private boolean awaitAnswer() {
    Retry retry = Retry.every(GLANCE).within(AGENT_LIMIT);
    boolean isAnswered = isAnsweredWithin(ANSWER_LIMIT.minus(GLANCE));
    boolean isBusy = true;
    while (!isAnswered && isBusy && !retry.isOver()) {
      Duration used = processorTime();
      isAnswered = isAnsweredWithin(GLANCE);
      isBusy = processorTime().minus(used).compareTo(BUSY_TIME) >= 0;
    }
    return isAnswered;
  }

  private boolean isAnsweredWithin(Duration limit) {
    return answer
        .thenApply(_ -> true)
        .completeOnTimeout(false, limit.toMillis(), TimeUnit.MILLISECONDS)
        .join();
  }

  private static Duration processorTime() {
    return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
  }

  /// {@return that the cluster has writes which [#list] lacks, if that is not ordinary}
  public Optional<Finding> find() throws IOException {
    return findOfSameCluster().or(() -> successor);
  }

  /// {@return the same, unless another cluster runs} A machine that restores late meets that one.
  public Optional<Finding> findOfSameCluster() throws IOException {
    if (uncompared.isPresent()) {
      Catalog _ = compare(uncompared.get());
      uncompared = Optional.empty();
    }
    return lag;
  }

  /// {@return a point of that listing, which is incomplete if the backups lag}
  BuiltPoint addTo(BuiltPoint point) throws IOException {
    return point.lacking(find().map(Finding::printed).stream().toList());
  }

  /// {@return the same for a point that is to be restored}
  BuiltPoint addToRestored(BuiltPoint point) throws IOException {
    Optional<Finding> own = findOfSameCluster();
    successor.map(Finding::message).ifPresent(notes);
    return point.lacking(own.map(Finding::printed).stream().toList());
  }

  private Catalog compare(Catalog first) throws IOException {
    Optional<ResponseHeader> header = answer.getNow(Optional.empty());
    if (header.isEmpty()) {
      notes.accept("the cluster does not answer, so it may have later writes than the backups");
      return first;
    }
    ResponseHeader live = header.get();
    Catalog all = first;
    Optional<ClusterGeneration> behind = findBehind(all, live);
    if (behind.filter(generation -> isOf(generation, live) && hasAgent(generation)).isPresent()) {
      if (mayAllWait(behind.get().lastRevision(), live.getRevision())) {
        return all;
      }
      for (Retry retry = Retry.every(LOOK).within(AGENT_LIMIT);
          behind.isPresent() && retry.again(); ) {
        all = Catalog.readRecent(repository.repository(), "");
        behind = findBehind(all, live);
      }
    }
    behind.ifPresent(generation -> report(generation, live));
    return all;
  }

  private void report(ClusterGeneration generation, ResponseHeader live) {
    String text =
        "the backups end at revision %d (%s), but %s is at revision %d"
            .formatted(
                generation.lastRevision(),
                reached(generation).truncatedTo(ChronoUnit.SECONDS),
                isOf(generation, live)
                    ? "the cluster"
                    : "another cluster runs at the endpoints, and",
                live.getRevision());
    Finding finding =
        new Finding(
            Code.BACKUP_BEHIND,
            text,
            Advice.of("start the agent or the timer; to save the rest now: ")
                .run("fireweed backup"));
    boolean hasTimer =
        heads(generation)
            .filter(head -> head.findTick().isEmpty())
            .anyMatch(head ->
                !head.reached().plus(Alarms.usualLag(head.every())).isBefore(clock.instant()));
    if (!isOf(generation, live)) {
      successor = Optional.of(finding);
    } else if (hasTimer) {
      notes.accept(text + "; the later writes are left out, as usual between the runs of a timer");
    } else {
      lag = Optional.of(finding);
    }
  }

  private Optional<ClusterGeneration> findBehind(Catalog all, ResponseHeader live)
      throws IOException {
    return findEnd(all)
        .filter(generation ->
            generation.lastRevision() < live.getRevision()
                && heads(generation).findAny().isPresent());
  }

  private static boolean isOf(ClusterGeneration generation, ResponseHeader live) {
    return heads(generation).anyMatch(head -> head.clusterId() == live.getClusterId());
  }

  /// {@return the newest generation, unless the moment lies before its end}
  private Optional<ClusterGeneration> findEnd(Catalog all) throws IOException {
    try {
      return Optional.of(
              new ClusterGenerations(repository.oneOf(all))
                  .choose(new Moment.Latest(), Optional.empty()))
          .filter(generation ->
              !(moment instanceof Moment.AtTime(Instant time))
                  || reached(generation).isBefore(time));
    } catch (Fault unclear) {
      // The command itself reports a repository that is empty or contradicts itself.
      return Optional.empty();
    }
  }

  /// {@return whether an agent with ticks has saved something lately}
  public boolean hasAgent(ClusterGeneration generation) {
    Duration silence = Duration.between(reached(generation), clock.instant());
    return heads(generation)
        .filter(head -> head.findTick().isPresent())
        .anyMatch(head -> silence.compareTo(head.every().plus(head.run()).plus(LATE_RUN)) <= 0);
  }

  /// An idle Kubernetes always has such writes, and its agent takes seconds to save them.
  private boolean mayAllWait(long savedRevision, long revision) {
    List<String> prefixes = repository.source().orElseThrow().mayWait();
    return !prefixes.isEmpty()
        && new PastEvents(client.orElseThrow(), /* needsEarlierValues= */ false, ANSWER_LIMIT)
            .areAllUnder(savedRevision + 1, revision, prefixes);
  }

  private static Stream<Head> heads(ClusterGeneration generation) {
    return generation.folders().stream().flatMap(folder -> folder.head().stream());
  }

  private static Instant reached(ClusterGeneration generation) {
    return Stream.concat(
            Stream.of(generation.reached()), generation.ticks().map(ObjectName::timeOrEpoch))
        .max(Comparator.naturalOrder())
        .orElseThrow();
  }

  @Override
  public void close() {
    client.ifPresent(EtcdClient::close);
  }
}
