package io.fireweed.it.kubeadm;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.ProgramRun;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Namespaces that last while a process holds them, which ends with this one at the latest. All
/// processes in a namespace of process ids end with it.
public final class Namespaces implements AutoCloseable {
  public static final Duration PATIENCE = Duration.ofMinutes(10);

  private final Process holder;
  private final long pid;

  /// @param setUp a script that runs in them first
  public Namespaces(String setUp) throws IOException {
    holder =
        new ProcessBuilder(
                "unshare",
                "--net",
                "--mount",
                "--uts",
                "--pid",
                "--mount-proc",
                "--kill-child",
                "sh",
                "-ec",
                setUp + "\necho; exec cat")
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    assertThat(holder.getInputStream().read()).as("new namespaces").isPositive();
    pid = holder.children().findFirst().orElseThrow().pid();
  }

  long pid() {
    return pid;
  }

  /// {@return the words that run a script in them}
  public List<String> entering(String script) {
    return List.of(
        "nsenter",
        "--net",
        "--mount",
        "--uts",
        "--pid",
        "--target",
        Long.toString(pid),
        "sh",
        "-ec",
        script);
  }

  /// Runs a script in their network alone.
  void inNetwork(String script) {
    ProgramRun.of(inNetwork(List.of("sh", "-ec", script)), Map.of(), PATIENCE).requireSuccess();
  }

  @Override
  public void close() {
    Optional<ProcessHandle> first = ProcessHandle.of(pid);
    first.ifPresent(ProcessHandle::destroyForcibly);
    holder.onExit().join();
  }

  /// {@return the words that run a command in their network alone}
  private List<String> inNetwork(List<String> command) {
    return Stream.concat(
            Stream.of("nsenter", "--net", "--target", Long.toString(pid)), command.stream())
        .toList();
  }
}
