package io.fireweed.it.launcher;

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
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `./dev run`: a cluster to play with, which survives a kill, goes on with its data, and ends with
/// the script.
@Tag("packages")
@Tag("release")
class RunClusterIT {
  private static final Duration PATIENCE = Duration.ofMinutes(5);
  private static final Pattern KILL = Pattern.compile("kill -9 (\\d+) ");
  private static final int INTERRUPTED = 130;

  @TempDir Path temporary;

  private final int port = firstPort();
  private int runs;

  @Test
  void threeMembersPlayUntilInterrupted() throws Exception {
    Path output = temporary.resolve("output-1");
    Process script = run("3");
    try {
      await(output, "Ctrl-C ends them");
      String said = Files.readString(output);
      assertThat(etcdctl("put", "greeting", "hello").out()).isEqualTo("OK\n");
      Matcher kill = KILL.matcher(said);
      assertThat(kill.find()).as(said).isTrue();
      ProgramRun.of(List.of("kill", "-9", kill.group(1)), Map.of(), PATIENCE).requireSuccess();
      assertThat(etcdctl("get", "greeting").out()).isEqualTo("greeting\nhello\n");
      await(output, "m1 was killed; started again as ");
      var _ = etcdctl("endpoint", "health");
    } finally {
      interrupt(script);
    }
    assertThat(Files.readString(output)).contains("begin anew: rm -r");

    Process again = run();
    try {
      await(temporary.resolve("output-2"), "A cluster of 3 runs");
      assertThat(etcdctl("get", "greeting").out()).isEqualTo("greeting\nhello\n");
    } finally {
      interrupt(again);
    }

    Process other = run("2");
    assertThat(other.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
    assertThat(other.exitValue()).isEqualTo(4);
    assertThat(Files.readString(temporary.resolve("output-3")))
        .contains("holds a cluster of 3 members");
  }

  /// The script takes three ports in a row for clients, and those 100 higher for peers.
  private static int firstPort() {
    Set<Integer> ours = new HashSet<>();
    while (true) {
      int last = FreePorts.one();
      ours.add(last);
      int first = last - 102;
      if (ours.containsAll(List.of(first, first + 1, first + 2, first + 100, first + 101))) {
        return first;
      }
    }
  }

  private Process run(String... members) throws IOException {
    runs++;
    List<String> command =
        Stream.concat(
                Stream.of("env", "--default-signal=INT,TERM", "./dev", "run"),
                Stream.concat(
                    Stream.of(members),
                    Stream.of("--port", Integer.toString(port), "--dir", data().toString())))
            .toList();
    return new ProcessBuilder(command)
        .directory(Checkout.root().toFile())
        .redirectInput(Path.of("/dev/null").toFile())
        .redirectErrorStream(true)
        .redirectOutput(temporary.resolve("output-" + runs).toFile())
        .start();
  }

  private Path data() {
    return temporary.resolve("a cluster");
  }

  /// Asks until it succeeds: a call may meet an election.
  private ProgramRun etcdctl(String... words) {
    String endpoints = "127.0.0.1:%d,127.0.0.1:%d,127.0.0.1:%d".formatted(port, port + 1, port + 2);
    String etcdctl = Checkout.root().resolve("bin/etcdctl").toString();
    List<String> command =
        Stream.concat(
                Stream.of(etcdctl, "--endpoints=" + endpoints, "--command-timeout=60s"),
                Stream.of(words))
            .toList();
    List<ProgramRun> tries = new ArrayList<>();
    Eventually.within(
        PATIENCE,
        () -> "success among " + tries,
        () -> {
          tries.add(ProgramRun.of(command, Map.of(), PATIENCE));
          return tries.getLast().exitCode() == 0;
        });
    return tries.getLast();
  }

  private static void await(Path output, String text) {
    Eventually.within(
        PATIENCE,
        () -> text + " in\n" + read(output),
        () -> Files.readString(output).contains(text));
  }

  private static String read(Path output) {
    try {
      return Files.readString(output);
    } catch (IOException e) {
      return e.toString();
    }
  }

  /// As a terminal does on Ctrl-C. Nothing may be left.
  private void interrupt(Process script) throws InterruptedException {
    ProgramRun.of(List.of("kill", "-INT", Long.toString(script.pid())), Map.of(), PATIENCE);
    assertThat(script.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
    assertThat(script.exitValue()).isEqualTo(INTERRUPTED);
    try (Stream<ProcessHandle> all = ProcessHandle.allProcesses()) {
      assertThat(all.filter(this::isMember)).isEmpty();
    }
  }

  private boolean isMember(ProcessHandle process) {
    return process
        .info()
        .arguments()
        .map(words -> Stream.of(words).anyMatch(word -> word.startsWith(data().toString())))
        .orElse(false);
  }
}
