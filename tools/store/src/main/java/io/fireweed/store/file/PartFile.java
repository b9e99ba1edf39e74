package io.fireweed.store.file;

import io.fireweed.format.disk.Disk;
import io.fireweed.store.Names;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/// A file that is being written beside its final name. Its writer holds a lock on it, by which
/// others tell it from what a killed writer left.
public record PartFile(Path path, FileChannel channel) implements AutoCloseable {
  /// A process never probes its own: closing any descriptor of a file drops its lock.
  private static final String OWN = Names.PART + "-" + Names.unique() + "-";

  private static final AtomicLong COUNT = new AtomicLong();
  private static final Duration ABANDONED = Duration.ofHours(1);

  public static PartFile create(Path folder) throws IOException {
    Path path = folder.resolve(OWN + COUNT.incrementAndGet());
    FileChannel channel =
        FileChannel.open(
            path,
            Set.of(StandardOpenOption.WRITE, StandardOpenOption.CREATE_NEW),
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    try {
      channel.tryLock();
    } catch (IOException noLocksHere) {
      // Others then go by its age.
    }
    return new PartFile(path, channel);
  }

  /// Gives the finished file the name `target`, unless another writer has been first. On a file
  /// system without hard links, two writers can both succeed.
  ///
  /// @return whether this file has got the name
  public boolean publishIfAbsent(Disk disk, Path target) throws IOException {
    try {
      Files.createLink(target, path);
      return true;
    } catch (FileAlreadyExistsException taken) {
      return false;
    } catch (NoSuchFileException folderIsGone) {
      throw folderIsGone;
    } catch (FileSystemException noLinksHere) {
      if (disk.exists(target)) {
        return false;
      }
      disk.replace(path, target);
      return true;
    }
  }

  /// Removes what killed writers left in a folder, as far as it can.
  public static void sweep(Path folder) {
    try (DirectoryStream<Path> parts =
        Files.newDirectoryStream(
            folder, file -> FileStore.lastName(file).startsWith(Names.PART + "-"))) {
      for (Path part : parts) {
        if (!part.toString().contains(OWN) && Files.isRegularFile(part) && isAbandoned(part)) {
          Files.deleteIfExists(part);
        }
      }
    } catch (IOException | OverlappingFileLockException raced) {
      // Somebody else is at it, or the next writer will be.
    }
  }

  private static boolean isAbandoned(Path part) throws IOException {
    try (FileChannel probe = FileChannel.open(part)) {
      return probe.tryLock(0, Long.MAX_VALUE, true) != null;
    } catch (IOException noLocksHere) {
      return Files.getLastModifiedTime(part).toInstant().plus(ABANDONED).isBefore(Instant.now());
    }
  }

  @Override
  public void close() throws IOException {
    try (channel) {
      Files.deleteIfExists(path);
    }
  }
}
