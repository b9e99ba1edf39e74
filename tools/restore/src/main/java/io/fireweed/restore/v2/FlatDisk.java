package io.fireweed.restore.v2;

import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.DiskFile;
import io.fireweed.format.disk.FileKind;
import io.fireweed.format.disk.LayeredDisk;
import io.fireweed.format.fault.NotFoundException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Shows a directory that has `snap` and `wal` at its top as if they were in `member`.
final class FlatDisk extends LayeredDisk {
  private final List<MemberDir> flat = new ArrayList<>();

  FlatDisk(Disk below) {
    super(below);
  }

  /// {@return the place under which this disk shows a directory of either layout}
  MemberDir admit(MemberDir place) throws IOException {
    Path top = place.dataDir();
    if (top.endsWith("member/snap") || top.endsWith("member/wal")) {
      throw new NotFoundException(
          top + " is only a part of a member's data directory",
          "give the directory above it: v2 keys are in both snap and wal");
    }
    if (kind(top) != FileKind.DIRECTORY
        || exists(place.memberDir())
        || !(exists(top.resolve("snap")) || exists(top.resolve("wal")))) {
      return place;
    }
    flat.add(place);
    return place.equals(MemberDir.of(top)) ? MemberDir.of(top, top.resolve("wal")) : place;
  }

  private Path real(Path path) {
    for (MemberDir place : flat) {
      if (path.startsWith(place.memberDir())) {
        return place.dataDir().resolve(place.memberDir().relativize(path));
      }
    }
    return path;
  }

  @Override
  protected DiskFile layered(DiskFile file) {
    return file;
  }

  @Override
  public DiskFile openRead(Path path) throws IOException {
    return super.openRead(real(path));
  }

  @Override
  public FileKind kind(Path path) throws IOException {
    return super.kind(real(path));
  }

  @Override
  public List<Path> list(Path directory) throws IOException {
    return super.list(real(directory));
  }
}
