package io.fireweed.recovery.settings;

import io.fireweed.archive.object.Head;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.host.MountTable;
import io.fireweed.host.RunsIn;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.machine.LastSeenMember;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// The disks that a member's directories were on. One that is not mounted looks like a wiped one,
/// and only what the backups noted tells the two apart.
public final class Mounts {
  private static final String NOTE = "mount";

  private Mounts() {}

  static Head into(Head head, MemberDir place) throws IOException {
    return head.withNotes(
        NOTE,
        RunsIn.of(System.getenv()) == RunsIn.MACHINE
            ? of(place)
            : withoutVolumes(of(place), MountTable.read()));
  }

  /// In a container every volume begins another device. It is a disk of the machine only if it is a
  /// whole file system, or lies within another volume.
  static List<String> withoutVolumes(List<String> mounts, MountTable table) {
    return mounts.stream()
        .filter(
            mount ->
                table.isWholeDisk(Path.of(mount))
                    || !table.isOnRoot(Path.of(mount).resolveSibling("")))
        .toList();
  }

  /// Refuses a directory that lacks what the backups have, where a disk was mounted for it.
  public static void requireMounted(CommandContext context) throws IOException {
    MemberDir place = context.machine().place();
    Optional<Head> last =
        context.backups().catalog().folders().stream()
            .filter(folder -> folder.machine().equals(context.machine().id()))
            .flatMap(folder -> folder.head().stream())
            .max(Comparator.comparing(Head::reached))
            .filter(
                head ->
                    LastSeenMember.find(head)
                        .map(LastSeenMember::place)
                        .equals(Optional.of(place)));
    Optional<String> gone =
        last.stream()
            .flatMap(head -> head.notes(NOTE).stream())
            .filter(mount -> !of(place).contains(mount))
            .findFirst();
    // A backup in a container sees other mounts than its machine, so the data has the last word.
    if (gone.isPresent()
        && context
            .directories()
            .findRoster()
            .filter(db -> db.revision() >= last.orElseThrow().revision())
            .isEmpty()) {
      throw new Finding(
              Code.DISK_NOT_MOUNTED,
              "%s may only look lost: this machine's last backup saw a disk mounted at %s, and none is mounted there now"
                  .formatted(place.dataDir(), gone.get()),
              "mount it, and run the command again. If that disk is lost, mount a new one; or add --directory use, which loses the writes that only it holds")
          .refusal();
    }
  }

  /// {@return the mount points above its directories, but for the root}
  ///
  /// They go by devices, since the sandbox of a systemd unit has mounts of its own.
  private static List<String> of(MemberDir place) {
    List<String> mounts = new ArrayList<>();
    for (Path directory : List.of(place.dataDir(), place.walDir())) {
      try {
        for (Path at = MountTable.nearestReal(directory);
            at.getParent() != null;
            at = at.getParent()) {
          if (!Files.getAttribute(at, "unix:dev")
              .equals(Files.getAttribute(at.getParent(), "unix:dev"))) {
            mounts.add(at.toString());
          }
        }
      } catch (IOException hidden) {
        // A run that may not look there notes nothing.
      }
    }
    return mounts.stream().distinct().toList();
  }
}
