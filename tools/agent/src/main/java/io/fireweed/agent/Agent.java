package io.fireweed.agent;

import io.fireweed.agent.monitor.Event;
import io.fireweed.agent.monitor.Metrics;
import io.fireweed.agent.monitor.Notifier;
import io.fireweed.agent.status.AgentAlarm;
import io.fireweed.agent.status.Coverage;
import io.fireweed.agent.status.RepositoryFacts;
import io.fireweed.agent.status.ServiceHints;
import io.fireweed.backup.state.agent.SnapshotSlots;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.text.ListText;
import io.fireweed.host.CallLog;
import io.fireweed.net.PortUrl;
import io.fireweed.net.port.ListeningPorts;
import io.fireweed.restore.repository.OpenRepository;
import io.fireweed.settings.Settings;
import io.fireweed.store.Persistence;
import java.io.Closeable;
import java.io.IOException;
import java.net.BindException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/// The service that `fireweed run` starts. It backs up every configured cluster continuously, and
/// raises an alarm when that fails.
public final class Agent {
  private static final Duration MAILBOX_INTERVAL = Duration.ofMillis(250);
  private static final Duration LONGEST_CERTIFICATE_PAUSE = Duration.ofMinutes(1);
  private static final int ROUNDS_PER_SECOND = 4;

  private final Host host;
  private final ConfigurationWatch configurationWatch;
  private final Notifier notifier;
  private final Metrics metrics;
  private final PageProcess page;
  private final Optional<CopyLoops> copy;
  private final DuplicateNamesLoop duplicateNames;
  private final Worker certificates =
      new Worker("certificates", this::lookAtCertificates, () -> {});
  private final AtomicBoolean mustReload = new AtomicBoolean();
  private final CountDownLatch stopping = new CountDownLatch(1);
  private final AtomicBoolean mustBackUp = new AtomicBoolean();
  private volatile Optional<Supplier<List<AgentAlarm>>> podAlarms = Optional.empty();
  private volatile Setup setup;
  private FileContents sharedContents;
  private CallLog.Listening verbosity = CallLog.Listening.NONE;

  /// Empty until the work directory has been opened.
  private volatile Optional<Fleet> fleet = Optional.empty();

  private volatile List<AgentAlarm> settingsAlarms = List.of();

  /// What the agent needs from the machine and the process in which it runs.
  ///
  /// @param machine the id of this machine
  /// @param ownEtcd the `etcd` program that is installed with Fireweed
  /// @param log receives the lines of the log, from any thread
  /// @param advice fills in the placeholders of the commands in a hint
  public record Host(
      String machine,
      Map<String, String> environment,
      Optional<Path> ownEtcd,
      InstantSource clock,
      Log log,
      Completion advice) {
    public Host {
      environment = Map.copyOf(environment);
    }
  }

  /// Receives each line of the log with the name of its cluster. The name is empty for a line about
  /// the whole agent.
  @FunctionalInterface
  public interface Log {
    void accept(String cluster, Advice line);

    default void accept(String cluster, String line) {
      accept(cluster, Advice.of(line));
    }
  }

  /// Replaces `REPO` and `-c FILE` in the commands of a hint, so that an operator can run them.
  @FunctionalInterface
  public interface Completion {
    String of(String cluster, String location, Advice hint);
  }

  /// Receives reports on the agent's state, as systemd does.
  public interface Supervisor {
    void ready();

    /// Called every second, as long as none of the agent's loops has died.
    ///
    /// @param status the agent's status in one line
    void alive(String status);

    void stopping();
  }

  /// @param file the configuration file from which `settings` were read
  /// @throws RefusedException if an agent cannot work with these settings
  public Agent(Path file, Settings settings, Host host) {
    this.host = host;
    this.configurationWatch = new ConfigurationWatch(file, host.environment());
    this.sharedContents = configurationWatch.noteReading();
    this.setup = new Setup(settings);
    this.notifier =
        new Notifier(host.machine(), () -> setup.settings(), text -> host.log().accept("", text));
    this.metrics =
        new Metrics(
            () -> fleet().coverages(), () -> fleet().certificateEnds(), notifier, host.clock());
    this.page = new PageProcess(file, () -> setup, host);
    this.duplicateNames =
        new DuplicateNamesLoop(
            () -> clusters().stream().flatMap(one -> one.findNamed().stream()).toList(),
            host.log());
    this.copy =
        settings
            .agent()
            .copy()
            .map(_ ->
                new CopyLoops(
                    () -> setup,
                    host.clock(),
                    text -> host.log().accept("", text),
                    () ->
                        !clusters().isEmpty()
                            && clusters().stream().allMatch(ServedCluster::isCovered),
                    () -> clusters().forEach(ServedCluster::wake)));
  }

  /// Runs until [#stop] is called, and then stores the revisions that are not saved yet.
  ///
  /// @throws RefusedException if another agent is running, or if the location of a store is
  ///   unusable
  public void run(Supervisor supervisor) throws IOException {
    openLoops();
    runLoops(supervisor);
  }

  private void runLoops(Supervisor supervisor) throws IOException {
    Optional<PortUrl> address = setup.settings().agent().listen();
    followVerbosity();
    try (notifier;
        Closeable _ = () -> verbosity.close();
        Closeable _ = this::closeLoops) {
      Optional<ListeningPorts> port =
          address.isPresent() ? Optional.of(listen(address.get())) : Optional.empty();
      try {
        if (podAlarms.isEmpty()) {
          clusters().forEach(ServedCluster::startCapture);
        }
        clusters().forEach(ServedCluster::start);
        copy.ifPresent(CopyLoops::start);
        certificates.start();
        if (setup.settings().configured().areSeveral()) {
          duplicateNames.start();
        }
        host.log()
            .accept(
                "",
                "started as machine "
                    + host.machine()
                    + address.map(url -> "; " + Metrics.describePlace(url)).orElse(""));
        if (setup.settings().agent().drill().isPresent() && !setup.canRead()) {
          host.log().accept("", "note: no drills, since there is no encryption.identity-file");
        }
        page.start();
        supervisor.ready();
        supervise(supervisor);
      } finally {
        supervisor.stopping();
        fleet().stop();
        certificates.stop();
        duplicateNames.stop();
        page.stop();
        port.ifPresent(ListeningPorts::close);
      }
    }
  }

  /// Runs like [#run], but makes no backup until [#backUpNow] is called. It also raises the pod's
  /// `alarms`.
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

  /// Makes the agent begin a backup run at once. Any thread may call this.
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
    List<Destination> destinations = new ArrayList<>();
    for (String location : setup.settings().repositories()) {
      try (OpenRepository open = setup.open(location, "", Persistence.NONE)) {
        destinations.add(
            new Destination(location, open.repository().store().location(), new SnapshotSlots()));
      }
    }
    fleet =
        Optional.of(
            new Fleet(
                setup,
                new ServedCluster.AgentServices(
                    host, destinations, new Semaphore(1), this::overlay, this::announce)));
  }

  private Fleet fleet() {
    return fleet.orElseThrow();
  }

  private Collection<ServedCluster> clusters() {
    return fleet().all();
  }

  private void supervise(Supervisor supervisor) throws IOException {
    HeapTrimmer heapTrimmer = new HeapTrimmer();
    try {
      for (int round = 0;
          !stopping.await(MAILBOX_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
          round = (round + 1) % ROUNDS_PER_SECOND) {
        if (round == 0) {
          clusters().forEach(ServedCluster::recreateWorkDirectoryIfGone);
        }
        clusters().forEach(cluster -> cluster.answerMail(this::loadEditsAtOnce));
        if (mustBackUp.getAndSet(false)) {
          clusters().forEach(ServedCluster::stepNow);
          clusters().forEach(ServedCluster::startCapture);
        }
        if (mustReload.getAndSet(false)) {
          load(Renewal.ALL_CLUSTERS);
        } else if (round == 0 && configurationWatch.hasChanged()) {
          loadEdits();
        }
        if (round == 0) {
          followFolder();
          supervisor.alive(review());
          heapTrimmer.trim();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void loadEdits() {
    load(settingsAlarms.isEmpty() ? Renewal.CHANGED_CLUSTERS : Renewal.ALL_CLUSTERS);
  }

  /// Whoever edits the configuration and then asks for a backup expects the new settings. That
  /// command has just read the file, so there is no need to wait until the editor has finished.
  private void loadEditsAtOnce() {
    if (configurationWatch.differsNow()) {
      loadEdits();
    }
  }

  /// Checks the certificate files. This runs on a thread of its own, because a file may be on a
  /// disk that hangs.
  private Duration lookAtCertificates() {
    clusters().forEach(ServedCluster::lookAtCertificates);
    return Collections.min(List.of(setup.settings().schedule().every(), LONGEST_CERTIFICATE_PAUSE));
  }

  private void followFolder() {
    boolean wasUnreadable = fleet().isFolderUnreadable();
    fleet().follow(setup);
    // The configuration may have been rejected only because `clusters-dir` was unreadable.
    if (wasUnreadable && !fleet().isFolderUnreadable() && !settingsAlarms.isEmpty()) {
      reload();
    }
  }

  /// Announces the alarms that have begun or ended, and returns the agent's status in one line.
  private String review() throws IOException {
    if (!copy.stream().allMatch(CopyLoops::isAlive)
        || !clusters().stream().allMatch(ServedCluster::isAlive)) {
      throw new IOException("a thread of the agent has died; see the lines above");
    }
    List<String> raised = new ArrayList<>();
    boolean isInformed = true;
    for (ServedCluster cluster : clusters()) {
      ServedCluster.Review review = cluster.review();
      isInformed &= review.isInformed();
      review.alarms().forEach(kind -> raised.add(cluster.name() + ": " + kind));
    }
    if (!raised.isEmpty()) {
      return "alarms: " + ListText.ofFirst(raised);
    }
    // An empty `clusters-dir` may be a volume that is not mounted, so no heartbeat is sent.
    if (clusters().isEmpty()) {
      return "no clusters";
    }
    if (!isInformed) {
      return "connecting";
    }
    notifier.beat();
    return "all is well";
  }

  private void announce(Event event, Supplier<Coverage> status) {
    if (event.change() == Event.Change.PINNED) {
      metrics.countBurst(event.cluster(), event.repository());
    }
    notifier.send(event, copy.map(_ -> status.get()));
  }

  private Coverage overlay(Coverage own, long listedNanos) {
    return copy.map(copying -> copying.into(own, listedNanos))
        .orElse(own)
        .with(settingsAlarms)
        .with(setup.alarms())
        .with(fleet().alarms())
        .with(duplicateNames.alarms(own.cluster()))
        .with(podAlarms.map(Supplier::get).orElse(List.of()));
  }

  /// Which clusters reconnect after the configuration has been read again.
  private enum Renewal {
    ALL_CLUSTERS,
    CHANGED_CLUSTERS
  }

  /// Reads the configuration again. If it has a mistake, the agent keeps its old settings and
  /// raises an alarm.
  private void load(Renewal renewal) {
    try {
      FileContents contents = configurationWatch.noteReading();
      Setup next = new Setup(configurationWatch.read());
      if (renewal == Renewal.CHANGED_CLUSTERS && contents.equals(sharedContents)) {
        fleet().configureListed(setup, next.settings().configured());
        return;
      }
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
      followVerbosity();
      sharedContents = contents;
      settingsAlarms = List.of();
      host.log().accept("", Fleet.READ_AGAIN);
      fleet().renew(next);
      page.renew();
    } catch (Fault | IOException mistake) {
      AgentAlarm alarm =
          AgentAlarm.of(
              AgentAlarm.Kind.SETTINGS,
              mistake,
              "correct the file; the agent reads it again by itself");
      settingsAlarms =
          List.of(
              new AgentAlarm(
                  alarm.kind(),
                  "the agent keeps its old settings, because the new ones cannot be used: "
                      + alarm.text()
                      + (isGuardOff() ? "; until then, the guard lets etcd start unchecked" : ""),
                  alarm.hint()));
    }
  }

  private void followVerbosity() {
    verbosity.close();
    verbosity =
        setup.settings().agent().isVerbose()
            ? CallLog.listen(line -> host.log().accept("", line))
            : CallLog.Listening.NONE;
  }

  /// {@return whether the configuration is too broken for the guard, which checks each start of
  /// etcd} Unlike the agent, the guard reads the file each time and has no old settings to fall
  /// back on.
  private boolean isGuardOff() {
    return setup.settings().member().isPresent()
        && !setup.settings().isOfPod()
        && !configurationWatch.isUsableByGuard();
  }

  /// Makes the agent read its configuration again, and the files that the configuration names. Any
  /// thread may call this.
  public void reload() {
    mustReload.set(true);
  }

  /// Makes [#run] return. Any thread may call this.
  public void stop() {
    stopping.countDown();
  }

  private void closeLoops() throws IOException {
    Supplier<Duration> left = Fleet.countdown();
    fleet().stop();
    copy.ifPresent(CopyLoops::stop);
    copy.ifPresent(loops -> loops.awaitEnd(left));
    fleet().awaitEnd(left);
  }
}
