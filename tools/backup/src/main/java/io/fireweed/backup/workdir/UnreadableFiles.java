package io.fireweed.backup.workdir;

import io.fireweed.archive.object.HistoryRecord;
import io.fireweed.format.disk.Disk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Moves aside the files in a [Workspace] that this process may not read. A backup that runs as
/// root leaves such files if it is killed, and in earlier releases always did. Backups continue as
/// if the files were lost.
final class UnreadableFiles {
  private static final String PREFIX = "unreadable-";

  /// The files that are never moved aside, even if unreadable. Another process may hold the locks,
  /// and a spool may have the only copy of some writes.
  private static final Pattern STAYING = Pattern.compile("lock|agent|spool.*|" + PREFIX + ".*");

  private UnreadableFiles() {}

  /// Renames the unreadable files in a workspace, whose lock the caller must hold. Returns a note
  /// for the operator if any file was renamed.
  static Optional<String> moveAside(Disk disk, Path workspace) throws IOException {
    List<String> moved = new ArrayList<>();
    for (Path entry : disk.list(workspace)) {
      String name = String.valueOf(entry.getFileName());
      if (!STAYING.matcher(name).matches() && hasUnreadable(entry)) {
        disk.rename(entry, workspace.resolve(PREFIX + HistoryRecord.newId() + "-" + name));
        moved.add(name);
      }
    }
    return moved.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "another user left files in %s that this one cannot read (%s); backups go on without them. They were renamed to %s*, and root may delete them"
                .formatted(workspace, String.join(", ", moved), PREFIX));
  }

  private static boolean hasUnreadable(Path entry) {
    try (Stream<Path> tree = Files.walk(entry)) {
      return tree.anyMatch(path -> !Files.isReadable(path) && Files.exists(path));
    } catch (IOException | UncheckedIOException failure) {
      return failure instanceof AccessDeniedException
          || failure.getCause() instanceof AccessDeniedException;
    }
  }
}
