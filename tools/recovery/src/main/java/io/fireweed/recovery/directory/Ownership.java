package io.fireweed.recovery.directory;

import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.FileOwner;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.host.RunsIn;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.util.List;

/// Gives new files the owner, group and mode of the files that they replace.
final class Ownership {
  private Ownership() {}

  /// Copies the ownership from the tree `old` to the tree `fresh`. The model for each new entry is
  /// the old entry with the same name or, for a name with a dot, the same extension. An entry
  /// without a model keeps its mode, and gets the owner of the nearest old directory.
  ///
  /// @param old a path that need not exist
  static void copy(Disk disk, Path old, Path fresh) throws IOException {
    if (Files.isDirectory(fresh, LinkOption.NOFOLLOW_LINKS)) {
      List<Path> models = Files.isDirectory(old) ? disk.list(old) : List.of();
      for (Path entry : disk.list(fresh)) {
        copy(
            disk,
            models.stream()
                .filter(model -> ending(model).equals(ending(entry)))
                .findFirst()
                .orElse(old.resolve(ending(entry))),
            entry);
      }
    }
    // A directory changes its owner after its content, so that the new owner cannot swap entries
    // while root is still working on them.
    Path model = old;
    while (model.getParent() != null && !Files.exists(model)) {
      model = model.getParent();
    }
    try (FileChannel opened =
        FileChannel.open(fresh, StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS)) {
      changeOwner(fresh, model, model.equals(old));
      opened.force(true);
    }
  }

  /// A member cannot start on files of another owner, so a failure must not be ignored.
  private static void changeOwner(Path fresh, Path model, boolean replacesModel)
      throws IOException {
    try {
      if (replacesModel && Files.isDirectory(model) == Files.isDirectory(fresh)) {
        FileOwner.copyWithMode(model, fresh);
      } else if (replacesModel || FileOwner.isRoots(fresh)) {
        // Only root can change an owner. Any other user may keep a file that replaces nothing.
        FileOwner.copy(model, fresh);
      }
    } catch (FileSystemException forbidden) {
      if (isSharedInPod(fresh, model)) {
        return;
      }
      throw new RefusedException(
          Code.COMMAND_FAILED,
          "cannot give %s the owner and group of %s, without which etcd cannot open it: %s"
              .formatted(fresh, model, FailureText.reason(forbidden)),
          "run the command again as that owner, or as root with CAP_CHOWN");
    }
  }

  /// Returns whether etcd can use a file in a pod although its owner differs. Kubernetes grants
  /// access to a volume through the group, and old files may belong to the user of an earlier pod.
  private static boolean isSharedInPod(Path fresh, Path model) throws IOException {
    PosixFileAttributes own =
        Files.readAttributes(fresh, PosixFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
    return RunsIn.of(System.getenv()) == RunsIn.POD
        && !own.isSymbolicLink()
        && own.group().equals(Files.readAttributes(model, PosixFileAttributes.class).group())
        && own.permissions()
            .containsAll(List.of(PosixFilePermission.GROUP_READ, PosixFilePermission.GROUP_WRITE));
  }

  private static String ending(Path path) {
    String name = String.valueOf(path.getFileName());
    return name.substring(Math.max(0, name.indexOf('.')));
  }
}
