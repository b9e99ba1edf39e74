package io.fireweed.it.node.pods;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fireweed.cli.command.CommandLine;
import io.fireweed.cli.command.Dialect;
import io.fireweed.cli.command.Terminal;
import io.fireweed.cli.fireweed.Fireweed;
import io.fireweed.fixtures.EarlierRelease;
import io.fireweed.fixtures.FreePorts;
import io.fireweed.fixtures.JavaTraces;
import io.fireweed.fixtures.LoggedProcess;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Code;
import io.fireweed.host.Waiting;
import io.fireweed.it.Checkout;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// One pod: the real script with etcd as processes, and `fireweed node run` on a thread.
final class LoopbackPod {
  private static final String SCRIPT = "packaging/pod/run-etcd";

  /// The names of the agent's threads that write backups.
  private static final List<String> WRITERS = List.of("steps", "ticks", "copies");

  final String name;
  final String clientUrl = "http://127.0.0.1:" + FreePorts.one();
  final String peerUrl = "http://127.0.0.1:" + FreePorts.one();
  final Path data;
  final List<String> moreFlags = new ArrayList<>();
  private final LoopbackRelease release;
  private final Path volume;
  private final ByteArrayOutputStream log = new ByteArrayOutputStream();
  private final ThreadGroup threads = new ThreadGroup("pod");
  private Optional<LoggedProcess> script = Optional.empty();
  private Optional<Thread> fireweed = Optional.empty();
  private Optional<LoggedProcess> earlierFireweed = Optional.empty();

  LoopbackPod(LoopbackRelease release, int ordinal) {
    this.release = release;
    this.name = "etcd-" + ordinal;
    this.volume = release.folder.resolve(name);
    this.data = volume.resolve("data");
  }

  void start() {
    startScript();
    if (fireweed.isPresent() || earlierFireweed.isPresent()) {
      return;
    }
    earlierFireweed = release.image.map(this::startFireweedOf);
    if (earlierFireweed.isEmpty()) {
      Thread.Builder inPod = Thread.ofPlatform().group(threads).daemon();
      fireweed = Optional.of(inPod.start(() -> call(List.of("node", "run"), log)));
    }
  }

  private LoggedProcess startFireweedOf(EarlierRelease earlier) {
    Map<String, String> variables = new HashMap<>(environment());
    variables.putAll(EarlierRelease.AS_BUILT);
    return LoggedProcess.start(
        List.of(
            earlier.launcher().toString(), "node", "run", "-c", release.configuration.toString()),
        release.folder.resolve(name + "-earlier.log"),
        release.folder,
        variables);
  }

  private String scriptFile() {
    return release
        .image
        .map(EarlierRelease::sources)
        .orElse(Checkout.root())
        .resolve(SCRIPT)
        .toString();
  }

  void startScript() {
    if (script.isEmpty()) {
      script =
          Optional.of(
              LoggedProcess.start(
                  Stream.concat(
                          Stream.of(
                              "busybox",
                              "sh",
                              scriptFile(),
                              "run",
                              release.etcd.etcd().toString(),
                              "--name=" + name,
                              "--bcrypt-cost=4",
                              "--listen-client-urls=" + clientUrl,
                              "--advertise-client-urls=" + clientUrl,
                              "--listen-peer-urls=" + peerUrl,
                              "--initial-advertise-peer-urls=" + peerUrl),
                          moreFlags.stream())
                      .toList(),
                  release.folder.resolve(name + ".log"),
                  release.folder,
                  scriptEnvironment()));
    }
  }

  private Map<String, String> scriptEnvironment() {
    return Map.of("ETCD_DATA_DIR", data.toString(), "BUSYBOX", "busybox");
  }

  void terminate() {
    script.ifPresent(LoggedProcess::terminate);
    fireweed.ifPresent(Thread::interrupt);
    earlierFireweed.ifPresent(LoggedProcess::terminate);
  }

  void awaitEnd() {
    script.ifPresent(LoggedProcess::stop);
    fireweed.ifPresent(Waiting::wasInterruptedUntilEndOf);
    endWriters();
    earlierFireweed.ifPresent(LoggedProcess::stop);
    script = Optional.empty();
    fireweed = Optional.empty();
    earlierFireweed = Optional.empty();
  }

  /// In a real pod they end with the process. Here they would go on, and could back up whichever
  /// cluster runs next at the same addresses.
  private void endWriters() {
    List<Thread> writers =
        Thread.getAllStackTraces().keySet().stream()
            .filter(thread -> threads.equals(thread.getThreadGroup()))
            .filter(thread -> WRITERS.contains(thread.getName()))
            .toList();
    writers.forEach(Thread::interrupt);
    writers.forEach(Waiting::wasInterruptedUntilEndOf);
  }

  void deleteVolume() throws IOException {
    new LocalDisk().deleteTree(volume);
  }

  void awaitScriptLog(String words) {
    script.orElseThrow().awaitLog(words);
  }

  boolean isReady() {
    return ProgramRun.of(
                List.of("busybox", "sh", scriptFile(), "ready", clientUrl + "/readyz"),
                scriptEnvironment(),
                LoopbackRelease.PATIENCE)
            .exitCode()
        == 0;
  }

  /// Runs `fireweed` as `kubectl exec` would. Both of its streams are returned as one.
  ProgramRun exec(String line) {
    List<String> words = List.of(line.split(" "));
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    int exitCode = call(words, printed);
    JavaTraces.requireNone(line, printed.toString(UTF_8));
    return new ProgramRun(words, exitCode, printed.toString(UTF_8), "");
  }

  /// Waits for the alarm `member`. {@return the commands in its hint, without `kubectl exec`}
  List<String> awaitAlarm(Code code, String words) throws InterruptedException {
    List<String> alarms = new ArrayList<>();
    release.await(
        name + " raises " + code.tag(words),
        () -> {
          String status = exec("status").out();
          int start = status.indexOf("member: " + code.tag());
          return start >= 0
              && status.indexOf(words, start) >= 0
              && alarms.add(status.substring(start));
        });
    return Pattern.compile(
            "kubectl exec -n shop " + name + " -c fireweed -- (?:fireweed|etcdctl|rm) (.*)")
        .matcher(alarms.getFirst())
        .results()
        .map(found -> found.group(1))
        .toList();
  }

  String log() {
    return log.toString(UTF_8);
  }

  private int call(List<String> words, ByteArrayOutputStream printed) {
    PrintStream stream =
        new PrintStream(printed, true, UTF_8) {
          @Override
          public void println(String line) {
            super.println(line);
            if (words.getFirst().equals("node")) {
              IO.println(
                  "%tT %s %s: %s".formatted(System.currentTimeMillis(), name, words.get(1), line));
            }
          }
        };
    return new CommandLine(
            Fireweed.program(),
            Dialect.FIREWEED,
            new Terminal(stream, stream, false, environment()))
        .run(
            Stream.concat(words.stream(), Stream.of("-c", release.configuration.toString()))
                .toArray(String[]::new));
  }

  private Map<String, String> environment() {
    return Map.of(
        "POD_NAME",
        name,
        "POD_NAMESPACE",
        "shop",
        "TMPDIR",
        release.folder.toString(),
        "FIREWEED_IDENTITY",
        release.identity.toString());
  }
}
