package io.fireweed.archive.copy;

import io.fireweed.archive.catalog.ShortListing;
import io.fireweed.archive.object.Repository;
import io.fireweed.format.checksum.Sha256Trailer;
import io.fireweed.format.disk.AtomicFile;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.text.ShellWord;
import io.fireweed.format.wire.Bytes;
import io.fireweed.store.ObjectStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// Remembers in the work directory that a place has held this machine's protected copy.
///
/// A mount point without its disk looks like a place for a new copy. Only something outside the
/// copy can show the difference after a reboot.
public final class KnownCopy {
  private final String location;
  private final String source;
  private final Path workDir;
  private final Path file;
  private volatile boolean wasSeen;

  /// @param location that of the copy; of its parameters, only the endpoint makes it another place
  public KnownCopy(Path workDir, String location, String source) {
    String place = location.replaceAll("[?&](?!endpoint=)[^&]*", "").replace('&', '?');
    this.location = location;
    this.source = source;
    this.workDir = workDir;
    this.file =
        workDir.resolve(
            "copy-"
                + Sha256Trailer.of(Bytes.ofUtf8(place).segment()).slice(0, 8).toHex()
                + ".seen");
  }

  /// Notes that the copy is there.
  public void remember() {
    wasSeen = true;
    if (Files.exists(file)) {
      return;
    }
    try {
      Disk disk = LocalDisk.allowingShares();
      disk.createDirectories(workDir);
      try (AtomicFile fresh = AtomicFile.create(disk, file)) {
        fresh.publish();
      }
    } catch (Fault | IOException unwritable) {
      // Copying matters more than this note, and the next round tries again.
    }
  }

  /// {@return whether the copy has been there, and is not now}
  ///
  /// @param state what the store has now
  public boolean isGone(ObjectStore copy, Optional<CopyState> state) throws IOException {
    return state.isPresent()
        ? isEmptied(copy, state.get())
        : (wasSeen || Files.exists(file)) && ShortListing.isEmpty(copy, CopierFolder.PATH);
  }

  /// {@return whether only the copier's records are left} `rm -r COPY/*` spares their folder.
  static boolean isEmptied(ObjectStore copy, CopyState state) throws IOException {
    return state.level().isPresent()
        && !copy.exists(Repository.MARK)
        && FileList.of(copy).bases("").findAny().isEmpty();
  }

  /// {@return the words for a copy that is gone}
  public Finding gone() {
    return new Finding(
        Code.BACKUPS_NOT_FOUND,
        "the protected copy in " + location + " is gone, or was emptied; nothing is copied for now",
        Advice.of(
                "mount its disk, or check its bucket. If the copy is lost for good, begin a new one: ")
            .run(
                "fireweed init "
                    + ShellWord.of(location)
                    + " --copy-from "
                    + ShellWord.of(source)
                    + " -c FILE"));
  }
}
