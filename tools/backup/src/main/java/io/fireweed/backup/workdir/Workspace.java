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
import java.io.InputStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/// One machine's directory for one cluster and repository, locked while a session lasts.
///
/// | name | holds |
/// |---|---|
/// | `head` | this machine's last head, which a clone with the same id cannot replace |
/// | `adopted` | the history whose head was loaded from the store, until a run has succeeded |
/// | `ended-<history>` | the last head of each earlier history of this machine |
/// | `surroundings` | the leases, members and alarms that the last run saw |
/// | `saved-leases` | the leases that the backups have, to which the next segment adds changes |
/// | `lease-counters` | a member's counts of granted and ended leases when they were last listed |
/// | `lease-turn` | the last lease whose TTL was asked for again |
/// | `files` | a description of the last backup of files |
/// | `last-row` | the last row of a large saved revision |
/// | `users` | the users and roles of the last base, as [KeptUsers] |
/// | `term` | the raft term of the last run |
/// | `members-term` | the raft term in which other machines' member lists were last compared |
/// | `ledger/` | a [RowLedger]: `start`, then one file per segment, named by its starting digest |
/// | `look-again` | empty, unless a run is under way or `SameNameCheck` is due |
/// | `conflict` | the code and histories of the last `NameConflict` |
/// | `look-beside` | empty, unless `ClusterBesideRestoreCheck` is due |
/// | `vanished` | how often a snapshot was tried to explain vanished members |
/// | `compared` | the heads of inactive machines that were already compared |
/// | `listed` | when a run last began to look for lost objects in the old chains |
/// | `ticked` | empty, unless ticks of this machine may be in the store |
/// | `spool/` | the [Spool] |
/// | `ticks/` | the tick that is being uploaded |
/// | `unreadable-*` | [UnreadableFiles] |
/// | `scratch/` | the snapshot and the objects of this run |
///
/// Except for the spool, these files are caches. They are not synced, and a file with a wrong
/// checksum counts as missing. Files that root writes are handed over to the directory's owner.
public final class Workspace implements AutoCloseable {
  private static final Duration LOCK_PAUSE = Duration.ofMillis(200);
  private static final int LOCK_TRIES = 300;
  private static final String START = "start";

  private final Disk disk = LocalDisk.allowingShares();
  private final Path root;
  private final DiskFile lock;
  private Optional<String> note;

  /// By name, what large files held when they were last written. An agent's next run finds them
  /// here, and need not check and decode megabytes of leases again.
  private final Map<String, Decoded> decoded = new ConcurrentHashMap<>();

  private record Decoded(Bytes checksum, Object value) {}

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

  /// {@return the note about unreadable files that were moved aside when the workspace was opened}
  /// Later calls return nothing.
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

  /// {@return a random id that is kept in the work directory} It distinguishes this machine from a
  /// clone with the same machine id, unless the work directory was cloned too.
  public String owner() throws IOException {
    Bytes owner = find("owner").orElse(Bytes.fromHex(HistoryRecord.newId()));
    keep("owner", owner);
    return owner.toHex();
  }

  public Optional<Bytes> find(String name) throws IOException {
    return find(root.resolve(name));
  }

  /// {@return the value of a file that was kept with one} The file is decoded only if this
  /// workspace has not written it.
  public <T> Optional<T> find(String name, Class<T> type, Function<Bytes, T> decoder)
      throws IOException {
    Decoded known = decoded.get(name);
    return known != null && beginsWith(root.resolve(name), known.checksum())
        ? Optional.of(type.cast(known.value()))
        : find(name).map(decoder);
  }

  private static boolean beginsWith(Path file, Bytes checksum) throws IOException {
    if (!Files.isRegularFile(file)) {
      return false;
    }
    try (InputStream in = Files.newInputStream(file)) {
      return Bytes.of(in.readNBytes(checksum.length())).equals(checksum);
    }
  }

  /// Reads a file of the work directory without the lock. The result is empty if the file is
  /// missing or has a wrong checksum.
  static Optional<Bytes> find(Path file) throws IOException {
    return Files.isRegularFile(file) ? verified(file) : Optional.empty();
  }

  /// Reads a file of the work directory for a safety check. A damaged or unreadable file throws, so
  /// that it is not mistaken for a missing file.
  ///
  /// @throws NoSuchFileException if the file is missing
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
    write(name, Sha256Trailer.of(content.segment()), content);
  }

  /// Keeps a file, and remembers the immutable value that it encodes.
  public void keep(String name, Bytes content, Object value) throws IOException {
    Bytes checksum = Sha256Trailer.of(content.segment());
    write(name, checksum, content);
    decoded.put(name, new Decoded(checksum, value));
  }

  private void write(String name, Bytes checksum, Bytes content) throws IOException {
    try (DiskFile file = fresh(name)) {
      file.write(checksum.plus(content).buffer(), 0);
      FileOwner.inherit(file.path());
      disk.replace(file.path(), root.resolve(name));
    }
  }

  /// Writes a complete ledger of the saved rows to the work directory, replacing the earlier ledger
  /// files.
  public void keepLedger(RowLedger ledger, Bytes link) throws IOException {
    keepPiece(START, ledger, link);
    if (disk.exists(root.resolve("ledger").resolve(link.toHex()))) {
      // Segments were saved while the base was uploaded, so the files with their row checksums are
      // still needed, and nothing is deleted.
      return;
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

  /// Loads the ledger of saved rows from the work directory. If the ledger files do not lead up to
  /// the backup whose chain digest is `link`, deletes them and returns false.
  public boolean loadLedger(RowLedger ledger, Bytes link) throws IOException {
    boolean isWhole = readLedger(disk, root, ledger, link);
    if (!isWhole) {
      empty(root.resolve("ledger"));
    }
    return isWhole;
  }

  /// Loads the ledger of saved rows without locking the work directory. Returns false if the ledger
  /// files do not lead up to the backup whose chain digest is `link`, which a concurrent backup run
  /// can also cause.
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

  /// Creates an empty temporary file in the scratch folder, replacing any file of the same name.
  public DiskFile fresh(String name) throws IOException {
    disk.delete(scratch().resolve(name));
    return disk.create(scratch().resolve(name));
  }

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
