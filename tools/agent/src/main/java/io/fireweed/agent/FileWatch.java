package io.fireweed.agent;

import io.fireweed.net.tls.FileStamp;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// Notices when some files have changed. It is not thread-safe.
///
/// An editor does not write a file in one instant, and a certificate and its key are not replaced
/// together. So a change counts only when two calls of [#look] in a row have seen the same files.
final class FileWatch {
  private record Look(List<Path> files, List<FileStamp> stamps) {
    static Look at(List<Path> files) {
      return new Look(List.copyOf(files), FileStamp.of(files));
    }
  }

  private Optional<Look> read = Optional.empty();
  private Optional<Look> last = Optional.empty();
  private boolean isSteady;

  /// Records the present state of the files. A file that has appeared or disappeared is a change
  /// too.
  void look(List<Path> files) {
    Optional<Look> before = last;
    last = Optional.of(Look.at(files));
    isSteady = last.equals(before);
  }

  /// {@return whether the last two calls of [#look] have seen the same state}
  boolean isSteady() {
    return isSteady;
  }

  /// {@return whether the files are steady, and have changed since [#noteReading]}
  boolean hasChanged() {
    return isSteady && !last.equals(read);
  }

  /// {@return whether the files have changed since [#noteReading], steady or not}
  boolean differsNow(List<Path> files) {
    return !read.equals(Optional.of(Look.at(files)));
  }

  /// Records that the caller is about to read the files, as [#look] last saw them.
  void noteReading() {
    read = last;
  }
}
