package io.fireweed.it.fleet;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fireweed.cli.command.CommandLine;
import io.fireweed.cli.command.Dialect;
import io.fireweed.cli.command.Terminal;
import io.fireweed.cli.fireweed.Fireweed;
import io.fireweed.fixtures.EtcdPrograms;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.fixtures.Unencrypted;
import io.fireweed.it.Page;
import io.fireweed.it.backup.RunningAgent;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A machine with a folder of clusters, whose agent and commands run inside this process.
final class FleetMachine {
  static final Duration PATIENCE = Duration.ofMinutes(3);

  private static final Page GUIDE = Page.of("docs/backup/many-clusters.md");

  private final Path root;

  /// @param more lines of its configuration
  FleetMachine(Path root, String more) throws IOException {
    this.root = root;
    Files.createDirectories(folder());
    Files.writeString(
        configuration(),
        """
        repository: repo
        clusters-dir: clusters.d
        machine-id: machine
        backup: {same-disk: accept, work-dir: work}
        """
            + more);
  }

  /// {@return the newest etcd that is installed}
  static EtcdPrograms etcd() {
    return EtcdPrograms.assumeAny().getLast();
  }

  Path folder() {
    return root.resolve("clusters.d");
  }

  Path configuration() {
    return root.resolve("fireweed.yaml");
  }

  RunningAgent startAgent() throws IOException {
    return new RunningAgent(configuration(), Map.of());
  }

  /// {@return the commands under a heading of the guide, without `fireweed`}
  static List<String> commandsOf(String heading) {
    return GUIDE.steps().stream()
        .filter(step -> step.heading().equals(heading))
        .map(step -> step.command().replaceFirst("^fireweed ", ""))
        .map(command -> command.replace(" -c /etc/fireweed/fireweed.yaml", ""))
        .toList();
  }

  /// Runs `fireweed` with these words and the configuration.
  ProgramRun fireweed(String line) {
    String[] words =
        Stream.concat(Stream.of(line.split(" ")), Stream.of("-c", configuration().toString()))
            .toArray(String[]::new);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    Terminal terminal =
        new Terminal(
            new PrintStream(out, true, UTF_8),
            new PrintStream(err, true, UTF_8),
            false,
            Unencrypted.and(Map.of("TMPDIR", root.toString())));
    int exit = new CommandLine(Fireweed.program(), Dialect.FIREWEED, terminal).run(words);
    return new ProgramRun(List.of(words), exit, out.toString(UTF_8), err.toString(UTF_8));
  }

  /// Waits until the agent has stored a revision of a cluster, or a later one.
  void awaitStored(RunningAgent agent, String cluster, long revision) {
    Pattern stored = Pattern.compile("(?s).*this machine's agent\nstored +revision (\\d+),.*");
    Eventually.within(
        PATIENCE,
        () -> cluster + " at revision " + revision + "\n" + agent.log(),
        () -> {
          Matcher told = stored.matcher(fireweed("status --cluster " + cluster).out());
          return told.matches() && Long.parseLong(told.group(1)) >= revision;
        });
  }
}
