package io.fireweed.it.serve;

import io.fireweed.fixtures.EtcdPrograms;
import io.fireweed.fixtures.LoggedProcess;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.it.served.Subject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;

/// One run of `fireweed serve`.
///
/// @param endpoint as it printed it
public record Serving(LoggedProcess process, String endpoint) implements AutoCloseable {
  private static final Pattern ENDPOINT =
      Pattern.compile("(?:etcdctl --endpoints |\"endpoint\":\")([^ \"]+)[ \"].*\n");

  /// Starts it, and waits until it says that it answers.
  ///
  /// @param folder its working directory; `tmp` in it is its `TMPDIR`
  public static Serving start(Path folder, String... words) throws IOException {
    Path programs = Objects.requireNonNull(Subject.OURS.programs().etcd().getParent());
    List<String> command = new ArrayList<>(List.of(programs + "/fireweed", "serve"));
    command.addAll(List.of(words));
    LoggedProcess process =
        LoggedProcess.start(
            command,
            Files.createTempFile(folder, "serve", ".log"),
            folder,
            Map.of(
                "TMPDIR",
                Files.createDirectories(folder.resolve("tmp")).toString(),
                "JAVA_TOOL_OPTIONS",
                "-Dfireweed.programs=" + programs));
    try {
      process.await(
          Duration.ofMinutes(5), "it serves", () -> ENDPOINT.matcher(process.log()).find());
      return new Serving(
          process, ENDPOINT.matcher(process.log()).results().findFirst().orElseThrow().group(1));
    } catch (RuntimeException | AssertionError failed) {
      process.close();
      throw failed;
    }
  }

  /// {@return the run of Go's `etcdctl` of a release}
  ProgramRun etcdctl(String release, String words) {
    return etcdctlReading(release, "", words);
  }

  ProgramRun etcdctlReading(String release, String input, String words) {
    return EtcdPrograms.assume(release).etcdctlReading(input, arguments(words));
  }

  List<String> arguments(String words) {
    String all = "--endpoints=" + endpoint + " --dial-timeout=50s --command-timeout=50s " + words;
    return List.of(all.split(" ", -1));
  }

  /// {@return the process of its member}
  ProcessHandle member() {
    return ProcessHandle.of(process.pid()).orElseThrow().children().findFirst().orElseThrow();
  }

  @Override
  public void close() {
    try (process) {
      process.terminate();
      int _ = process.awaitEnd();
    }
  }
}
