package io.fireweed.restore.point;

import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.DiskFile;
import io.fireweed.format.disk.FileKind;
import io.fireweed.format.disk.LayeredDisk;
import io.fireweed.format.disk.LayeredFile;
import io.fireweed.format.disk.LockMode;
import io.fireweed.format.disk.SequentialFile;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.UnsupportedException;
import io.fireweed.format.text.Humanize;
import io.fireweed.format.text.ShellWord;
import io.fireweed.host.Room;
import io.fireweed.restore.packed.NoRoomToUnpackException;
import io.fireweed.restore.packed.Packing;
import io.fireweed.restore.packed.Unpacking;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/// The file system, on which a snapshot that is packed or in an archive reads as if it were not.
///
/// It is unpacked when it is first read, into a file that has no name any more: whatever ends the
/// program, nothing stays behind.
///
/// The archive of a data directory reads as that directory, with paths such as
/// `m1.tar.gz/member/snap/db`. Its files are unpacked into a [Scratch].
public final class UnpackingDisk extends LayeredDisk implements AutoCloseable {
  private static final String DATA_DIR = "data";

  private final Disk below;
  private final ScratchFolders folders;
  private final PointListener listener;
  private final Map<Path, DiskFile> unpacked = new HashMap<>();
  private final Map<Path, Unpacking> packed = new HashMap<>();
  private final Map<Path, Scratch> members = new HashMap<>();

  /// The directories that were listed. An archive that a caller only meets in such a listing is not
  /// searched for a member.
  private final Set<Path> listed = new HashSet<>();

  public UnpackingDisk(Disk below, ScratchFolders folders, PointListener listener) {
    super(below);
    this.below = below;
    this.folders = folders;
    this.listener = listener;
  }

  @Override
  protected DiskFile layered(DiskFile file) {
    return file;
  }

  @Override
  public SequentialFile createSequential(Path path, long expectedBytes) throws IOException {
    return below.createSequential(path, expectedBytes);
  }

  @Override
  public synchronized boolean exists(Path path) throws IOException {
    return below.exists(findInMember(path).orElse(path));
  }

  @Override
  public synchronized FileKind kind(Path path) throws IOException {
    FileKind kind = below.kind(findInMember(path).orElse(path));
    return kind == FileKind.REGULAR && holdsMember(path) ? FileKind.DIRECTORY : kind;
  }

  @Override
  public synchronized List<Path> list(Path directory) throws IOException {
    Optional<Path> real =
        holdsMember(directory) ? Optional.of(dataDir(directory)) : findInMember(directory);
    listed.add(key(directory));
    return real.isEmpty()
        ? below.list(directory)
        : below.list(real.get()).stream()
            .map(entry -> directory.resolve(real.get().relativize(entry)))
            .toList();
  }

  @Override
  public synchronized DiskFile openRead(Path path) throws IOException {
    Optional<Path> real = findInMember(path);
    if (real.isPresent()) {
      return new Renamed(path, below.openRead(real.get()));
    }
    DiskFile file = below.openRead(path);
    try {
      ByteBuffer head = ByteBuffer.allocate(Packing.HEAD_BYTES);
      int count = Math.max(0, file.read(head, 0));
      Optional<Packing> packing = Packing.of(Arrays.copyOf(head.array(), count));
      if (packing.isEmpty()) {
        return file;
      }
      file.close();
      DiskFile content = unpacked.get(key(path));
      if (content == null) {
        content = unpack(path, unpacking(path, packing.get()));
        unpacked.put(key(path), content);
      }
      return new Unpacked(path, content);
    } catch (IOException | RuntimeException failure) {
      file.close();
      throw failure;
    }
  }

  private static Path key(Path path) {
    return path.toAbsolutePath().normalize();
  }

  private Unpacking unpacking(Path path, Packing packing) {
    return packed.computeIfAbsent(key(path), _ -> new Unpacking(path, packing));
  }

  private boolean holdsMember(Path path) throws IOException {
    Unpacking known = packed.get(key(path));
    if (known != null) {
      return known.holdsMember();
    }
    if (listed.contains(key(path).getParent())
        || !Files.isRegularFile(path)
        || !Files.isReadable(path)) {
      return false;
    }
    return Packing.find(path).filter(form -> unpacking(path, form).holdsMember()).isPresent();
  }

  /// {@return where a path below the archive of a member really is}
  private Optional<Path> findInMember(Path path) throws IOException {
    Path archive = Files.exists(path) ? null : path.getParent();
    while (archive != null && !Files.exists(archive)) {
      archive = archive.getParent();
    }
    if (archive == null || !holdsMember(archive) || !key(path).startsWith(key(archive))) {
      return Optional.empty();
    }
    return Optional.of(dataDir(archive).resolve(key(archive).relativize(key(path))));
  }

  private Path dataDir(Path archive) throws IOException {
    Scratch scratch = members.get(key(archive));
    if (scratch == null) {
      scratch = unpackMember(archive, Objects.requireNonNull(packed.get(key(archive))));
      members.put(key(archive), scratch);
    }
    return scratch.pathOf(DATA_DIR);
  }

  private Scratch unpackMember(Path archive, Unpacking unpacking) throws IOException {
    Scratch scratch = folders.newScratch();
    try {
      Path dataDir = scratch.pathOf(DATA_DIR);
      scratch.requireRoom(unpacking.memberBytes(), "the unpacked " + archive);
      listener.hear(
          new PointRemark.Unpacking(
              archive, unpacking.packing(), dataDir.resolveSibling(""), unpacking.memberBytes()));
      unpacking.memberInto(scratch.disk(), MemberDir.of(dataDir), listener.progress());
      return scratch;
    } catch (IOException | RuntimeException failure) {
      scratch.close();
      throw failure;
    } finally {
      listener.stepsEnded();
    }
  }

  private DiskFile unpack(Path path, Unpacking unpacking) throws IOException {
    if (unpacking.holdsMember()) {
      throw new UnsupportedException(
          path + " holds a data directory, not a snapshot",
          "for its db without its log, name " + ShellWord.of(MemberDir.of(path).db()));
    }
    try {
      return unpacking.into(bytes -> target(path, unpacking.packing(), bytes), listener.progress());
    } finally {
      listener.stepsEnded();
    }
  }

  private Unpacking.Target target(Path path, Packing packing, long expected) throws IOException {
    List<String> looked = new ArrayList<>();
    for (Path folder : folders.all()) {
      long free = Room.freeBytes(folder);
      if (free - Unpacking.SPARE_BYTES >= expected) {
        listener.hear(new PointRemark.Unpacking(path, packing, folder, expected));
        Path name = Files.createTempFile(folder, ".fireweed-", ".unpacked");
        try {
          return new Unpacking.Target(folder, below.openWrite(name));
        } finally {
          below.delete(name);
        }
      }
      looked.add(folder + " has " + Humanize.bytes(free));
    }
    throw new NoRoomToUnpackException(
        Advice.of(
                "%s: unpacked it takes %s, and %s\nhint: name a folder with room: "
                    .formatted(
                        path,
                        Humanize.bytes(expected),
                        looked.isEmpty()
                            ? "no temporary folder is on a disk"
                            : String.join(", ", looked) + " free"))
            .runAgainWith("TMPDIR=DIR")
            .and("; or unpack it there: " + packing.unpacking(path)));
  }

  @Override
  public synchronized void close() throws IOException {
    for (DiskFile file : unpacked.values()) {
      file.close();
    }
    unpacked.clear();
    for (Scratch scratch : members.values()) {
      scratch.close();
    }
    members.clear();
  }

  /// A file under the name by which it was asked for.
  private static class Renamed extends LayeredFile {
    private final Path path;

    Renamed(Path path, DiskFile content) {
      super(content);
      this.path = path;
    }

    @Override
    public Path path() {
      return path;
    }
  }

  /// The unpacked content under the name of the packed file. It needs no lock, because no other
  /// process can see it. The disk closes it.
  private static final class Unpacked extends Renamed {
    Unpacked(Path path, DiskFile content) {
      super(path, content);
    }

    @Override
    public void lock(LockMode mode) {}

    @Override
    public void lockRange() {}

    @Override
    public boolean isRangeLocked() {
      return false;
    }

    @Override
    public void close() {}
  }
}
