package io.fireweed.archive.point;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Line;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.Position;
import io.fireweed.archive.rows.Surroundings;
import io.fireweed.format.bbolt.DbFile;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.checksum.Sha256Trailer;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.DiskFile;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.disk.LockMode;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.Room;
import io.fireweed.host.Waiting;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/// The files in which a [Standby] keeps one cluster; `docs/standby.md` describes them.
///
/// Whoever changes them holds the lock alone, and whoever copies them shares it.
public final class StandbyFolder {
  private static final String KIND = "standby";
  private static final Duration LOCK_PATIENCE = Duration.ofSeconds(20);
  private static final Duration LOCK_PAUSE = Duration.ofMillis(20);
  private static final int MAX_MARK_BYTES = 1 << 20;
  private static final int MAX_SURROUNDINGS_BYTES = 32 << 20;

  private final Disk disk = LocalDisk.allowingShares();
  private final Path path;

  /// @param dir `standby.dir`
  public StandbyFolder(Path dir, String cluster) {
    this.path = dir.resolve(cluster);
  }

  /// {@return the way to use the standby of a point's cluster}
  ///
  /// @param notes hears that it was used, or why not
  public static Shortcut shortcut(Path dir, Consumer<String> notes) {
    return new Use(dir, notes);
  }

  Path path() {
    return path;
  }

  Path db() {
    return path.resolve("db");
  }

  private Path mark() {
    return path.resolve("mark");
  }

  private Path surroundings() {
    return path.resolve("surroundings");
  }

  /// Makes the folder, for its owner alone. {@return what keeps other agents out of it}
  ///
  /// @throws RefusedException if another agent has it
  DiskFile occupy() throws IOException {
    disk.createDirectories(path);
    Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwx------"));
    open("lock").close();
    DiskFile file = open("agent.lock");
    try {
      file.lock(LockMode.EXCLUSIVE);
      return file;
    } catch (RefusedException taken) {
      file.close();
      throw new RefusedException(
          path + ": expected no other agent to keep a standby here, found one",
          "stop that agent, or name another standby.dir");
    }
  }

  private DiskFile open(String name) throws IOException {
    Path file = path.resolve(name);
    return disk.exists(file) ? disk.openRead(file) : disk.create(file);
  }

  /// {@return the lock, which is given up by closing it}
  ///
  /// @throws RefusedException if another program holds it for too long
  DiskFile lock(LockMode mode) throws IOException {
    long deadline = System.nanoTime() + LOCK_PATIENCE.toNanos();
    while (true) {
      DiskFile file = disk.openRead(path.resolve("lock"));
      try {
        file.lock(mode);
        return file;
      } catch (RefusedException held) {
        file.close();
        if (System.nanoTime() - deadline > 0) {
          throw held;
        }
      }
      Waiting.pause(LOCK_PAUSE);
    }
  }

  /// Says that the db is about to change.
  void unmark() throws IOException {
    disk.delete(mark());
  }

  /// Says what the db now is.
  ///
  /// @param rest the digest of its buckets that come from the base
  void mark(Checkpoint point, Bytes rest, Keys keys) throws IOException {
    BaseRest base = point.base();
    Files.write(surroundings(), base.surroundings().encode().toArray());
    Label label =
        point
            .end()
            .into(Label.of(KIND))
            .with("history", point.history())
            .with("base", base.name().text())
            .with("member", base.member())
            .with("accounts", base.accounts())
            .with("version", base.version())
            .with("surroundings", base.surroundings().digest())
            .with("rest", rest)
            .with("hash", Integer.toUnsignedLong(point.hash()))
            .with("proven", point.provenRevision())
            .with("agreed", point.agreedRevision())
            .withAll("evidence", point.evidence().stream().sorted().toList())
            .withAll("damaged-witness", point.damagedWitnesses());
    Files.write(mark(), label.encode(keys).toArray());
  }

  /// {@return the point by its mark, with the buckets of a db}
  private Checkpoint read(Label label, SortedMap<Bytes, SortedMap<Bytes, Bytes>> buckets)
      throws IOException {
    Bytes encoded = read(surroundings(), MAX_SURROUNDINGS_BYTES);
    if (!Sha256Trailer.of(encoded.segment()).equals(label.bytes("surroundings"))) {
      throw new CorruptException(
          surroundings() + ": expected the digest in its mark, found another");
    }
    return new Checkpoint(
        label.text("history"),
        new BaseRest(
            label.name("base"),
            label.number("member"),
            label.text("accounts"),
            label.text("version"),
            Surroundings.decode(encoded, surroundings().toString()),
            buckets),
        Position.of(label),
        Set.copyOf(label.all("evidence")),
        label.number("proven"),
        label.number("agreed"),
        (int) label.number("hash"),
        label.all("damaged-witness"));
  }

  private static Bytes read(Path file, int maxBytes) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return Bytes.of(in.readNBytes(maxBytes));
    }
  }

  /// Copies the db of a standby that fits, and says so; else says why it does not.
  static final class Use extends Shortcut {
    private final Path dir;
    private final Consumer<String> notes;

    private Use(Path dir, Consumer<String> notes) {
      this.dir = dir;
      this.notes = notes;
    }

    @Override
    Optional<Checkpoint> fetch(
        Catalog catalog, PointRequest request, Line line, Way way, Path target) throws IOException {
      StandbyFolder folder = new StandbyFolder(dir, way.route().folder().cluster());
      Optional<String> misfit = findMisfit(request);
      if (misfit.isPresent()) {
        return passOver(misfit.get());
      }
      try (DiskFile _ = folder.lock(LockMode.SHARED)) {
        Label label =
            Label.decode(
                read(folder.mark(), MAX_MARK_BYTES),
                KIND,
                catalog.repository().keys(),
                folder.mark().toString());
        misfit = folder.read(label, new TreeMap<>()).findMisfit(line, way);
        if (misfit.isPresent()) {
          return passOver(misfit.get());
        }
        Room.require(
            target.resolveSibling(""), Files.size(folder.db()), "the db", Scratch.ROOM_HINT);
        Files.copy(folder.db(), target);
        return Optional.of(folder.read(label, folder.bucketsOf(target, label.bytes("rest"))));
      } catch (NoSuchFileException | NotFoundException absent) {
        return passOver("it has no db yet; its agent makes one: fireweed run -c FILE");
      } catch (CorruptException damaged) {
        failed(String.valueOf(damaged.getMessage()));
        return Optional.empty();
      } catch (Fault | FileSystemException unread) {
        return passOver("it cannot be read: " + unread);
      }
    }

    @Override
    void taken(Checkpoint checkpoint) {
      notes.accept(
          "the db comes from the standby in "
              + dir
              + ", at revision "
              + checkpoint.end().revision());
    }

    @Override
    void failed(String why) {
      Optional<Checkpoint> _ = passOver("it is damaged or foreign: " + why);
    }

    private Optional<Checkpoint> passOver(String why) {
      notes.accept("the standby in " + dir + " is passed over, since " + why);
      return Optional.empty();
    }
  }

  private SortedMap<Bytes, SortedMap<Bytes, Bytes>> bucketsOf(Path copy, Bytes digest)
      throws IOException {
    try (DbFile file = DbFile.open(disk, copy);
        ReadTx tx = file.read()) {
      SortedMap<Bytes, SortedMap<Bytes, Bytes>> buckets = BaseRest.bucketsOf(tx);
      if (!BaseRest.digest(buckets).equals(digest)) {
        throw new CorruptException(
            db() + ": expected the users and settings in its mark, found others");
      }
      return buckets;
    }
  }
}
