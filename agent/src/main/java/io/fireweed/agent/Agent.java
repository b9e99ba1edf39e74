package io.fireweed.agent;

import io.fireweed.agent.monitor.Event;
import io.fireweed.agent.monitor.Metrics;
import io.fireweed.agent.monitor.Notifier;
import io.fireweed.agent.monitor.WarningWatch;
import io.fireweed.agent.status.AgentAlarm;
import io.fireweed.agent.status.Coverage;
import io.fireweed.agent.status.RepositoryFacts;
import io.fireweed.agent.status.ServiceHints;
import io.fireweed.archive.capture.job.BackupJob;
import io.fireweed.archive.settings.Settings;
import io.fireweed.archive.store.Persistence;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.net.PortUrl;
import io.fireweed.net.port.ListeningPorts;
import io.fireweed.recovery.backup.ThisMachine;
import io.fireweed.restore.repository.OpenRepository;
import java.io.Closeable;
import java.io.IOException;
import java.net.BindException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// The service: backs up every configured cluster all the time, and says when it does not.
public final class Agent {
  private static final Duration MAIL = Duration.ofMillis(250);
  private static final int MAILS_A_SECOND = 4;

  /// For the last tick and segment. A base that is under way is given up.
  private static final Duration STOP_LIMIT = Duration.ofSeconds(20);

  private final Host host;
  private final Reloading reloading;
  private final List<ClusterLoops> clusters = new CopyOnWriteArrayList<>();
  private final Map<String, MaintenanceLoop> maintenance = new ConcurrentHashMap<>();
  private final Map<String, WarningWatch> warningWatches = new HashMap<>();
  private final Notifier notifier;
  private final Metrics metrics;
  private final PageProcess page;
  private final Optional<CopyLoops> copy;
  private final AtomicBoolean mustReload = new AtomicBoolean();
  private final CountDownLatch stopping = new CountDownLatch(1);
  private final AtomicBoolean mustBackUp = new AtomicBoolean();
  private volatile Optional<Supplier<List<AgentAlarm>>> podAlarms = Optional.empty();
  private volatile Setup setup;
  private volatile List<AgentAlarm> settingsAlarms = List.of();

  /// The machine and process around it.
  ///
  /// @param machine its id
  /// @param ownEtcd the program that comes with this one
  /// @param log takes lines from any thread, with the cluster that each is about; empty for none
  /// @param advice makes the commands in a cluster's hint whole
  public record Host(
      String machine,
      Map<String, String> environment,
      Optional<Path> ownEtcd,
      InstantSource clock,
      BiConsumer<String, String> log,
      Advice advice) {
    public Host {
      environment = Map.copyOf(environment);
    }
  }

  /// Fills in `REPO` and `-c FILE`.
  @FunctionalInterface
  public interface Advice {
    String of(String cluster, String location, String hint);
  }

  /// Hears how the agent is, as a service manager does.
  public interface Supervisor {
    void ready();

    /// Called every second, while all of its threads live.
    ///
    /// @param status in one line
    void alive(String status);

    void stopping();
  }

  /// @param file the configuration, which said `settings`
  /// @throws RefusedException if an agent cannot do as they say
  public Agent(Path file, Settings settings, Host host) {
    this.host = host;
    this.reloading = new Reloading(file, host.environment());
    this.setup = new Setup(settings, host, this::watchEnded);
    this.notifier =
        new Notifier(host.machine(), () -> setup.settings(), text -> host.log().accept("", text));
    this.metrics = new Metrics(this::coverages, notifier, host.clock());
    this.page = new PageProcess(file, () -> setup, host);
    this.copy =
        settings
            .agent()
            .copy()
            .map(
                _ ->
                    new CopyLoops(
                        () -> setup,
                        host.clock(),
                        text -> host.log().accept("", text),
                        () -> clusters.stream().allMatch(loops -> loops.coverage().isCovered()),
                        () -> clusters.forEach(ClusterLoops::renew)));
  }

  /// Works until it is told to [#stop], and then stores what it has.
  ///
  /// @throws RefusedException if another agent is at work, or a store cannot be used as it is named
  public void run(Supervisor supervisor) throws IOException {
    openLoops();
    runLoops(supervisor);
  }

  private void runLoops(Supervisor supervisor) throws IOException {
    Optional<PortUrl> address = setup.settings().agent().listen();
    try (notifier;
        Closeable _ = this::closeLoops) {
      Optional<ListeningPorts> port =
          address.isPresent() ? Optional.of(listen(address.get())) : Optional.empty();
      try {
        if (podAlarms.isEmpty()) {
          clusters.forEach(ClusterLoops::startCapture);
        }
        clusters.forEach(ClusterLoops::start);
        maintenance.values().forEach(MaintenanceLoop::start);
        copy.ifPresent(CopyLoops::start);
        host.log()
            .accept(
                "",
                "started as machine "
                    + host.machine()
                    + address.map(url -> "; metrics at " + url + "/metrics").orElse(""));
        if (setup.settings().agent().drill().isPresent() && !setup.canRead()) {
          host.log().accept("", "note: no drills, since there is no encryption.identity-file");
        }
        page.start();
        supervisor.ready();
        supervise(supervisor);
      } finally {
        supervisor.stopping();
        maintenance.values().forEach(MaintenanceLoop::stop);
        clusters.forEach(ClusterLoops::stop);
        page.stop();
        port.ifPresent(ListeningPorts::close);
      }
    }
  }

  /// Like [#run], but makes no backup before [#backUpNow], and raises the alarms of its pod too.
  public void runInPod(Supervisor supervisor, Supplier<List<AgentAlarm>> alarms)
      throws IOException {
    podAlarms = Optional.of(alarms);
    if (workDirectoryWait().repeat(this::openLoops, WorkDirectoryWait.PAUSE)) {
      runLoops(supervisor);
    }
  }

  private WorkDirectoryWait workDirectoryWait() throws IOException {
    String cluster = setup.settings().clusters().getFirst().name();
    try (OpenRepository open =
        setup.open(setup.settings().repository(), cluster, Persistence.NONE)) {
      return new WorkDirectoryWait(
          RepositoryFacts.nothing(cluster, open.repository().store().location()),
          host.clock(),
          stopping,
          event -> {
            host.log().accept(cluster, event.printed());
            notifier.send(event, Optional.empty());
          });
    }
  }

  /// Has it begin a backup run at once. For any thread.
  public void backUpNow() {
    mustBackUp.set(true);
  }

  private ListeningPorts listen(PortUrl address) throws IOException {
    try {
      return metrics.serve(address);
    } catch (BindException taken) {
      throw new RefusedException(
          Code.WRONG_SETTING,
          FailureText.of(taken),
          "name another address as listen: in the configuration");
    }
  }

  private void openLoops() throws IOException {
    Settings settings = setup.settings();
    Semaphore drillTurn = new Semaphore(1);
    try {
      for (Settings.Cluster cluster : settings.clusters()) {
        for (String location : settings.repositories()) {
          try (OpenRepository open = setup.open(location, cluster.name(), Persistence.NONE)) {
            String shown = open.repository().store().location();
            String lead = settings.second().isPresent() ? shown + ": " : "";
            Path workspace =
                BackupJob.workspace(
                    ThisMachine.workDir(settings),
                    cluster.name(),
                    host.machine(),
                    open.repository());
            Place place =
                new Place(
                    cluster.name(),
                    location,
                    workspace,
                    () -> setup,
                    host,
                    text ->
                        host.log()
                            .accept(
                                cluster.name(),
                                lead + host.advice().of(cluster.name(), location, text)));
            clusters.add(
                new ClusterLoops(place, shown, drillTurn, event -> announce(place, event)));
            maintenance.computeIfAbsent(
                cluster.name(), name -> new MaintenanceLoop(place, () -> stepNow(name)));
          }
        }
      }
    } catch (IOException | RuntimeException failure) {
      for (ClusterLoops loops : clusters) {
        loops.abandon();
      }
      clusters.clear();
      throw failure;
    }
  }

  private void supervise(Supervisor supervisor) throws IOException {
    Footprint footprint = new Footprint();
    try {
      for (int round = 0;
          !stopping.await(MAIL.toMillis(), TimeUnit.MILLISECONDS);
          round = (round + 1) % MAILS_A_SECOND) {
        for (ClusterLoops loops : clusters) {
          if (round == 0 && loops.regainsWorkDirectory()) {
            mustReload.set(true);
          }
          loops.answerMail(() -> coverage(loops));
        }
        if (mustBackUp.getAndSet(false)) {
          clusters.forEach(ClusterLoops::stepNow);
          clusters.forEach(ClusterLoops::startCapture);
        }
        if (mustReload.getAndSet(false) || (round == 0 && reloading.hasChanged())) {
          load();
        }
        if (round == 0) {
          supervisor.alive(review());
          footprint.trim();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// Announces the alarms that have begun or ended, and returns the agent's status in one line.
  private String review() throws IOException {
    List<String> raised = new ArrayList<>();
    boolean isInformed = true;
    for (ClusterLoops loops : clusters) {
      if (!loops.isAlive()
          || !copy.stream().allMatch(CopyLoops::isAlive)
          || !maintenanceOf(loops.place().cluster()).isAlive()) {
        throw new IOException("a thread of the agent has died; see the lines above");
      }
      Coverage coverage = coverage(loops);
      isInformed &= loops.isInformed(coverage);
      loops
          .alarmWatch()
          .changes(coverage, host.clock().instant())
          .forEach(event -> announce(loops.place(), event));
      coverage
          .alarms()
          .forEach(alarm -> raised.add(coverage.cluster() + ": " + alarm.kind().word()));
    }
    maintenance.keySet().forEach(this::announceWarnings);
    boolean isWell = raised.isEmpty() && isInformed;
    if (isWell) {
      notifier.beat();
    }
    return isWell
        ? "all is well"
        : raised.isEmpty()
            ? "connecting"
            : "alarms: " + String.join(", ", raised.stream().distinct().toList());
  }

  private void announceWarnings(String cluster) {
    List<ClusterLoops> all = loopsOf(cluster);
    warningWatches
        .computeIfAbsent(cluster, _ -> new WarningWatch())
        .changes(all.stream().map(this::coverage).toList(), host.clock().instant())
        .forEach(event -> announce(all.getFirst().place(), event));
  }

  private void announce(Place place, Event event) {
    place.log().accept(event.printed());
    if (event.change() == Event.Change.PINNED) {
      metrics.countBurst(event.cluster(), event.repository());
    }
    notifier.send(
        new Event(
            event.change(),
            event.kind(),
            event.code(),
            event.cluster(),
            event.repository(),
            event.text(),
            event.hint().isEmpty()
                ? ""
                : host.advice()
                    .of(place.cluster(), place.location(), "hint: " + event.hint())
                    .substring("hint: ".length()),
            event.time()),
        copy.flatMap(_ -> loopsOf(place.cluster()).stream().findFirst()).map(this::coverage));
  }

  private Coverage coverage(ClusterLoops loops) {
    long listedNanos = loops.listedNanos();
    Coverage own = withCurrentWarnings(loops);
    return maintenanceOf(loops.place().cluster())
        .into(
            copy.map(copying -> copying.into(own, listedNanos))
                .orElse(own)
                .with(settingsAlarms)
                .with(podAlarms.map(Supplier::get).orElse(List.of())));
  }

  /// A repository that gets no backups has outdated warnings, so those of the other one count.
  private Coverage withCurrentWarnings(ClusterLoops loops) {
    Coverage own = loops.coverage();
    return Stream.concat(
            Stream.of(own), loopsOf(own.cluster()).stream().map(ClusterLoops::coverage))
        .filter(
            one -> one.alarms().stream().noneMatch(alarm -> alarm.kind() == AgentAlarm.Kind.BEHIND))
        .findFirst()
        .map(current -> own.withFindings(current.warnings(), own.alarms()))
        .orElse(own);
  }

  private List<Coverage> coverages() {
    return clusters.stream().map(this::coverage).toList();
  }

  private void watchEnded(String cluster, String why) {
    host.log().accept(cluster, "note: " + why);
    stepNow(cluster);
    // It finds out whether the watched member is being defragmented.
    maintenanceOf(cluster).wake();
  }

  private void stepNow(String cluster) {
    loopsOf(cluster).forEach(ClusterLoops::stepNow);
  }

  private List<ClusterLoops> loopsOf(String cluster) {
    return clusters.stream().filter(loops -> loops.place().cluster().equals(cluster)).toList();
  }

  private MaintenanceLoop maintenanceOf(String cluster) {
    return Objects.requireNonNull(maintenance.get(cluster));
  }

  /// Settings with a mistake change nothing: the old ones go on.
  private void load() {
    try {
      Setup next = new Setup(reloading.read(), host, this::watchEnded);
      List<String> fixed =
          next.fixed().entrySet().stream()
              .filter(setting -> !setting.getValue().equals(setup.fixed().get(setting.getKey())))
              .map(Map.Entry::getKey)
              .toList();
      if (!fixed.isEmpty()) {
        throw new RefusedException(
            Code.WRONG_SETTING,
            "changing " + String.join(", ", fixed) + " needs a restart",
            ServiceHints.HERE.restart());
      }
      for (String location : next.settings().repositories()) {
        next.open(location, "", Persistence.NONE).close();
      }
      setup = next;
      settingsAlarms = List.of();
      host.log().accept("", "the configuration, certificates and credentials are read again");
      clusters.forEach(ClusterLoops::renew);
      maintenance.values().forEach(MaintenanceLoop::wake);
      page.renew();
    } catch (Fault | IOException mistake) {
      AgentAlarm told =
          AgentAlarm.of(
              AgentAlarm.Kind.SETTINGS,
              mistake,
              "correct the file; the agent reads it again by itself");
      settingsAlarms =
          List.of(
              new AgentAlarm(
                  told.kind(),
                  "the agent keeps its old settings, because the new ones cannot be used: "
                      + told.text(),
                  told.hint()));
    }
  }

  /// Has it read the configuration and the files that this names again. For any thread.
  public void reload() {
    mustReload.set(true);
  }

  /// Ends [#run]. For any thread.
  public void stop() {
    stopping.countDown();
  }

  private void closeLoops() throws IOException {
    long deadline = System.nanoTime() + STOP_LIMIT.toNanos();
    clusters.forEach(ClusterLoops::stop);
    copy.ifPresent(CopyLoops::stop);
    copy.ifPresent(loops -> loops.awaitEnd(() -> Duration.ofNanos(deadline - System.nanoTime())));
    for (ClusterLoops loops : clusters) {
      loops.awaitEnd(() -> Duration.ofNanos(deadline - System.nanoTime()));
    }
    maintenance
        .values()
        .forEach(loop -> loop.awaitEnd(Duration.ofNanos(deadline - System.nanoTime())));
  }
}
