package io.fireweed.archive.point;

import io.fireweed.format.disk.AtomicFile;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.DiskFile;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.disk.LockMode;
import io.fireweed.format.fault.Fault;
import io.fireweed.host.Room;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;

/// A hidden directory for one command. The next command removes what a killed one left.
public final class Scratch implements AutoCloseable {
  static final String ROOM_HINT = "name a folder with room: TMPDIR=DIR fireweed ...";
  private static final String PREFIX = ".fireweed-point-";
  private static final String LOCK = "lock";

  private final Disk disk = LocalDisk.allowingShares();
  private final String roomHint;
  private final Path root;
  private final DiskFile lock;
  private final Thread atExit = new Thread(this::removeQuietly);

  public Scratch(Path parent) throws IOException {
    this(parent, ROOM_HINT);
  }

  /// @param roomHint what to do if its disk is too small
  Scratch(Path parent, String roomHint) throws IOException {
    this.roomHint = roomHint;
    removeLeftovers(parent);
    this.root = Files.createTempDirectory(parent, PREFIX);
    // Locked before it has its name, so that nobody takes it for left behind.
    this.lock = disk.create(root.resolve(LOCK + AtomicFile.PART));
    lock.lock(LockMode.EXCLUSIVE);
    disk.replace(lock.path(), root.resolve(LOCK));
    Runtime.getRuntime().addShutdownHook(atExit);
  }

  /// Removes those that killed commands of this user have left in a directory.
  static void removeLeftovers(Path parent) throws IOException {
    try (DirectoryStream<Path> others = Files.newDirectoryStream(parent, PREFIX + "*")) {
      others.forEach(other -> removeIfLeft(LocalDisk.allowingShares(), other));
    }
  }

  private static void removeIfLeft(Disk disk, Path other) {
    try (DiskFile held = disk.openRead(other.resolve(LOCK))) {
      // Another user could swap its folders for links while they are deleted.
      if (Files.getOwner(other, LinkOption.NOFOLLOW_LINKS)
          .getName()
          .equals(System.getProperty("user.name"))) {
        held.lock(LockMode.EXCLUSIVE);
        disk.deleteTree(other);
      }
    } catch (IOException | Fault inUse) {
      // A command still runs there, or it is not ours.
    }
  }

  public Disk disk() {
    return disk;
  }

  /// {@return a path in it, at which there is nothing}
  public Path fresh(String name) throws IOException {
    if (disk.exists(root.resolve(name))) {
      disk.deleteTree(root.resolve(name));
    }
    return root.resolve(name);
  }

  void requireRoom(long bytes, String what) throws IOException {
    Room.require(root.resolveSibling(""), bytes, what, roomHint);
  }

  boolean hasRoom(long bytes) throws IOException {
    return Room.fits(root.resolveSibling(""), bytes);
  }

  private void removeQuietly() {
    try {
      disk.deleteTree(root);
    } catch (IOException stillWritten) {
      // The next command removes the rest.
    }
  }

  @Override
  public void close() throws IOException {
    try (lock) {
      Runtime.getRuntime().removeShutdownHook(atExit);
      disk.deleteTree(root);
    } catch (IllegalStateException exiting) {
      // The hook is at work.
    }
  }
}
