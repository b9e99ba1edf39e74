package io.fireweed.host;

import io.fireweed.format.disk.AtomicFile;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.DiskFile;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.disk.LockMode;
import io.fireweed.format.fault.Fault;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;

/// A hidden temporary folder that only this user can enter.
///
/// It holds a file that is locked for as long as the folder is in use. The lock ends with the
/// process, so whoever next makes such a folder in the same place removes what a killed process has
/// left there.
public final class PrivateFolder implements Closeable {
  private static final String PREFIX = ".fireweed-point-";
  private static final String LOCK = "lock";
  private static final Disk DISK = LocalDisk.allowingShares();

  private final Path path;
  private final DiskFile lock;

  private PrivateFolder(Path path, DiskFile lock) {
    this.path = path;
    this.lock = lock;
  }

  public static PrivateFolder createIn(Path parent) throws IOException {
    removeLeftovers(parent);
    Path path = Files.createTempDirectory(parent, PREFIX);
    // The file is locked before it gets its name, so that no other command takes this folder for a
    // leftover.
    DiskFile lock = DISK.create(path.resolve(LOCK + AtomicFile.PART));
    lock.lock(LockMode.EXCLUSIVE);
    DISK.replace(lock.path(), path.resolve(LOCK));
    return new PrivateFolder(path, lock);
  }

  /// {@return whether a folder has the name of one of these}
  public static boolean isOne(Path folder) {
    return String.valueOf(folder.getFileName()).startsWith(PREFIX);
  }

  /// Removes the folders that killed commands of this user have left in `parent`, as far as it can.
  public static void removeLeftovers(Path parent) {
    try (DirectoryStream<Path> others = Files.newDirectoryStream(parent, PREFIX + "*")) {
      others.forEach(PrivateFolder::removeIfLeft);
    } catch (IOException | DirectoryIteratorException unreadable) {
      // Whoever needs the parent reports what is wrong with it.
    }
  }

  private static void removeIfLeft(Path other) {
    try {
      // Another user could swap its folders for links while they are deleted. Owners are compared
      // by number, because the user of a container often has no name.
      if (Files.getOwner(other, LinkOption.NOFOLLOW_LINKS)
          .equals(Files.getOwner(Path.of("/proc/self")))) {
        try (DiskFile held = DISK.openRead(other.resolve(LOCK))) {
          held.lock(LockMode.EXCLUSIVE);
          remove(other);
        }
      }
    } catch (IOException | Fault inUse) {
      // A command still runs there, or has just begun.
    }
  }

  /// The lock goes last, because the next command recognizes a leftover by that file.
  private static void remove(Path folder) throws IOException {
    if (Files.isDirectory(folder, LinkOption.NOFOLLOW_LINKS)) {
      for (Path entry : DISK.list(folder)) {
        if (!entry.endsWith(LOCK)) {
          DISK.deleteTree(entry);
        }
      }
    }
    DISK.deleteTree(folder);
  }

  public Path path() {
    return path;
  }

  /// Removes the folder. After a failure this may be called again.
  @Override
  public void close() throws IOException {
    try (lock) {
      remove(path);
    }
  }
}
