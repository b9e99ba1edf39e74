package io.fireweed.recovery.v2;

import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.DiskFile;
import io.fireweed.format.disk.FileKind;
import io.fireweed.format.disk.LayeredDisk;
import io.fireweed.format.disk.LayeredFile;
import io.fireweed.format.disk.LockMode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/// Shows the directory of a running member without its locks, and without the files that it changes
/// in place. The log only grows, and checksums tell what of it was read whole.
final class RunningDisk extends LayeredDisk {
  private final Set<Path> hidden;

  RunningDisk(Disk below, MemberDir place) {
    super(below);
    this.hidden = Set.of(place.db(), place.durableMark());
  }

  @Override
  protected DiskFile layered(DiskFile file) {
    return new LayeredFile(file) {
      @Override
      public void lock(LockMode mode) {}

      @Override
      public boolean isRangeLocked() {
        return false;
      }
    };
  }

  @Override
  public FileKind kind(Path path) throws IOException {
    return hidden.contains(path) ? FileKind.ABSENT : super.kind(path);
  }

  @Override
  public List<Path> list(Path directory) throws IOException {
    return super.list(directory).stream().filter(path -> !hidden.contains(path)).toList();
  }
}
