package io.fireweed.recovery.directory;

import io.fireweed.archive.object.Head;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.RefusedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// Records in a machine's head where symbolic links to the member's directories led. `rm -rf DIR`
/// deletes only such a link, so the member's last writes may survive at its target.
public final class LinkTargets {
  private static final String NOTE = "real-dir";

  private LinkTargets() {}

  public static Head recordIn(Head head, MemberDir place) {
    try {
      MemberDir real = MemberDir.of(place.dataDir().toRealPath(), place.walDir().toRealPath());
      return head.withNotes(
          NOTE,
          real.equals(place)
              ? List.of()
              : List.of(real.dataDir().toString(), real.walDir().toString()));
    } catch (IOException hidden) {
      return head;
    }
  }

  public static Optional<MemberDir> find(Head head) {
    List<String> paths = head.notes(NOTE);
    try {
      return paths.size() == 2
          ? Optional.of(MemberDir.of(Path.of(paths.getFirst()), Path.of(paths.getLast())))
          : Optional.empty();
    } catch (InvalidPathException odd) {
      return Optional.empty();
    }
  }

  /// Refuses if one of the member's directories is a symbolic link whose target is missing.
  public static void requireLinked(MemberDir place) throws IOException {
    for (Path link : List.of(place.dataDir(), place.memberDir(), place.snapDir(), place.walDir())) {
      requireLinked(link);
    }
  }

  static void requireLinked(Path directory) throws IOException {
    if (Files.isSymbolicLink(directory) && !Files.exists(directory)) {
      throw new RefusedException(
          Code.DISK_NOT_MOUNTED,
          "%s is a link to %s, which is not there"
              .formatted(directory, Files.readSymbolicLink(directory)),
          "mount that disk; if it is lost, make that directory anew. Then run the command again");
    }
  }
}
