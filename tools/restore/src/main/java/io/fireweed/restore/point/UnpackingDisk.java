package io.fireweed.restore.point;

import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.DiskFile;
import io.fireweed.format.disk.LayeredDisk;
import io.fireweed.format.disk.LayeredFile;
import io.fireweed.format.disk.LockMode;
import io.fireweed.format.disk.SequentialFile;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.text.Humanize;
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
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The file system, on which a snapshot that is packed or in an archive reads as if it were not.
///
/// It is unpacked when it is first read, into a file that has no name any more: whatever ends the
/// program, nothing stays behind.
public final class UnpackingDisk extends LayeredDisk implements AutoCloseable {
  private final Disk below;
  private final List<Path> folders;
  private final PointListener listener;
  private final Map<Path, DiskFile> unpacked = new HashMap<>();

  public UnpackingDisk(Disk below, ScratchFolders folders, PointListener listener) {
    super(below);
    this.below = below;
    this.folders = folders.all();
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
  public synchronized DiskFile openRead(Path path) throws IOException {
    DiskFile file = below.openRead(path);
    try {
      ByteBuffer head = ByteBuffer.allocate(Packing.HEAD_BYTES);
      int count = Math.max(0, file.read(head, 0));
      Optional<Packing> packing = Packing.of(Arrays.copyOf(head.array(), count));
      if (packing.isEmpty()) {
        return file;
      }
      file.close();
      Path key = path.toAbsolutePath().normalize();
      DiskFile content = unpacked.get(key);
      if (content == null) {
        content = unpack(path, packing.get());
        unpacked.put(key, content);
      }
      return new Unpacked(path, content);
    } catch (IOException | RuntimeException failure) {
      file.close();
      throw failure;
    }
  }

  private DiskFile unpack(Path path, Packing packing) throws IOException {
    try {
      Unpacking.Unpacked content =
          new Unpacking(path, packing)
              .into(bytes -> target(path, packing, bytes), listener.progress());
      content.caveat().ifPresent(text -> listener.hear(new PointRemark.BackupInDoubt(text)));
      return content.file();
    } finally {
      listener.stepsEnded();
    }
  }

  private Unpacking.Target target(Path path, Packing packing, long expected) throws IOException {
    List<String> looked = new ArrayList<>();
    for (Path folder : folders) {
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
  }

  /// The content under the name of the packed file. Nobody else can see it, so nobody is locked
  /// out, and the disk closes it.
  private static final class Unpacked extends LayeredFile {
    private final Path path;

    Unpacked(Path path, DiskFile content) {
      super(content);
      this.path = path;
    }

    @Override
    public Path path() {
      return path;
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
