package io.fireweed.backup.workdir;

import io.fireweed.archive.compare.Lookup;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.backup.job.BackupJob;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The local copy of the last head that this machine wrote to a repository or to its spool.
///
/// @param folder the [Workspace] that holds the copy
/// @param spooled the last object of the head's history that waits in a spool
/// @param keyId the id of the link key for the head's digests, if the repository is encrypted
public record KeptHead(
    Path folder, Head head, Optional<ObjectName> spooled, Optional<String> keyId) {
  private static final int MAX_HEAD_BYTES = 1 << 20;

  /// Orders heads by when they last saved the cluster. The time of writing would mislead, because a
  /// failed run also writes its head.
  public static final Comparator<KeptHead> ORDER =
      Comparator.comparing((KeptHead kept) -> kept.head().reached())
          .thenComparingLong(KeptHead::revision);

  /// {@return the heads in a work directory, for all clusters and repositories}
  ///
  /// @param unreadable gets the cause for each head or spool that exists but cannot be read
  public static List<KeptHead> all(Path workDir, Consumer<String> unreadable) {
    return allIn(workDir, _ -> true, unreadable);
  }

  /// {@return the heads in a work directory that one machine wrote for one cluster, to any
  /// repository}
  public static List<KeptHead> allOf(
      Path workDir, String cluster, String machine, Consumer<String> unreadable) {
    return allIn(workDir, job -> BackupJob.isWorkspaceOf(job, cluster, machine), unreadable);
  }

  private static List<KeptHead> allIn(
      Path workDir, Predicate<Path> isWanted, Consumer<String> unreadable) {
    return read(() -> Optional.of(Spool.list(workDir)), unreadable).orElse(List.of()).stream()
        .filter(job -> isWanted.test(job) && Files.isDirectory(job))
        // Read errors are reported only for the folders of backup jobs. Other folders, such as
        // lost+found, are often unreadable for this user.
        .flatMap(job -> of(job, BackupJob.isWorkspace(job) ? unreadable : _ -> {}).stream())
        .toList();
  }

  private static List<KeptHead> of(Path job, Consumer<String> unreadable) {
    List<Path> spooled = read(() -> Optional.of(Spool.files(job)), unreadable).orElse(List.of());
    return Stream.concat(Stream.of(job.resolve(Head.NAME)), spooled.stream())
        .filter(file -> file.endsWith(Head.NAME))
        .flatMap(file -> read(() -> Optional.of(decode(job, file, spooled)), unreadable).stream())
        .toList();
  }

  /// Reads a head from a local file. In a spool the file has the repository's format, while
  /// elsewhere in the work directory it starts with a checksum.
  private static KeptHead decode(Path job, Path file, List<Path> spooled) throws IOException {
    Bytes bytes = spooled.contains(file) ? head(file) : Workspace.read(file);
    Label label = Label.decode(bytes, Head.NAME, Keys.NONE, file.toString());
    Head head = Head.of(label);
    return new KeptHead(job, head, findLast(head, spooled), label.findKeyId());
  }

  private static <T> Optional<T> read(Lookup.Reader<T> reader, Consumer<String> unreadable) {
    try {
      return Lookup.read(reader).orReport(unreadable);
    } catch (IOException interrupted) {
      throw new UncheckedIOException(interrupted);
    }
  }

  private static Optional<ObjectName> findLast(Head head, List<Path> spooled) {
    return spooled.stream()
        .filter(file -> file.resolveSibling("").endsWith(head.history()))
        .flatMap(file -> ObjectName.parse(String.valueOf(file.getFileName())).stream())
        .max(
            Comparator.comparingLong(ObjectName::to)
                .thenComparing(name -> name.kind() == ObjectKind.TICK));
  }

  /// {@return the newest revision that this machine has saved, including ticks that wait in the
  /// spool}
  public long revision() {
    return Math.max(head.revision(), spooled.map(ObjectName::to).orElse(0L));
  }

  private static Bytes head(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return Bytes.of(in.readNBytes(MAX_HEAD_BYTES));
    }
  }

  /// {@return whether the given machine wrote this head for the given cluster}
  public boolean isOf(String cluster, String machine) {
    return BackupJob.isWorkspaceOf(folder, cluster, machine);
  }

  /// {@return the name of the head's folder in the work directory, which starts with the cluster's
  /// name and the machine's id}
  public String job() {
    return String.valueOf(folder.getFileName());
  }
}
