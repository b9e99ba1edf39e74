package io.fireweed.restore.v2;

import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.DiskFile;
import io.fireweed.format.disk.FileKind;
import io.fireweed.format.disk.LayeredDisk;
import io.fireweed.format.disk.LayeredFile;
import io.fireweed.format.disk.LockMode;
import io.fireweed.format.wal.SegmentMoment;
import io.fireweed.format.wal.SegmentName;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Shows the directory of a running member as it was at one moment, without its locks, and without
/// the files that it changes in place. The `.snap` files are listed first, so none is ahead of the
/// log.
final class RunningDisk extends LayeredDisk {
  private final Set<Path> hidden;
  private final Map<Path, List<Path>> listings = new HashMap<>();
  private final Map<Path, SegmentMoment> growing = new HashMap<>();

  RunningDisk(Disk below, MemberDir place) throws IOException {
    super(below);
    this.hidden = Set.of(place.db(), place.durableMark());
    for (Path directory : List.of(place.snapDir(), place.walDir())) {
      if (below.kind(directory) == FileKind.DIRECTORY) {
        listings.put(directory, below.list(directory));
      }
    }
    Optional<Path> last =
        listings.getOrDefault(place.walDir(), List.of()).stream()
            .filter(path -> SegmentName.find(String.valueOf(path.getFileName())).isPresent())
            .max(Path::compareTo);
    if (last.isPresent()) {
      try (DiskFile file = below.openRead(last.get())) {
        growing.put(last.get(), SegmentMoment.of(file));
      }
    }
  }

  @Override
  public DiskFile openRead(Path path) throws IOException {
    SegmentMoment moment = growing.get(path);
    return moment == null ? super.openRead(path) : moment.show(super.openRead(path));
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
    List<Path> then = listings.get(directory);
    return (then == null ? super.list(directory) : then)
        .stream().filter(path -> !hidden.contains(path)).toList();
  }
}
