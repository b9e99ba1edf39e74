package io.fireweed.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.FreePorts;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.it.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs the commands of `docs/clusters.md` from the first to the last.
///
/// Its machines become addresses of loopback. A block that begins with `# on m1, m2` runs once for
/// each; `etcd` ends the member's process, if there is one, and stays in the background; a command
/// of etcdctl may have to be repeated until members are there; `ID  # of m4` is that member's id.
class ClustersPageIT {
  private static final Duration COMMAND_LIMIT = Duration.ofMinutes(3);
  private static final Duration END_LIMIT = Duration.ofMinutes(1);
  private static final String MIGRATION = "## Migrate";
  private static final Pattern PLACE = Pattern.compile("\\bm(\\d)\\b");
  private static final Pattern ID = Pattern.compile("\\bID  # of (m\\d)");

  @TempDir Path temporary;

  private final Map<String, Process> members = new TreeMap<>();
  private final Map<String, String> exported = new HashMap<>();
  private final int clientPort = FreePorts.one();
  private final int peerPort = FreePorts.one();
  private Kind kind = Kind.OURS;

  static List<Arguments> programs() {
    return Kind.sample(
        List.of(Arguments.of(Kind.GO_3_5, Kind.OURS)),
        List.of(
            Arguments.of(Kind.OURS, Kind.OURS),
            Arguments.of(Kind.OURS, Kind.GO_3_5),
            Arguments.of(Kind.GO_3_5, Kind.GO_3_5)));
  }

  /// @param before runs the members until the page migrates them
  @ParameterizedTest
  @MethodSource("programs")
  void everyCommandOfThePageWorks(Kind before, Kind after) throws Exception {
    kind = before;
    List<String> block = new ArrayList<>();
    int commands = 0;
    for (String line : Files.readAllLines(Checkout.root().resolve("docs/clusters.md"))) {
      if (line.startsWith(MIGRATION)) {
        kind = after;
      }
      if (line.startsWith("    ")) {
        block.add(line.strip());
      } else if (!block.isEmpty()) {
        commands += run(block);
        block.clear();
      }
    }
    assertThat(commands).isGreaterThan(30);
    assertThat(shell("etcdctl get greeting", "", "").out()).isEqualTo("greeting\nhello\n");
  }

  private int run(List<String> block) throws Exception {
    int count = 0;
    if (!block.getFirst().startsWith("# on ")) {
      for (String command : commands(block)) {
        run(command, "", "");
        count++;
      }
      return count;
    }
    Matcher place = PLACE.matcher(block.getFirst());
    while (place.find()) {
      for (String command : commands(block.subList(1, block.size()))) {
        run(command, place.group(), "127.0.0." + place.group(1));
        count++;
      }
    }
    return count;
  }

  private static List<String> commands(List<String> lines) {
    return List.of(String.join("\n", lines).replace("\\\n", " ").split("\n", -1));
  }

  private void run(String written, String name, String host) throws Exception {
    String command =
        written
            .replace("10.0.0.", "127.0.0.")
            .replace(":2379", ":" + clientPort)
            .replace(":2380", ":" + peerPort);
    if (command.startsWith("export ")) {
      String[] pair = command.substring("export ".length()).split("=", 2);
      exported.put(pair[0], pair[1]);
    } else if (command.startsWith("etcd ")) {
      startMember(command, name, host);
    } else if (command.contains("etcdctl ")) {
      insist(command, name, host);
    } else {
      shell(command, name, host).requireSuccess();
    }
  }

  private void startMember(String command, String name, String host) throws Exception {
    Process before = members.get(name);
    if (before != null) {
      before.destroy();
      assertThat(before.waitFor(END_LIMIT.toSeconds(), TimeUnit.SECONDS)).as(log(name)).isTrue();
    }
    ProcessBuilder builder =
        new ProcessBuilder("sh", "-c", "exec " + command)
            .directory(temporary.toFile())
            .redirectInput(Path.of("/dev/null").toFile())
            .redirectErrorStream(true)
            .redirectOutput(
                ProcessBuilder.Redirect.appendTo(temporary.resolve(name + ".log").toFile()));
    builder.environment().keySet().removeIf(variable -> variable.startsWith("ETCD"));
    builder.environment().putAll(environment(name, host));
    // A member takes what the environment says to etcd, not to etcdctl.
    builder.environment().keySet().removeIf(variable -> variable.startsWith("ETCDCTL"));
    members.put(name, builder.start());
  }

  private void insist(String command, String name, String host) {
    String[] whole = new String[1];
    ProgramRun[] last = new ProgramRun[1];
    Eventually.within(
        Member.PATIENCE,
        () -> last[0] + "\n" + String.join("\n", members.keySet().stream().map(this::log).toList()),
        () -> {
          whole[0] = whole[0] == null ? withId(command) : whole[0];
          last[0] = shell(whole[0], name, host);
          return last[0].exitCode() == 0 || Cluster.wasDone(command, last[0]);
        });
  }

  private String withId(String command) {
    Matcher id = ID.matcher(command);
    if (!id.find()) {
      return command;
    }
    String found =
        shell("etcdctl member list", "", "")
            .out()
            .lines()
            .filter(line -> line.contains(", " + id.group(1) + ", "))
            .map(line -> line.substring(0, line.indexOf(',')))
            .findFirst()
            .orElseThrow();
    return command.replace(id.group(), found);
  }

  private ProgramRun shell(String command, String name, String host) {
    return ProgramRun.of(
        List.of("sh", "-c", "cd '" + temporary + "' && " + command),
        environment(name, host),
        COMMAND_LIMIT);
  }

  private Map<String, String> environment(String name, String host) {
    Map<String, String> environment = new HashMap<>(exported);
    Path programs = Objects.requireNonNull(kind.programs().etcd().getParent());
    environment.put("PATH", programs + ":" + System.getenv("PATH"));
    // By itself etcdctl gives up after 5 s, which a busy machine may need to start it.
    environment.put("ETCDCTL_COMMAND_TIMEOUT", "60s");
    environment.put("ETCDCTL_DIAL_TIMEOUT", "60s");
    environment.put("NAME", name);
    environment.put("HOST", host);
    return environment;
  }

  private String log(String name) {
    try {
      String text = Files.readString(temporary.resolve(name + ".log"));
      return "--- " + name + "\n" + text.substring(Math.max(0, text.length() - 2000));
    } catch (IOException e) {
      return e.toString();
    }
  }

  @AfterEach
  void endMembers() throws InterruptedException {
    members.values().forEach(Process::destroyForcibly);
    for (Process member : members.values()) {
      member.waitFor();
    }
  }
}
