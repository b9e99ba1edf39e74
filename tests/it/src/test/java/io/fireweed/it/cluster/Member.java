package io.fireweed.it.cluster;

import io.fireweed.api.rpc.StatusResponse;
import io.fireweed.fixtures.ClusterPlan;
import io.fireweed.fixtures.EtcdPrograms;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.RealEtcd;
import io.fireweed.it.served.Client;
import io.fireweed.it.served.Server;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// A place in a cluster: name, addresses and directory. The process in it comes and goes.
///
/// Clients ask for the address while the test starts and ends the process: those fields are
/// volatile, and only the test's thread changes them.
public final class Member implements AutoCloseable {
  /// A machine that is busy with other tests may need that long for what takes a second.
  public static final Duration PATIENCE = Duration.ofMinutes(2);

  private static final Duration STATUS_LIMIT = Duration.ofSeconds(3);

  private volatile ClusterPlan.Member place;
  private final Path directory;
  private final List<String> flags;
  private volatile Kind kind;
  private volatile @Nullable RealEtcd process;
  private volatile boolean isFrozen;
  private UnaryOperator<EtcdPrograms> wrap = UnaryOperator.identity();

  /// @param flags besides those that say where the member is and who the others are
  Member(ClusterPlan.Member place, Path directory, Kind kind, List<String> flags) {
    this.place = place;
    this.directory = directory;
    this.kind = kind;
    this.flags = List.copyOf(flags);
  }

  public String name() {
    return place.name();
  }

  public ClusterPlan.Member place() {
    return place;
  }

  public Path directory() {
    return directory;
  }

  public Kind kind() {
    return kind;
  }

  /// Starts a process and returns at once.
  ///
  /// @param founders who is in the cluster, for a member without data
  /// @param state etcd's `--initial-cluster-state`
  /// @param more flags for this start alone
  public void start(ClusterPlan founders, String state, String... more) {
    RealEtcd before = process;
    if (before != null) {
      before.close();
    }
    List<String> all = new ArrayList<>(List.of("--initial-cluster-state=" + state));
    // A cluster has one list of flags, and Go's members do not know ours.
    flags.stream()
        .filter(flag -> kind == Kind.OURS || !flag.startsWith("--fireweed-"))
        .forEach(all::add);
    all.addAll(List.of(more));
    isFrozen = false;
    process = RealEtcd.launch(wrap.apply(kind.programs()), founders, place, directory, all);
  }

  /// Starts a process on the data that is there.
  public void restart() {
    start(new ClusterPlan("not-read", List.of(place)), "new");
  }

  /// The next process will be of that kind.
  public void become(Kind next) {
    kind = next;
  }

  /// The next processes will be started by the programs that this gives for those of their kind.
  public void runThrough(UnaryOperator<EtcdPrograms> wrapper) {
    wrap = wrapper;
  }

  /// The next process will listen for other members there.
  void listenAt(String peerUrl) {
    place = new ClusterPlan.Member(place.name(), place.clientUrl(), peerUrl, place.metricsUrl());
  }

  /// Waits until the member serves, with a leader.
  public void awaitReady() {
    running().awaitReady(PATIENCE);
    // It is healthy a moment before it has told the others who it is, and lets clients in.
    Eventually.within(PATIENCE, this::lastWords, () -> status().hasHeader());
  }

  /// Waits until it has applied all that is committed by now. {@return its revision}
  public long catchUp() {
    long[] revision = new long[1];
    Eventually.within(
        PATIENCE,
        this::lastWords,
        () -> {
          try (Client client = connect()) {
            revision[0] = client.revision();
            return true;
          }
        });
    return revision[0];
  }

  public boolean isRunning() {
    RealEtcd now = process;
    return now != null && now.isAlive();
  }

  public void kill() {
    running().kill();
  }

  /// Ends it as an operator would.
  public void stop() {
    running().stop();
  }

  /// Takes away the processor: connections stay, answers do not come.
  public void freeze() {
    isFrozen = true;
    running().process().signal("STOP");
  }

  public void thaw() {
    running().process().signal("CONT");
    isFrozen = false;
  }

  /// {@return whether it may answer}
  public boolean isAwake() {
    return isRunning() && !isFrozen;
  }

  public RealEtcd running() {
    return Objects.requireNonNull(process, () -> name() + " was never started");
  }

  Server server() {
    return kind.subject().attach(running());
  }

  public Client connect() {
    return server().connect();
  }

  public StatusResponse status() {
    try (Client client = connect()) {
      return client.patientFor(STATUS_LIMIT).status();
    }
  }

  /// {@return the end of its log, for messages of failures}
  public String lastWords() {
    return "--- " + name() + ", " + kind + "\n" + server().logText();
  }

  @Override
  public void close() {
    RealEtcd now = process;
    if (now != null) {
      now.close();
    }
  }
}
