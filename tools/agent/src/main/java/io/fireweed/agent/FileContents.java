package io.fireweed.agent;

import io.fireweed.format.checksum.Sha256Trailer;
import io.fireweed.net.tls.FileStamp;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// What some files hold, for comparison with an earlier time. Their times cannot tell that, because
/// Kubernetes writes every file of a ConfigMap or Secret anew when one of them changes.
record FileContents(Map<Path, String> digests) {
  /// A larger file, such as the program of a drill, is known by its [FileStamp].
  private static final long MAX_BYTES = 1 << 20;

  static FileContents of(Collection<Path> files) {
    return new FileContents(
        files.stream().distinct().collect(Collectors.toMap(file -> file, FileContents::digest)));
  }

  private static String digest(Path file) {
    try {
      if (!Files.isRegularFile(file)) {
        return "";
      }
      return Files.size(file) > MAX_BYTES
          ? FileStamp.of(List.of(file)).toString()
          : Sha256Trailer.of(MemorySegment.ofArray(Files.readAllBytes(file))).toHex();
    } catch (IOException unread) {
      // Whoever needs the file reports that.
      return "";
    }
  }
}
