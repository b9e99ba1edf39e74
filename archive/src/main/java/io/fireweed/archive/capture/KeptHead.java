package io.fireweed.archive.capture;

import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Label;
import io.fireweed.format.fault.Fault;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The last head that a machine wrote to some repository or its spool, as its work directory has
/// it.
///
/// @param job the name of its folder there: the cluster's name and the machine's id come first
public record KeptHead(String job, Head head) {
  /// {@return those of all clusters and repositories, as far as they can be read}
  public static List<KeptHead> all(Path workDir) {
    try (Stream<Path> jobs = Files.list(workDir)) {
      return jobs.flatMap(
              job ->
                  Stream.concat(Stream.of(job.resolve(Head.NAME)), spooled(job).stream())
                      .flatMap(file -> find(job, file).stream()))
          .toList();
    } catch (IOException | UncheckedIOException hidden) {
      return List.of();
    }
  }

  /// Whoever must not miss one asks [Spool#requireReadable].
  private static List<Path> spooled(Path job) {
    try {
      return Spool.heads(job);
    } catch (IOException unread) {
      return List.of();
    }
  }

  private static Optional<KeptHead> find(Path job, Path file) {
    try {
      return Workspace.find(file)
          .map(bytes -> Head.of(Label.decode(bytes, Head.NAME, Keys.NONE, Head.NAME)))
          .map(head -> new KeptHead(String.valueOf(job.getFileName()), head));
    } catch (Fault | IOException unread) {
      return Optional.empty();
    }
  }

  /// {@return whether that machine wrote it for that cluster}
  public boolean isOf(String cluster, String machine) {
    return job.startsWith(BackupJob.workspacePrefix(cluster, machine));
  }
}
