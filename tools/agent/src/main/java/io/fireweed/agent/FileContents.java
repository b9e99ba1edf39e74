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

/// Digests of some files, which show later whether their contents have changed. Modification times
/// cannot show that, because Kubernetes rewrites every file of a ConfigMap or Secret when one of
/// them changes.
record FileContents(Map<Path, String> digests) {
  /// A larger file, such as the etcd program for drills, is compared by its [FileStamp] instead.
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
      // The code that uses the file reports that it is unreadable.
      return "";
    }
  }
}
