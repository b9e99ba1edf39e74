package io.fireweed.archive.point.replay;

import io.fireweed.format.disk.AtomicFile;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.DiskFile;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.disk.LockMode;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Fault;
import io.fireweed.host.EarlySync;
import io.fireweed.host.Room;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// A hidden directory for one command. The next command removes what a killed one left.
///
/// A command that makes members has a second such directory on their disk. A db that is built there
/// becomes a member's db by a rename.
public final class Scratch implements AutoCloseable {
  public static final Advice ROOM_HINT =
      Advice.of("name a folder with room: ").runAgainWith("TMPDIR=DIR");
  private static final String PREFIX = ".fireweed-point-";
  private static final String LOCK = "lock";

  private final Disk disk = LocalDisk.allowingShares();
  private final Advice roomHint;
  private final Path root;
  private final long device;
  private final DiskFile lock;
  private final Thread atExit = new Thread(this::removeQuietly);

  private final List<EarlySync> syncs = new ArrayList<>();
  private Optional<Destination> destination = Optional.empty();
  private Optional<Scratch> atDestination = Optional.empty();

  /// Where the members of a command will be.
  ///
  /// @param folder an existing one, from which a file can be renamed into the first member
  /// @param reservedBytes what its disk must have free besides the dbs
  public record Destination(Path folder, int memberCount, long reservedBytes, MemberQuota quota) {
    /// Describes members whose quota is unknown.
    public Destination(Path folder, int memberCount, long reservedBytes) {
      this(folder, memberCount, reservedBytes, Optional::empty);
    }

    public Destination withQuota(MemberQuota known) {
      return new Destination(folder, memberCount, reservedBytes, known);
    }

    /// {@return the room for a db, and for the members as copies of it}
    long bytesFor(long dbBytes) {
      return (long) ((1.0 + memberCount) * dbBytes + reservedBytes);
    }
  }

  /// Looks up the quota with which the new members will run. It is asked only if it matters.
  public interface MemberQuota {
    /// {@return the quota if it is known; negative if it is turned off}
    Optional<Long> findBytes() throws IOException;
  }

  /// {@return whether a folder has the name of a scratch}
  public static boolean isOne(Path folder) {
    return String.valueOf(folder.getFileName()).startsWith(PREFIX);
  }

  public Scratch(Path parent) throws IOException {
    this(parent, ROOM_HINT);
  }

  /// @param roomHint the advice for the operator if the disk is too small
  public Scratch(Path parent, Advice roomHint) throws IOException {
    this.roomHint = roomHint;
    removeLeftovers(parent);
    this.device = Room.device(parent);
    this.root = Files.createTempDirectory(parent, PREFIX);
    // The file is locked before it gets its name, so that no other command takes this directory for
    // a leftover.
    this.lock = disk.create(root.resolve(LOCK + AtomicFile.PART));
    lock.lock(LockMode.EXCLUSIVE);
    disk.replace(lock.path(), root.resolve(LOCK));
    Runtime.getRuntime().addShutdownHook(atExit);
  }

  /// Removes the scratch directories that killed commands of this user have left in a directory.
  public static void removeLeftovers(Path parent) throws IOException {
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
        remove(disk, other);
      }
    } catch (IOException | Fault inUse) {
      // A command still runs there, or it is not ours.
    }
  }

  /// The lock goes last, because the next command recognizes a leftover by that file.
  private static void remove(Disk disk, Path folder) throws IOException {
    for (Path entry :
        Files.isDirectory(folder, LinkOption.NOFOLLOW_LINKS)
            ? disk.list(folder)
            : List.<Path>of()) {
      if (!entry.endsWith(LOCK)) {
        disk.deleteTree(entry);
      }
    }
    disk.deleteTree(folder);
  }

  public Disk disk() {
    return disk;
  }

  /// {@return an unused path in this directory} Whatever had that name is deleted.
  public Path fresh(String name) throws IOException {
    if (disk.exists(root.resolve(name))) {
      disk.deleteTree(root.resolve(name));
    }
    return root.resolve(name);
  }

  public Path pathOf(String name) {
    return root.resolve(name);
  }

  public void requireRoom(long bytes, String what) throws IOException {
    Room.require(root.resolveSibling(""), bytes, what, roomHint);
  }

  /// Builds later dbs at a destination, as far as it can be written to and has room.
  public void buildDbsAt(Destination chosen) {
    try {
      removeLeftovers(chosen.folder());
      destination = Optional.of(chosen);
    } catch (IOException unreadable) {
      destination = Optional.empty();
    }
  }

  /// Gives up the destination and its dbs after a failure, if it is on a disk of its own.
  ///
  /// @return whether a second try would use another disk
  public boolean leaveDestination() {
    if (atDestination.isEmpty() || atDestination.get().device == device) {
      return false;
    }
    try (Scratch _ = atDestination.get()) {
      destination = Optional.empty();
      atDestination = Optional.empty();
      syncs.clear();
    } catch (IOException failing) {
      // The next command removes the rest.
    }
    return true;
  }

  /// {@return whether a file lies at the destination} Only such a file has the group and the
  /// security label that a member's files get there.
  public boolean isAtDestination(Path file) {
    return atDestination.isPresent() && file.startsWith(atDestination.get().root);
  }

  /// {@return a path for a db, at which there is nothing}
  ///
  /// @param alsoBytes of other files that will be written meanwhile
  /// @throws io.fireweed.format.fault.RefusedException if no disk has room
  public Path freshDb(String name, long dbBytes, long alsoBytes, String what) throws IOException {
    Path here = fresh(name);
    if (atDestination.isPresent()) {
      Path _ = atDestination.get().fresh(name);
    }
    Optional<Scratch> other = fitsAtDestination(dbBytes) ? openDestination() : Optional.empty();
    boolean isOnThisDisk = other.isEmpty() || other.get().device == device;
    requireRoom((isOnThisDisk ? dbBytes : 0) + alsoBytes, what);
    return other.isPresent() ? other.get().fresh(name) : here;
  }

  /// {@return an unused path to which a scratch file can be renamed}
  public Path freshBeside(Path file, String name) throws IOException {
    return (isAtDestination(file) ? atDestination.orElseThrow() : this).fresh(name);
  }

  public boolean hasRoomToGrow(Path db, long moreBytes) throws IOException {
    return Room.fits(db, moreBytes) && (!isAtDestination(db) || fitsAtDestination(moreBytes));
  }

  /// {@return whether a db lies at the destination, and both disks have room to spare for members
  /// of some size}
  public boolean hasRoomForMembersOf(Path db, long dbBytes) throws IOException {
    if (!isAtDestination(db) || destination.isEmpty()) {
      return false;
    }
    long neededBytes = destination.get().bytesFor(dbBytes);
    return Room.fits(db, neededBytes) && Room.fits(root, neededBytes);
  }

  /// {@return the quota of the members at the destination, if it is known}
  public Optional<Long> findMemberQuotaBytes() throws IOException {
    return destination.isPresent() ? destination.get().quota().findBytes() : Optional.empty();
  }

  /// A db must not take the room in which the members would have fitted as copies of it.
  private boolean fitsAtDestination(long dbBytes) throws IOException {
    if (destination.isEmpty()) {
      return false;
    }
    Destination at = destination.get();
    return Room.device(at.folder()) == device || Room.fits(at.folder(), at.bytesFor(dbBytes));
  }

  private Optional<Scratch> openDestination() {
    if (atDestination.isEmpty()) {
      try {
        atDestination = Optional.of(new Scratch(destination.orElseThrow().folder(), roomHint));
      } catch (IOException unwritable) {
        // Whatever then keeps the members from being written there is reported with their names.
        destination = Optional.empty();
      }
    }
    return atDestination;
  }

  /// Syncs a db in the background if it can become a member's. Close the result when it is written.
  public Closeable syncEarly(Path db) throws IOException {
    if (!isAtDestination(db)) {
      return () -> {};
    }
    syncs.add(new EarlySync(disk.openWrite(db)));
    return syncs.getLast();
  }

  /// Waits for the syncs in the background, and throws if one has failed.
  public void awaitSyncs() throws IOException {
    for (EarlySync sync : syncs) {
      sync.await();
    }
  }

  private void removeQuietly() {
    try {
      remove(disk, root);
    } catch (IOException stillWritten) {
      // The next command removes the rest.
    }
  }

  @Override
  public void close() throws IOException {
    try (lock;
        Scratch _ = atDestination.orElse(null)) {
      Runtime.getRuntime().removeShutdownHook(atExit);
      remove(disk, root);
    } catch (IllegalStateException exiting) {
      // The shutdown hook is already removing the directory.
    }
  }
}
