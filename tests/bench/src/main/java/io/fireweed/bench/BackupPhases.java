package io.fireweed.bench;

import io.fireweed.backup.job.BackupJob;
import io.fireweed.format.checksum.Sha256Trailer;
import java.io.File;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;

/// Tells the phases of a first backup by the files that appear, since it prints only at its end.
final class BackupPhases {
  private final long beganNanos = System.nanoTime();
  private final Map<String, Long> beganMillis = new LinkedHashMap<>();
  private final File workDir;
  private final File machine;

  /// @param machine the machine's folder in the repository
  BackupPhases(Path workDir, Path machine) {
    this.workDir = workDir.toFile();
    this.machine = machine.toFile();
  }

  synchronized void observe() {
    File[] workspaces = workDir.listFiles(file -> BackupJob.isWorkspace(file.toPath()));
    if (workspaces == null || workspaces.length == 0) {
      return;
    }
    File scratch = new File(workspaces[0], "scratch");
    File snapshot = new File(scratch, "snapshot.db");
    note("receiving the snapshot", snapshot.exists());
    note("checking it", Sha256Trailer.present(snapshot.length()));
    note("packing it", holds(scratch, "object.*"));
    note("storing it and reading it back", holds(machine, "\\p{XDigit}+"));
    note("the head is stored", holds(machine, "head"));
  }

  /// {@return a line for each phase, with the time at which it began}
  synchronized String describe() {
    return beganMillis.entrySet().stream()
        .map(phase -> phase.getValue() + " ms " + phase.getKey() + "\n")
        .collect(Collectors.joining());
  }

  private void note(String phase, boolean hasBegun) {
    if (hasBegun) {
      beganMillis.putIfAbsent(phase, (System.nanoTime() - beganNanos) / 1_000_000);
    }
  }

  private static boolean holds(File folder, String pattern) {
    String[] found = folder.list((_, name) -> name.matches(pattern));
    return found != null && found.length > 0;
  }
}
