package io.fireweed.agent;

import io.fireweed.agent.monitor.AlarmWatch;
import io.fireweed.agent.monitor.Event;
import io.fireweed.agent.status.AgentAlarm;
import io.fireweed.agent.status.Coverage;
import io.fireweed.agent.status.RepositoryFacts;
import io.fireweed.backup.fetch.watch.SharedWatch;
import io.fireweed.backup.job.BackupJob;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.Finding;
import io.fireweed.recovery.backup.ThisMachine;
import io.fireweed.settings.Settings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// One cluster of an agent: its settings, its loops for each repository, and its alarms. It has no
/// loops until it has usable settings.
///
/// Only the agent's main thread changes it. Any thread may ask for its [#coverages], and separate
/// threads call [#lookAtCertificates] and [#findNamed].
final class ServedCluster {
  /// The pause before another attempt to create the loops. It is long because each attempt can keep
  /// the main thread waiting for a lock.
  private static final Duration OPENING_PAUSE = Duration.ofSeconds(30);

  private final String name;
  private final AgentServices services;
  private final List<AlarmWatch> alarmWatches;
  private final CertificateWatch certificates;
  private volatile Optional<ClusterSetup> setup = Optional.empty();
  private volatile List<ClusterLoops> loops = List.of();
  private volatile Optional<MaintenanceLoop> maintenance = Optional.empty();
  private volatile Optional<DiagnosisLoop> diagnosis = Optional.empty();
  private volatile List<AgentAlarm> fileAlarms = List.of();
  private volatile List<AgentAlarm> openingAlarms = List.of();
  private long openingNanos = System.nanoTime();

  /// What all clusters of an agent share.
  ///
  /// @param drillTurn lets only one drill of this process run at a time
  record AgentServices(
      Agent.Host host,
      List<Destination> destinations,
      Semaphore drillTurn,
      Overlay overlay,
      EventListener listener) {}

  /// Adds to a cluster's status what concerns the whole agent, such as an alarm about its settings.
  interface Overlay {
    /// @param listedNanos when the listing of the repository began
    Coverage over(Coverage own, long listedNanos);
  }

  /// Receives the events of all clusters.
  interface EventListener {
    /// @param event an event whose hint has its placeholders filled in
    /// @param status supplies the cluster's status in the first repository
    void onEvent(Event event, Supplier<Coverage> status);
  }

  ServedCluster(String name, AgentServices services) {
    this.name = name;
    this.services = services;
    this.certificates = new CertificateWatch(text -> log(services.destinations().getFirst(), text));
    this.alarmWatches = services.destinations().stream().map(_ -> new AlarmWatch()).toList();
  }

  String name() {
    return name;
  }

  /// Applies settings, unless they equal the present settings.
  ///
  /// @return whether running loops have to switch to the new settings
  boolean configure(Setup shared, Settings.Cluster cluster) {
    if (setup.filter(present -> present.isSameAs(shared, cluster)).isPresent()) {
      return false;
    }
    renew(shared, cluster);
    return !loops.isEmpty();
  }

  /// Reconnects with new shared settings, and keeps the cluster's own settings.
  void renew(Setup shared) {
    setup.ifPresent(present -> renew(shared, present.cluster()));
  }

  private void renew(Setup shared, Settings.Cluster cluster) {
    SharedWatch watch = new SharedWatch(services.host().clock(), this::watchEnded);
    setup = Optional.of(new ClusterSetup(shared, cluster, watch, services.host()));
    loops.forEach(ClusterLoops::renew);
    maintenance.ifPresent(MaintenanceLoop::wake);
    loops.forEach(ClusterLoops::startDrills);
    maintenance.ifPresent(MaintenanceLoop::start);
    diagnosis.ifPresent(DiagnosisLoop::start);
  }

  /// Raises an alarm about a mistake in the cluster's file. The old settings, if there are any,
  /// stay in use.
  void refuse(Finding mistake) {
    fileAlarms =
        List.of(
            setup.isEmpty()
                ? AgentAlarm.ofUnusedFile(mistake)
                : AgentAlarm.of(
                    AgentAlarm.Kind.SETTINGS,
                    mistake.withMessage(
                        "the cluster keeps its old settings, because the new ones cannot be used: "
                            + mistake.message())));
  }

  void endFileAlarm() {
    fileAlarms = List.of();
  }

  /// Creates the loops without starting them. Does nothing if the cluster has no settings.
  ///
  /// @throws io.fireweed.format.fault.RefusedException if another agent serves this cluster
  void open() throws IOException {
    if (setup.isEmpty()) {
      return;
    }
    List<ClusterLoops> opened = new ArrayList<>();
    try {
      for (Destination destination : services.destinations()) {
        opened.add(
            new ClusterLoops(
                contextFor(destination),
                services.drillTurn(),
                event -> announce(destination, event)));
      }
    } catch (IOException | RuntimeException failure) {
      for (ClusterLoops unused : opened) {
        unused.abandon();
      }
      throw failure;
    }
    maintenance = Optional.of(new MaintenanceLoop(opened.getFirst().context(), this::stepNow));
    diagnosis =
        Optional.of(
            new DiagnosisLoop(opened.getFirst().context(), () -> undiagnosed(opened.getFirst())));
    loops = List.copyOf(opened);
  }

  /// Creates and starts the loops of a cluster that was added to a running agent, unless it has
  /// loops already. A failure raises an alarm for this cluster only.
  void joinIfDue() {
    if (!loops.isEmpty() || setup.isEmpty() || System.nanoTime() - openingNanos < 0) {
      return;
    }
    try {
      open();
      openingAlarms = List.of();
      services.host().log().accept(name, "the cluster is added");
      startCapture();
      start();
    } catch (Fault | IOException failure) {
      openingNanos = System.nanoTime() + OPENING_PAUSE.toNanos();
      openingAlarms =
          List.of(AgentAlarm.of(AgentAlarm.Kind.FAILING, failure, "check backup.work-dir"));
    }
  }

  private LoopContext contextFor(Destination destination) {
    return new LoopContext(
        name,
        destination,
        BackupJob.workspace(
            ThisMachine.workDir(setup.orElseThrow().shared().settings()),
            name,
            services.host().machine(),
            destination.shown()),
        () -> setup.orElseThrow(),
        services.host(),
        text -> log(destination, text));
  }

  private void log(Destination destination, Advice text) {
    String lead = services.destinations().size() > 1 ? destination.shown() + ": " : "";
    services.host().log().accept(name, lead + advice(destination, text));
  }

  private String advice(Destination destination, Advice text) {
    return services.host().advice().of(name, destination.location(), text);
  }

  void startCapture() {
    loops.forEach(ClusterLoops::startCapture);
  }

  /// Starts the remaining loops. [#startCapture] starts those that take the backups.
  void start() {
    loops.forEach(ClusterLoops::start);
    maintenance.ifPresent(MaintenanceLoop::start);
    diagnosis.ifPresent(DiagnosisLoop::start);
  }

  void stepNow() {
    loops.forEach(ClusterLoops::stepNow);
  }

  /// Makes the loops of each repository begin a round now.
  void wake() {
    loops.forEach(ClusterLoops::renew);
  }

  private void watchEnded(String why) {
    services.host().log().accept(name, "note: " + why);
    stepNow();
    // Maintenance finds out whether the watch ended because its member is being defragmented.
    maintenance.ifPresent(MaintenanceLoop::wake);
  }

  /// Checks the certificates, unless the agent makes no backups. Such an agent uses no
  /// certificates, and may run on a machine without a member.
  void lookAtCertificates() {
    setup
        .filter(present -> present.shared().captures())
        .ifPresent(present ->
            certificates.look(
                present.shared().settings().forCluster(name),
                present.cluster(),
                services.host().clock().instant()));
  }

  Map<Path, Instant> certificateEnds() {
    return certificates.ends();
  }

  void answerMail(Runnable beforeBackup) {
    loops.forEach(one -> one.answerMail(() -> coverage(one), beforeBackup));
  }

  /// Creates the work directory again if it was deleted, and makes the loops start afresh in it.
  void recreateWorkDirectoryIfGone() {
    if (loops.stream().filter(ClusterLoops::recreateWorkDirectoryIfGone).count() > 0) {
      renew(setup.orElseThrow().shared());
    }
  }

  boolean isAlive() {
    return loops.stream().allMatch(ClusterLoops::isAlive)
        && maintenance.stream().allMatch(MaintenanceLoop::isAlive)
        && diagnosis.stream().allMatch(DiagnosisLoop::isAlive);
  }

  /// {@return whether every repository has the cluster's newest writes} Alarms that concern the
  /// whole agent are ignored.
  boolean isCovered() {
    return !loops.isEmpty() && loops.stream().allMatch(one -> one.coverage().isCovered());
  }

  Optional<DuplicateNames.Named> findNamed() {
    return loops.stream().flatMap(one -> one.findNamed().stream()).findFirst();
  }

  /// {@return the cluster's status in each repository}
  List<Coverage> coverages() {
    List<ClusterLoops> all = loops;
    return all.isEmpty()
        ? unknown().stream().map(none -> none.with(fileAlarms).with(openingAlarms)).toList()
        : all.stream().map(this::coverage).toList();
  }

  private List<Coverage> unknown() {
    return services.destinations().stream()
        .map(destination -> RepositoryFacts.nothing(name, destination.shown()))
        .toList();
  }

  private Coverage coverage(ClusterLoops one) {
    return diagnosis.orElseThrow().into(undiagnosed(one));
  }

  private Coverage undiagnosed(ClusterLoops one) {
    long listedNanos = one.listedNanos();
    return maintenance
        .orElseThrow()
        .into(
            services
                .overlay()
                .over(certificates.into(withCurrentWarnings(one)), listedNanos)
                .with(fileAlarms));
  }

  /// {@return the status in one repository, with the warnings of a repository that is up to date}
  /// Warnings about etcd are stored with the backups, so they are outdated in a repository that is
  /// behind.
  private Coverage withCurrentWarnings(ClusterLoops one) {
    Coverage own = one.coverage();
    return Stream.concat(
            Stream.of(own),
            loops.stream().filter(other -> !other.equals(one)).map(ClusterLoops::coverage))
        .filter(
            any -> any.alarms().stream().noneMatch(alarm -> alarm.kind() == AgentAlarm.Kind.BEHIND))
        .findFirst()
        .map(current -> own.withFindings(current.warnings(), own.alarms()))
        .orElse(own);
  }

  /// What a [#review] has found.
  ///
  /// @param alarms the names of the kinds of alarm that are raised
  /// @param isInformed whether enough is known for the absence of alarms to mean that all is well
  record Review(List<String> alarms, boolean isInformed) {}

  /// Announces the alarms and warnings that have begun or ended.
  Review review() {
    List<Coverage> coverages = coverages();
    Instant now = services.host().clock().instant();
    boolean isInformed = !loops.isEmpty();
    for (int i = 0; i < coverages.size(); i++) {
      Destination destination = services.destinations().get(i);
      isInformed = isInformed && loops.get(i).isInformed(coverages.get(i));
      alarmWatches.get(i).changes(coverages.get(i), now).forEach(e -> announce(destination, e));
    }
    announceWarnings(coverages, now);
    return new Review(
        coverages.stream()
            .flatMap(coverage -> coverage.alarms().stream())
            .map(alarm -> alarm.kind().word())
            .distinct()
            .toList(),
        isInformed);
  }

  /// Announces that the alarms and warnings of a removed cluster have ended. Otherwise they would
  /// stay open for whoever receives the webhook.
  void announceRemoval() {
    List<Coverage> none = unknown();
    Instant now = services.host().clock().instant();
    for (int i = 0; i < none.size(); i++) {
      Destination destination = services.destinations().get(i);
      alarmWatches.get(i).endAll(none.get(i), now).forEach(event -> announce(destination, event));
    }
    announceWarnings(none, now);
    services
        .host()
        .log()
        .accept(name, "the cluster is removed, because its file is gone; its backups stay");
  }

  private void announceWarnings(List<Coverage> coverages, Instant now) {
    alarmWatches
        .getFirst()
        .warningChanges(coverages, now)
        .forEach(event -> announce(services.destinations().getFirst(), event));
  }

  private void announce(Destination destination, Event event) {
    log(destination, event.printed());

    services
        .listener()
        .onEvent(
            new Event(
                event.change(),
                event.kind(),
                event.code(),
                event.cluster(),
                event.repository(),
                event.text(),
                Advice.of(advice(destination, event.hint())),
                event.time()),
            () -> coverages().getFirst());
  }

  void stop() {
    diagnosis.ifPresent(DiagnosisLoop::stop);
    maintenance.ifPresent(MaintenanceLoop::stop);
    loops.forEach(ClusterLoops::stop);
  }

  /// @param left supplies the time that remains until the cluster must have stopped
  void awaitEnd(Supplier<Duration> left) throws IOException {
    for (ClusterLoops one : loops) {
      one.awaitEnd(left);
    }
    maintenance.ifPresent(loop -> loop.awaitEnd(left.get()));
  }

  /// Interrupts a backup that is still running after [#awaitEnd], so that its snapshot no longer
  /// occupies one of the slots that all clusters share.
  void giveUp() {
    loops.forEach(ClusterLoops::giveUp);
  }

  /// Releases loops that were never started.
  void abandon() throws IOException {
    for (ClusterLoops one : loops) {
      one.abandon();
    }
  }
}
