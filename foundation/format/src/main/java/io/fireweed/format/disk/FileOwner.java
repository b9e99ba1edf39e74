package io.fireweed.format.disk;

import io.fireweed.format.fault.FailureText;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.UserPrincipal;
import java.util.List;
import java.util.Objects;

/// Gives a file another owner and group: the one way this project does that.
///
/// Root may be working in a directory whose owner can swap its entries at any moment. So an entry
/// is pinned before it is examined, and is never changed if it is a symbolic link, a special file,
/// or a file with a second name.
public final class FileOwner {
  private static final String UID = "unix:uid";
  private static final String GID = "unix:gid";
  private static final String MODE = "unix:mode";

  /// Deeper than any tree that this project writes.
  private static final int MAX_DEPTH = 16;

  /// A user and a group of this machine.
  public record Account(UserPrincipal user, GroupPrincipal group) {}

  private FileOwner() {}

  /// Gives a file or directory to an account, unless its user has it. A link stays as it is.
  public static void give(Path path, Account account) throws IOException {
    give(path, account, 0);
  }

  /// Does what [#give] does, also for everything below a directory.
  public static void giveTree(Path path, Account account) throws IOException {
    give(path, account, MAX_DEPTH);
  }

  private static void give(Path path, Account account, int depth) throws IOException {
    try (PinnedPath directory = new PinnedPath(parent(path))) {
      give(directory, name(path), account, depth);
    } catch (FileSystemException failure) {
      throw new FileSystemException(path.toString(), null, FailureText.reason(failure));
    }
  }

  private static void give(PinnedPath directory, Path name, Account account, int depthLeft)
      throws IOException {
    try (PinnedPath entry = new PinnedPath(directory.path().resolve(name))) {
      if (!isPlainEntry(entry, directory, name)) {
        return;
      }
      if (depthLeft > 0 && Files.isDirectory(entry.path())) {
        try (DirectoryStream<Path> children = Files.newDirectoryStream(entry.path())) {
          for (Path child : children) {
            give(entry, name(child), account, depthLeft - 1);
          }
        }
      }
      if (!Files.getOwner(entry.path()).equals(account.user())) {
        Files.setAttribute(entry.path(), "posix:group", account.group());
        Files.setOwner(entry.path(), account.user());
      }
    }
  }

  /// Gives a new file or directory the owner and group of `model`.
  ///
  /// @throws FileSystemException if this process may not do that, or `fresh` is a link
  public static void copy(Path model, Path fresh) throws IOException {
    copyAttributes(model, fresh, List.of(GID, UID));
  }

  /// Does what [#copy] does, and copies the permissions too.
  public static void copyWithMode(Path model, Path fresh) throws IOException {
    // The owner comes last: afterwards this process may have no right to the file.
    copyAttributes(model, fresh, List.of(GID, MODE, UID));
  }

  private static void copyAttributes(Path model, Path fresh, List<String> attributes)
      throws IOException {
    try (PinnedPath directory = new PinnedPath(parent(fresh));
        PinnedPath entry = new PinnedPath(fresh)) {
      if (!isPlainEntry(entry, directory, name(fresh))) {
        throw new FileSystemException(fresh.toString(), null, "it is a link or a special file");
      }
      set(model, entry, attributes);
    } catch (FileSystemException failure) {
      throw new FileSystemException(fresh.toString(), null, FailureText.reason(failure));
    }
  }

  /// If root runs this, gives what root owns at and below `path` to the owner of the directory that
  /// holds it, who could not use it otherwise. A directory that stays root's is not entered.
  ///
  /// It never fails: root in a container may lack `CAP_CHOWN`, and a share may have one owner.
  public static void inherit(Path path) {
    try {
      if (isRoots(Path.of("/proc/self")) && !(isRoots(parent(path)) && isRoots(path))) {
        try (PinnedPath directory = new PinnedPath(parent(path))) {
          inherit(directory, name(path), MAX_DEPTH);
        }
      }
    } catch (IOException gone) {
      // There is nothing to give away.
    }
  }

  private static void inherit(PinnedPath directory, Path name, int depthLeft) {
    try (PinnedPath entry = new PinnedPath(directory.path().resolve(name))) {
      if (!isPlainEntry(entry, directory, name)) {
        return;
      }
      if (isRoots(entry.path()) && !isRoots(directory.path())) {
        set(directory.path(), entry, List.of(UID, GID));
      }
      if (depthLeft > 0 && Files.isDirectory(entry.path()) && !isRoots(entry.path())) {
        try (DirectoryStream<Path> children = Files.newDirectoryStream(entry.path())) {
          children.forEach(child -> inherit(entry, name(child), depthLeft - 1));
        }
      }
    } catch (IOException | DirectoryIteratorException goneOrForbidden) {
      // The other entries are still tried.
    }
  }

  public static boolean isRoots(Path path) throws IOException {
    return Files.getAttribute(path, UID).equals(0);
  }

  /// Links are counted first: a hard link that was removed before the count fails the second check.
  private static boolean isPlainEntry(PinnedPath entry, PinnedPath directory, Path name)
      throws IOException {
    Path file = entry.path();
    return (Files.isDirectory(file)
            || (Files.isRegularFile(file) && (int) Files.getAttribute(file, "unix:nlink") <= 1))
        && entry.isEntry(directory, name);
  }

  private static void set(Path model, PinnedPath entry, List<String> attributes)
      throws IOException {
    for (String attribute : attributes) {
      Object wanted = Files.getAttribute(model, attribute);
      if (!Files.getAttribute(entry.path(), attribute).equals(wanted)) {
        Files.setAttribute(entry.path(), attribute, wanted);
      }
    }
  }

  private static Path parent(Path path) {
    return Objects.requireNonNullElse(path.toAbsolutePath().getParent(), path);
  }

  private static Path name(Path path) {
    return Objects.requireNonNullElse(path.getFileName(), path);
  }
}
