package io.fireweed.bench.member;

import io.fireweed.api.rpc.StatusResponse;
import io.fireweed.fixtures.ClusterPlan;
import io.fireweed.fixtures.EtcdPrograms;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.fixtures.RealEtcd;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;

/// A server in the contest.
final class Contender implements Target, AutoCloseable {
  private static final long TICK_MICROS = 10_000;

  private static final Duration READY_LIMIT = Duration.ofMinutes(5);

  /// No limit that only one of them would reach.
  private static final List<String> FLAGS =
      List.of("--quota-backend-bytes=8589934592", "--max-txn-ops=1024", "--log-level=warn");

  private final RealEtcd server;
  private final Optional<SSLContext> tls;
  private Driver driver;

  Contender(RealEtcd server) {
    this(server, Optional.empty());
  }

  private Contender(RealEtcd server, Optional<SSLContext> tls) {
    this.server = server;
    this.tls = tls;
    this.driver = connect();
  }

  /// {@return ours, then Go's: 3.6 if `FIREWEED_ETCD_36` names it, or else the newest}
  static List<EtcdPrograms> programs(Path root) {
    List<EtcdPrograms> programs = new ArrayList<>();
    Path ours = root.resolve("bin/etcd");
    if (Files.isExecutable(ours)) {
      programs.add(new EtcdPrograms("ours", ours, root.resolve("bin/etcdctl"), Optional.empty()));
    }
    Stream.of("3.6", "3.7", "3.5", "3.4")
        .flatMap(release -> EtcdPrograms.find(release).stream())
        .findFirst()
        .ifPresent(programs::add);
    return programs;
  }

  /// Starts a server; a new one unless the directory holds data.
  static Contender start(EtcdPrograms programs, Path directory) {
    return new Contender(RealEtcd.start(programs, directory, FLAGS.toArray(String[]::new)));
  }

  /// Starts a member of a cluster and returns at once.
  ///
  /// @param state etcd's `--initial-cluster-state`
  static Contender launch(
      EtcdPrograms programs,
      ClusterPlan plan,
      ClusterPlan.Member member,
      Path directory,
      String state,
      Optional<Certified> tls,
      String... more) {
    List<String> flags = new ArrayList<>(FLAGS);
    flags.addAll(List.of(more));
    tls.map(Certified::flags).ifPresent(flags::addAll);
    flags.add("--initial-cluster-state=" + state);
    return new Contender(
        RealEtcd.launch(programs, plan, member, directory, flags), tls.map(Certified::client));
  }

  /// Waits until it lets clients in.
  void awaitReady() {
    server.awaitReady(READY_LIMIT);
    Eventually.within(READY_LIMIT, server::logText, () -> status().hasHeader());
  }

  StatusResponse status() throws IOException {
    return StatusResponse.parseFrom(driver.ask(Driver.unary("Maintenance/Status"), new byte[0]));
  }

  @Override
  public String name() {
    return server.programs().version();
  }

  @Override
  public Optional<SSLContext> tls() {
    return tls;
  }

  Driver driver() {
    return driver;
  }

  @Override
  public List<String> addresses() {
    return List.of(server.clientAddress());
  }

  /// {@return another set of connections, the caller's to close}
  Driver connect() {
    return new Driver(server.clientAddress(), tls);
  }

  /// Runs the client of the same release to its end.
  void etcdctl(List<String> arguments, Duration limit) {
    List<String> command = new ArrayList<>();
    command.add(server.programs().etcdctl().toString());
    command.add("--endpoints=" + server.clientAddress());
    command.addAll(arguments);
    ProgramRun.of(command, Map.of("ETCDCTL_API", "3"), limit).requireSuccess();
  }

  @Override
  public long cpuMicros() throws IOException {
    String stat = Files.readString(Path.of("/proc/" + server.pid() + "/stat"));
    String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
    return (Long.parseLong(fields[11]) + Long.parseLong(fields[12])) * TICK_MICROS;
  }

  /// {@return memory in bytes: `VmRSS`, or the part of it that is no mapped file, `RssAnon`}
  long memoryBytes(String field) throws IOException {
    List<String> lines = Files.readAllLines(Path.of("/proc/" + server.pid() + "/status"));
    return lines.stream()
        .filter(line -> line.startsWith(field + ":"))
        .mapToLong(line -> Long.parseLong(line.replaceAll("[^0-9]", "")) * 1024)
        .findFirst()
        .orElse(0);
  }

  /// Ends the server and starts it on its data. {@return how long it took until it served}
  Duration restart() {
    driver.close();
    server.stop();
    long start = System.nanoTime();
    server.restart();
    Duration took = Duration.ofNanos(System.nanoTime() - start);
    driver = connect();
    return took;
  }

  long pid() {
    return server.pid();
  }

  @Override
  public void close() {
    driver.close();
    server.close();
  }
}
