package io.fireweed.archive.point.replay;

import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Advice;
import io.fireweed.host.EarlySync;
import io.fireweed.host.PrivateFolder;
import io.fireweed.host.Room;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The [PrivateFolder] of one command, which goes with the command or with the JVM.
///
/// A command that makes members has a second such directory on their disk. A db that is built there
/// becomes a member's db by a rename.
public final class Scratch implements AutoCloseable {
  public static final Advice ROOM_HINT =
      Advice.of("name a folder with room: ").runAgainWith("TMPDIR=DIR");

  private final Disk disk = LocalDisk.allowingShares();
  private final Advice roomHint;
  private final Path root;
  private final long device;
  private final PrivateFolder folder;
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

  public Scratch(Path parent) throws IOException {
    this(parent, ROOM_HINT);
  }

  /// @param roomHint the advice for the operator if the disk is too small
  public Scratch(Path parent, Advice roomHint) throws IOException {
    this.roomHint = roomHint;
    this.device = Room.device(parent);
    this.folder = PrivateFolder.createIn(parent);
    this.root = folder.path();
    Runtime.getRuntime().addShutdownHook(atExit);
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
    PrivateFolder.removeLeftovers(chosen.folder());
    destination = Optional.of(chosen).filter(at -> Files.isReadable(at.folder()));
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
      folder.close();
    } catch (IOException stillWritten) {
      // The next command removes the rest.
    }
  }

  @Override
  public void close() throws IOException {
    try (Scratch _ = atDestination.orElse(null)) {
      Runtime.getRuntime().removeShutdownHook(atExit);
      folder.close();
    } catch (IllegalStateException exiting) {
      // The shutdown hook is already removing the directory.
    }
  }
}
