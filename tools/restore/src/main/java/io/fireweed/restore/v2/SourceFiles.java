package io.fireweed.restore.v2;

import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.restore.salvage.Survivor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Keeps outputs out of directories in which etcd, or a later command, would mistake them for a
/// member's files.
final class SourceFiles {
  private SourceFiles() {}

  /// Refuses an output in `member`, `snap` or the log of a source, by whichever name.
  static void requireApart(RecoveredTree tree, Path output) throws IOException {
    Path real = real(output);
    for (Survivor survivor : tree.survivors()) {
      MemberDir place = survivor.place();
      Path snap =
          Files.exists(place.memberDir()) ? place.snapDir() : place.dataDir().resolve("snap");
      for (Path own : List.of(place.memberDir(), snap, place.walDir())) {

        if (real.startsWith(real(own))) {
          throw new RefusedException(
              "cannot write " + output + " among the member's files in " + own,
              "name another one; what is read is never changed");
        }
      }
    }
  }

  /// Follows links as far as the path exists.
  private static Path real(Path path) throws IOException {
    Path absolute = path.toAbsolutePath();
    Path parent = absolute.getParent();
    return parent == null || Files.exists(absolute)
        ? absolute.toRealPath()
        : real(parent).resolve(absolute.getFileName()).normalize();
  }
}
