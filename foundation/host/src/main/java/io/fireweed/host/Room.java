package io.fireweed.host;

import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.RefusedException;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// Asks a disk for room before it is filled: a member may live on it.
///
/// Java finds a file system through the mount table, which does not list the root of a chroot. So
/// no method here fails for lack of an entry in that table.
public final class Room {
  /// A member takes this much for the next segment of its log.
  private static final long SPARE_BYTES = 64L << 20;

  private static final long MEGABYTE = 1_000_000;

  private Room() {}

  /// {@return whether so much fits at a place, which need not exist yet}
  public static boolean fits(Path place, long bytes) {
    return freeBytes(place) - SPARE_BYTES >= bytes;
  }

  /// @throws RefusedException if it does not fit
  public static void require(Path place, long bytes, String what, String hint) throws IOException {
    require(place, bytes, what, Advice.of(hint));
  }

  /// The same with a hint that advises a command.
  public static void require(Path place, long bytes, String what, Advice hint) throws IOException {
    if (!fits(place, bytes)) {
      throw new RefusedException(
          Code.NOT_ENOUGH_SPACE,
          "%s: not enough space for %s: %s MB are needed, but only %s MB are free"
              .formatted(
                  place,
                  what,
                  Math.ceilDiv(bytes + SPARE_BYTES, MEGABYTE),
                  freeBytes(place) / MEGABYTE),
          hint);
    }
  }

  /// {@return the space that this process may use at a place} It is unlimited if the system cannot
  /// say, so that only a write that really fails stops a command.
  public static long freeBytes(Path place) {
    Path existing = nearestExisting(place);
    try {
      return Files.getFileStore(existing).getUsableSpace();
    } catch (IOException unlisted) {
      // A File needs no mount table, but cannot hold every name, and reports a failure as 0.
      File file = existing.toFile();
      return file.getTotalSpace() > 0 ? file.getUsableSpace() : Long.MAX_VALUE;
    }
  }

  /// {@return the number of the device on which a place is, or would be made}
  public static long device(Path place) throws IOException {
    return (Long) Files.getAttribute(nearestExisting(place), "unix:dev");
  }

  /// {@return the type of a place's file system, such as `tmpfs`, if the mount table has it}
  public static Optional<String> findType(Path place) {
    try {
      return Optional.of(Files.getFileStore(nearestExisting(place)).type());
    } catch (IOException unlisted) {
      return Optional.empty();
    }
  }

  /// {@return the place, or the nearest folder above it that exists}
  public static Path nearestExisting(Path place) {
    Path at = place.toAbsolutePath();
    while (at.getParent() != null && !Files.exists(at)) {
      at = at.getParent();
    }
    return at;
  }
}
