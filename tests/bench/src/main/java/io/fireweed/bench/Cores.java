package io.fireweed.bench;

import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.ProgramRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Lets two cores stand in for two machines. A process inherits the core of the one that starts it,
/// so the benchmark moves to a core before it starts what belongs there. Closing frees it again.
final class Cores implements AutoCloseable {
  static final int OF_MEMBERS = 0;
  static final int OF_AGENT = 1;

  private static final Duration PATIENCE = Duration.ofSeconds(20);
  private static final String OWN_ID = Long.toString(ProcessHandle.current().pid());
  private static final int MILLIS_PER_TICK = 10;

  private final String allowed = fields("/proc/self/status", "Cpus_allowed_list:").get(1);

  Cores() throws IOException {}

  void moveTo(int core) {
    allow(Integer.toString(core));
  }

  /// {@return how long a core has worked so far, for any process or for the kernel}
  static Duration busyTime(int core) throws IOException {
    List<String> ticks = fields("/proc/stat", "cpu" + core + " ");
    // These are the columns user, nice, system, irq and softirq.
    return Duration.ofMillis(
        MILLIS_PER_TICK
            * Stream.of(1, 2, 3, 6, 7).map(ticks::get).mapToLong(Long::parseLong).sum());
  }

  /// Gives the highest ordinary priority to the threads of this process whose names begin so, which
  /// only root may do. A real-time thread would stall for a second whenever the JVM lets it spin
  /// for another thread of its core.
  static void hurryThreads(String namePrefix) throws IOException {
    int count = 0;
    for (String thread : threadsOf(OWN_ID)) {
      try {
        if (Files.readString(Path.of("/proc/self/task", thread, "comm")).startsWith(namePrefix)) {
          run(List.of("renice", "-n", "-20", "-p", thread)).requireSuccess();
          count++;
        }
      } catch (NoSuchFileException ended) {
        // A thread that has ended needs no priority.
      }
    }
    if (count == 0) {
      throw new IOException("no thread has a name that begins with " + namePrefix);
    }
  }

  /// Leaves a process only the time that others on its core do not need.
  static void lowerPriority(long pid) throws IOException {
    List<String> command = new ArrayList<>(List.of("renice", "-n", "10", "-p"));
    command.addAll(threadsOf(Long.toString(pid)));
    run(command).requireSuccess();
  }

  @Override
  public void close() {
    allow(allowed);
  }

  /// `taskset` fails if a thread ends while it works, so it may need another try.
  private static void allow(String cores) {
    List<String> command = List.of("taskset", "--all-tasks", "--cpu-list", "--pid", cores, OWN_ID);
    Eventually.within(PATIENCE, command::toString, () -> run(command).exitCode() == 0);
  }

  private static ProgramRun run(List<String> command) {
    return ProgramRun.of(command, Map.of(), PATIENCE);
  }

  private static List<String> threadsOf(String pid) throws IOException {
    try (Stream<Path> threads = Files.list(Path.of("/proc", pid, "task"))) {
      return threads.map(thread -> String.valueOf(thread.getFileName())).toList();
    }
  }

  private static List<String> fields(String file, String linePrefix) throws IOException {
    return Files.readAllLines(Path.of(file)).stream()
        .filter(line -> line.startsWith(linePrefix))
        .map(line -> List.of(line.split("\\s+")))
        .findFirst()
        .orElseThrow();
  }
}
