package io.fireweed.archive.object;

import com.github.luben.zstd.util.Native;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.host.TemporaryFolders;
import java.io.File;
import java.util.ArrayList;
import java.util.List;

/// Loads the native part of zstd, also where `/tmp` is full, read-only or mounted `noexec`.
///
/// The library is unpacked into a file that is removed as soon as it is loaded.
public final class ZstdLibrary {
  private ZstdLibrary() {}

  /// To be called before any class of zstd is used; costs nothing from the second time on.
  ///
  /// @throws UnavailableException if no folder will do
  public static synchronized void load() {
    if (Native.isLoaded()) {
      return;
    }
    List<String> reasons = new ArrayList<>();
    for (String folder : TemporaryFolders.all()) {
      try {
        Native.load(new File(folder));
        return;
      } catch (LinkageError e) {
        reasons.add(folder + " (" + FailureText.of(e).lines().findFirst().orElse("") + ")");
      }
    }
    throw new UnavailableException(
        "cannot load the zstd library from any of these folders: " + String.join(", ", reasons),
        "set TMPDIR to a writable folder that is not mounted noexec");
  }
}
