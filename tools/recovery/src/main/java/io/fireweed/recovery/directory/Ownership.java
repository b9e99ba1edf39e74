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

/// Gives new files the owner, group and modes of those that they replace.
final class Ownership {
  private Ownership() {}

  /// Does it for a tree. Each entry is like the old one of its name, else like one with its ending;
  /// without either it keeps its mode and belongs to whom the nearest directory does.
  ///
  /// @param old need not exist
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
    // A directory is given away last, so that its new owner cannot swap what is in it meanwhile.
    Path model = old;
    while (model.getParent() != null && !Files.exists(model)) {
      model = model.getParent();
    }
    try (FileChannel opened =
        FileChannel.open(fresh, StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS)) {
      giveAway(fresh, model, model.equals(old));
      opened.force(true);
    }
  }

  /// A member cannot start on files that are not its own, so this must not fail in silence.
  private static void giveAway(Path fresh, Path model, boolean replacesModel) throws IOException {
    try {
      if (replacesModel && Files.isDirectory(model) == Files.isDirectory(fresh)) {
        FileOwner.copyWithMode(model, fresh);
      } else if (replacesModel || FileOwner.isRoots(fresh)) {
        // Who is not root cannot give files away, and need not where nothing was there.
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

  /// Kubernetes shares a volume through its group, and the files keep the owner of an earlier pod.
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
