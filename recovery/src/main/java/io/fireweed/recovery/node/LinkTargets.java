package io.fireweed.recovery.node;

import io.fireweed.archive.object.Head;
import io.fireweed.format.datadir.MemberDir;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// Where symbolic links led to a member's directories. `rm -rf DIR` takes only the link, and leaves
/// the member's last writes there.
final class LinkTargets {
  private static final String NOTE = "real-dir";

  private LinkTargets() {}

  static Head into(Head head, MemberDir place) {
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

  static Optional<MemberDir> find(Head head) {
    List<String> paths = head.notes(NOTE);
    try {
      return paths.size() == 2
          ? Optional.of(MemberDir.of(Path.of(paths.getFirst()), Path.of(paths.getLast())))
          : Optional.empty();
    } catch (InvalidPathException odd) {
      return Optional.empty();
    }
  }
}
