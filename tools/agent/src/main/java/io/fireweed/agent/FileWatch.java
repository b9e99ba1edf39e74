package io.fireweed.agent;

import io.fireweed.net.tls.FileStamp;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// Notices when some files have changed. For one thread.
///
/// An editor does not write a file at one instant, and a certificate and its key are not replaced
/// at one instant either. So a change counts when it has stood from one look to the next.
final class FileWatch {
  private record Look(List<Path> files, List<FileStamp> stamps) {}

  private Optional<Look> read = Optional.empty();
  private Optional<Look> last = Optional.empty();
  private boolean isSteady;

  /// Looks at the files. A file that has come or gone is a change too.
  void look(List<Path> files) {
    Optional<Look> before = last;
    last = Optional.of(new Look(List.copyOf(files), FileStamp.of(files)));
    isSteady = last.equals(before);
  }

  /// {@return whether the last two looks have found the same}
  boolean isSteady() {
    return isSteady;
  }

  /// {@return whether the files are steady, and differ from those that were read}
  boolean hasChanged() {
    return isSteady && !last.equals(read);
  }

  /// Notes that the files of the last look are about to be read.
  void noteReading() {
    read = last;
  }
}
