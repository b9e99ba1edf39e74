package io.fireweed.cli.fireweed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.cli.command.Dialect;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Failures;
import io.fireweed.cli.command.Terminal;
import io.fireweed.client.ClientOptions;
import io.fireweed.client.Endpoint;
import io.fireweed.client.EtcdClient;
import io.fireweed.client.UserLogin;
import io.fireweed.fixtures.FreePorts;
import io.fireweed.fixtures.OwnJvm;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.host.CallLog;
import io.fireweed.host.NamedOutput;
import java.io.ByteArrayOutputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.ref.Reference;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// What an operator gets to find out more about a failure.
@Tag("restore")
@Execution(ExecutionMode.CONCURRENT)
class VerboseTest {
  @TempDir Path folder;

  @Test
  void eachCallToTheStorageIsPrintedWithItsTimeAndResult() throws IOException {
    Path repository = folder.resolve("repo");

    FireweedRun run = FireweedRun.of("init", repository, "--encrypt", "--verbose").requireExit(0);

    assertThat(run.err())
        .containsPattern(
            "verbose: storage (put|create) file:" + repository + "/\\S+ \\(\\d+ ms\\): ok")
        .doesNotContain("AGE-SECRET-KEY", "FIREWEED-LINK-KEY");
    assertThat(FireweedRun.of("points", repository).err()).doesNotContain("verbose: ");
  }

  @Test
  void aFailedCallToEtcdIsPrintedWithItsCauseAndWithoutThePassword() throws IOException {
    String endpoint = "http://127.0.0.1:" + FreePorts.one();
    List<String> lines = new CopyOnWriteArrayList<>();
    ClientOptions options = ClientOptions.of(endpoint).withLogin(new UserLogin("root", "hunter2"));

    try (CallLog.Listening _ = CallLog.listen(lines::add);
        EtcdClient client = EtcdClient.open(options)) {
      assertThatThrownBy(() -> client.status(Endpoint.parse(endpoint))).satisfies(CallLog::explain);
    }

    assertThat(String.join("\n", lines))
        .containsPattern("verbose: etcd Authenticate at " + endpoint + " \\(\\d+ ms\\): .*refused")
        .contains("verbose: caused by: ", "verbose: raised in: ")
        .doesNotContain("hunter2");
  }

  @Test
  void aLimitOfOpenFilesIsNoDefect() {
    ByteArrayOutputStream said = new ByteArrayOutputStream();
    PrintStream err = new PrintStream(said, true, StandardCharsets.UTF_8);
    Throwable failure =
        new IllegalStateException(
            "failed to create a child event loop", new IOException("Too many open files"));

    assertThat(Failures.tell(failure, Dialect.FIREWEED, new Terminal(err, err, false, Map.of())))
        .isEqualTo(ExitCode.FAILED);

    assertThat(said.toString(StandardCharsets.UTF_8))
        .containsPattern("Too many open files; this process is limited to \\d+ files")
        .contains("ulimit -n")
        .doesNotContain("defect");
  }

  @Tag("release")
  @Test
  void aClassThatCannotBeLoadedNearTheLimitOfOpenFilesIsNoDefect() {
    List<String> command = new ArrayList<>(List.of("sh", "-c", "ulimit -n 600; exec \"$@\"", "sh"));
    command.addAll(OwnJvm.command());
    command.addAll(List.of("-cp", OwnJvm.classPath(), NearTheLimit.class.getName()));

    assertThat(ProgramRun.of(command, Map.of(), Duration.ofMinutes(3)).requireSuccess().err())
        .containsSubsequence("defect", "too many open files; this process is limited to 600 files")
        .containsOnlyOnce("defect");
  }

  /// Tells of a missing class twice: with many files to spare, and with few.
  static final class NearTheLimit {
    private NearTheLimit() {}

    public static void main(String[] args) throws IOException {
      Error missing = new NoClassDefFoundError("some/Library");
      ExitCode _ = Failures.tell(missing, Dialect.FIREWEED, Terminal.system());
      List<InputStream> open = new ArrayList<>();
      try {
        while (open.size() < 600) {
          open.add(new FileInputStream("/dev/null"));
        }
      } catch (IOException exhausted) {
        for (InputStream spare : open.subList(0, 4)) {
          spare.close();
        }
      }
      ExitCode _ = Failures.tell(missing, Dialect.FIREWEED, Terminal.system());
      Reference.reachabilityFence(open);
    }
  }

  @Test
  void aFailedWriteNamesItsFile() throws IOException {
    Path full = Path.of("/dev/full");
    try (OutputStream out = NamedOutput.open(full, StandardOpenOption.WRITE)) {
      assertThatThrownBy(() -> out.write(1)).hasMessageStartingWith(full + ": ");
    }
  }
}
