package io.fireweed.backup.workdir;

import io.fireweed.archive.object.HistoryRecord;
import io.fireweed.archive.rows.RowLedger;
import io.fireweed.format.checksum.Sha256Trailer;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.DiskFile;
import io.fireweed.format.disk.FileOwner;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.disk.LockMode;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.Waiting;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.Optional;

/// One machine's directory for one cluster and repository, locked while a session lasts.
///
/// | name | holds |
/// |---|---|
/// | `head` | its own last head, which a clone with the same id cannot replace |
/// | `adopted` | the history whose head it took from the store, until a run has succeeded |
/// | `ended-<history>` | the last head of each of its earlier histories, for `HistoryEnds` |
/// | `surroundings` | the leases that are known |
/// | `lease-turn` | the last of the `LeaseTtls` that was asked for again |
/// | `files` | what `FileSaver` has last stored |
/// | `last-row` | a `LastRow` |
/// | `users` | the [KeptUsers] |
/// | `term` | the raft term of the last run |
/// | `members-term` | that in which the `MembershipCheck` of other machines was last read |
/// | `ledger/` | a [RowLedger]: `start`, then a piece a segment, named by the link before it |
/// | `look-again` | empty, unless a run is at work or the next must look for `SameNameCheck` |
/// | `conflict` | the code and histories of the last `NameConflict` |
/// | `look-beside` | empty, unless the look `ClusterBesideRestoreCheck` is due |
/// | `vanished` | how often a snapshot was tried for the last `VanishedMembers` |
/// | `compared` | the `InactiveMachines` that need no further look |
/// | `ticked` | empty, unless ticks of this machine may be in the store |
/// | `spool/` | the [Spool], which alone is forced |
/// | `ticks/` | the tick that is on its way |
/// | `unreadable-*` | [UnreadableFiles] |
/// | `scratch/` | the snapshot and the objects of this run |
///
/// Except for the spool, these files are caches. They are not synced, and a file with a wrong
/// checksum counts as missing. What root writes in another user's work directory becomes that
/// user's.
public final class Workspace implements AutoCloseable {
  private static final Duration LOCK_PAUSE = Duration.ofMillis(200);
  private static final int LOCK_TRIES = 300;
  private static final String START = "start";

  private final Disk disk = LocalDisk.allowingShares();
  private final Path root;
  private final DiskFile lock;
  private Optional<String> note;

  public Workspace(Path root) throws IOException {
    this.root = root;
    disk.createDirectories(root);
    this.lock = openLock();
    try {
      awaitLock();
      this.note = UnreadableFiles.moveAside(disk, root);
      disk.createDirectories(root.resolve("ledger"));
      disk.createDirectories(scratch());
      emptyScratch();
      FileOwner.inherit(root);
    } catch (IOException | RuntimeException failure) {
      lock.close();
      throw failure;
    }
  }

  private DiskFile openLock() throws IOException {
    try {
      return disk.create(root.resolve("lock"));
    } catch (FileAlreadyExistsException there) {
      return disk.openWrite(root.resolve("lock"));
    }
  }

  private void awaitLock() throws IOException {
    for (int i = 0; i < LOCK_TRIES; i++) {
      try {
        lock.lock(LockMode.EXCLUSIVE);
        return;
      } catch (RefusedException held) {
        Waiting.pause(LOCK_PAUSE);
      }
    }
    throw new UnavailableException(
        Code.ALREADY_RUNNING,
        "another backup has been using " + root + " for more than a minute",
        "try again when it has ended");
  }

  /// {@return what the operator should know of how it was found; only once}
  public Optional<String> takeNote() {
    Optional<String> taken = note;
    note = Optional.empty();
    return taken;
  }

  public Disk disk() {
    return disk;
  }

  public Path root() {
    return root;
  }

  public Path scratch() {
    return root.resolve("scratch");
  }

  /// {@return what tells this machine from a clone with its id, unless this was cloned too}
  public String owner() throws IOException {
    Bytes owner = find("owner").orElse(Bytes.fromHex(HistoryRecord.newId()));
    keep("owner", owner);
    return owner.toHex();
  }

  public Optional<Bytes> find(String name) throws IOException {
    return find(root.resolve(name));
  }

  /// Reads one of its files, for which no lock is needed.
  static Optional<Bytes> find(Path file) throws IOException {
    return Files.isRegularFile(file) ? verified(file) : Optional.empty();
  }

  /// Reads a file as evidence, so that one which is damaged or hidden does not pass for missing.
  ///
  /// @throws NoSuchFileException if it is missing
  static Bytes read(Path file) throws IOException {
    Optional<Bytes> content =
        Files.readAttributes(file, BasicFileAttributes.class).isRegularFile()
            ? verified(file)
            : Optional.empty();
    return content.orElseThrow(() -> new CorruptException(file + " is damaged"));
  }

  private static Optional<Bytes> verified(Path file) throws IOException {
    Bytes all = Bytes.of(Files.readAllBytes(file));
    Bytes content = all.slice(Math.min(Sha256Trailer.LENGTH, all.length()), all.length());
    return all.startsWith(Sha256Trailer.of(content.segment()))
        ? Optional.of(content)
        : Optional.empty();
  }

  public void keep(String name, Bytes content) throws IOException {
    try (DiskFile file = fresh(name)) {
      file.write(Sha256Trailer.of(content.segment()).plus(content).buffer(), 0);
      FileOwner.inherit(file.path());
      disk.replace(file.path(), root.resolve(name));
    }
  }

  /// Keeps a whole ledger in place of all that was kept.
  public void keepLedger(RowLedger ledger, Bytes link) throws IOException {
    keepPiece(START, ledger, link);
    if (disk.exists(root.resolve("ledger").resolve(link.toHex()))) {
      return; // Segments have overtaken a base, and lead on from it.
    }
    for (Path piece : disk.list(root.resolve("ledger"))) {
      if (!piece.endsWith(START)) {
        disk.delete(piece);
      }
    }
  }

  public void extendLedger(Bytes linkBefore, RowLedger piece, Bytes link) throws IOException {
    keepPiece(linkBefore.toHex(), piece, link);
  }

  private void keepPiece(String name, RowLedger ledger, Bytes link) throws IOException {
    try (DiskFile file = fresh(name)) {
      ledger.save(file, link);
      FileOwner.inherit(file.path());
      disk.replace(file.path(), root.resolve("ledger").resolve(name));
    }
  }

  /// Fills an empty ledger. {@return whether what was kept leads to that link}
  public boolean loadLedger(RowLedger ledger, Bytes link) throws IOException {
    boolean isWhole = readLedger(disk, root, ledger, link);
    if (!isWhole) {
      empty(root.resolve("ledger"));
    }
    return isWhole;
  }

  /// The same without the lock. A run that replaces a piece meanwhile only breaks the chain.
  public static boolean readLedger(Disk disk, Path root, RowLedger ledger, Bytes link)
      throws IOException {
    String name = START;
    while (!name.equals(link.toHex())) {
      try (DiskFile file = disk.openRead(root.resolve("ledger").resolve(name))) {
        name = ledger.load(file).map(Bytes::toHex).orElse("damaged");
      } catch (NoSuchFileException broken) {
        return false;
      }
    }
    return true;
  }

  public static boolean hasLedger(Path root) {
    return Files.isReadable(root.resolve("ledger").resolve(START));
  }

  /// {@return a new file in [#scratch]}
  public DiskFile fresh(String name) throws IOException {
    disk.delete(scratch().resolve(name));
    return disk.create(scratch().resolve(name));
  }

  /// Removes what a step has left in [#scratch].
  public void emptyScratch() throws IOException {
    empty(scratch());
  }

  public void empty(Path directory) throws IOException {
    for (Path left : disk.list(directory)) {
      disk.deleteTree(left);
    }
  }

  @Override
  public void close() throws IOException {
    try (lock) {
      if (disk.exists(scratch())) {
        emptyScratch();
      }
      FileOwner.inherit(root);
    }
  }
}
