package io.fireweed.it.patroni;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.FreePorts;
import io.fireweed.fixtures.LoggedProcess;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.it.node.site.Site;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// One Patroni with its PostgreSQL. It is started and stopped as Debian's unit does that: as the
/// user `postgres`, and with a SIGTERM to Patroni alone.
final class DatabaseServer implements AutoCloseable {
  private static final String CONFIGURATION =
      """
      scope: shop
      name: %1$s
      etcd3: {hosts: [%2$s]}
      restapi: {listen: '127.0.0.1:%3$d', connect_address: '127.0.0.1:%3$d'}
      watchdog: {mode: 'off'}
      bootstrap:
        dcs: {ttl: %7$d, loop_wait: 1, retry_timeout: 10}
        initdb: [no-sync, {auth: trust}]
      postgresql:
        listen: '127.0.0.1:%4$d'
        connect_address: '127.0.0.1:%4$d'
        data_dir: '%5$s/data'
        pgpass: '%5$s/pgpass'
        bin_dir: '%6$s'
        basebackup: [no-sync, {checkpoint: fast}]
        authentication:
          superuser: {username: postgres}
          replication: {username: replicator}
        parameters: {unix_socket_directories: '', fsync: 'off', shared_buffers: 16MB}
      """;

  final String name;
  private final Path home;
  private final Path programs;
  private final int port = FreePorts.one();
  private final List<String> asOwner;
  private final Thread atExit = new Thread(this::kill);
  private Optional<LoggedProcess> patroni = Optional.empty();

  DatabaseServer(Site site, String name, int ttlSeconds) throws IOException {
    Site.assumeProgram("patroni");
    String initdb = "ls /usr/lib/postgresql/*/bin/initdb";
    assumeTrue(Site.succeeds(initdb), "PostgreSQL is not installed");
    this.name = name;
    this.programs =
        Path.of(Site.run("sh", "-c", initdb).lines().toList().getLast()).resolveSibling("");
    this.home = Files.createDirectory(site.folder.resolve(name));
    String hosts =
        site.all().stream()
            .map(box -> box.clientUrl.replace("http://", ""))
            .collect(Collectors.joining("', '", "'", "'"));
    Files.writeString(
        configuration(),
        CONFIGURATION.formatted(name, hosts, FreePorts.one(), port, home, programs, ttlSeconds));
    boolean isRoot = Site.run("id", "-u").strip().equals("0");
    this.asOwner =
        isRoot
            ? List.of("setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups")
            : List.of();
    if (isRoot) {
      Site.run("chmod", "o+x", site.folder);
      Site.run("chown", "-R", "postgres:", home);
    }
    Runtime.getRuntime().addShutdownHook(atExit);
  }

  Path configuration() {
    return home.resolve("config.yml");
  }

  private List<String> command(Object... words) {
    return Stream.concat(asOwner.stream(), Stream.of(words).map(String::valueOf)).toList();
  }

  void start() {
    patroni =
        Optional.of(
            LoggedProcess.start(
                command("patroni", configuration()),
                home.resolve("patroni.log"),
                home,
                Map.of("HOME", home.toString(), "LC_ALL", "C")));
  }

  void stop() {
    patroni.ifPresent(LoggedProcess::stop);
  }

  ProgramRun sql(String statement) {
    return ProgramRun.of(
        List.of(
            programs.resolve("psql").toString(),
            "-XAtq",
            "postgresql://postgres@127.0.0.1:" + port + "/postgres",
            "-c",
            statement),
        Map.of(),
        Site.PATIENCE);
  }

  String value(String query) {
    return sql(query).requireSuccess().out().strip();
  }

  void await(String query, String expected) {
    Eventually.within(
        Site.PATIENCE,
        () -> name + " to answer " + query + " with " + expected + ": " + lastWords(),
        () -> sql(query).out().strip().equals(expected));
  }

  String lastWords() {
    return patroni.map(LoggedProcess::lastWords).orElse("");
  }

  /// PostgreSQL outlives its Patroni, and may not be running.
  private void kill() {
    patroni.filter(LoggedProcess::isAlive).ifPresent(process -> process.signal("KILL"));
    ProgramRun _ =
        ProgramRun.of(
            command(
                programs.resolve("pg_ctl"), "stop", "-m", "immediate", "-D", home.resolve("data")),
            Map.of(),
            Site.PATIENCE);
  }

  @Override
  public void close() {
    // A Patroni that is not paused ends its own children, such as a copy that is under way.
    stop();
    kill();
    patroni.ifPresent(LoggedProcess::close);
    Runtime.getRuntime().removeShutdownHook(atExit);
  }
}
