package io.fireweed.restore.cluster;

import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.DiskFile;
import io.fireweed.format.disk.FileKind;
import io.fireweed.format.text.RawWords;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;

/// A file that marks its directory as the work of an unfinished restore.
///
/// It holds the path of the hidden directory whose `member` the restore moves into place last. The
/// mark is valid as long as `member` is still in that hidden directory. So one rename finishes any
/// number of members.
final class UnfinishedMark {
  private static final int MAX_BYTES = 16 << 10;

  private UnfinishedMark() {}

  static void write(DiskFile mark, Path last) throws IOException {
    mark.write(ByteBuffer.wrap(RawWords.bytes(last)), 0);
    mark.force();
  }

  /// {@return the hidden directory of the member that goes last, if the mark exists and is valid}
  static Optional<Path> find(Disk disk, Path mark) throws IOException {
    if (disk.kind(mark) != FileKind.REGULAR) {
      return Optional.empty();
    }
    try (DiskFile file = disk.openRead(mark)) {
      if (file.size() == 0 || file.size() > MAX_BYTES) {
        return Optional.empty();
      }
      byte[] text = new byte[(int) file.size()];
      file.readFully(ByteBuffer.wrap(text), 0);
      Path last = RawWords.path(RawWords.text(text));
      return disk.exists(MemberDir.of(last).memberDir()) ? Optional.of(last) : Optional.empty();
    } catch (IllegalArgumentException noPath) {
      return Optional.empty();
    }
  }
}
