package io.fireweed.format.disk;

import io.fireweed.format.fault.RefusedException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/// Reads a small file that a person has named, such as settings or a key. The name may be a
/// mistake, and lead to a db or to an endless device.
public final class SmallFiles {
  public static final int MAX_BYTES = 1 << 20;

  private SmallFiles() {}

  /// @throws RefusedException if the file has more than [#MAX_BYTES]
  public static byte[] read(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(MAX_BYTES + 1);
      if (bytes.length > MAX_BYTES) {
        throw new RefusedException(
            file + " is larger than the limit of " + MAX_BYTES + " bytes",
            "check that this is the file that you mean");
      }
      return bytes;
    }
  }
}
