package io.fireweed.recovery.control;

import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.FileOwner;
import io.fireweed.recovery.directory.Directories;
import io.fireweed.recovery.directory.NearbyDirectories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Gives a member that root has built to the user as whom etcd runs. It may be repeated.
///
/// On a new disk the directories around the member are root's too. One of them changes its owner
/// only if it keeps etcd out and holds nothing but the member's files, so that a mistyped setting
/// never gives away a directory such as `/var/lib`.
record HandOver(Disk disk, MemberDir place, FileOwner.Account account) {
  private static final int SEARCH = 01;
  private static final int ALL = 07;

  /// What mkfs, etcd and Fireweed put into a member's directories, or beside them.
  private static final Pattern OURS =
      Pattern.compile(
          "lost\\+found|member|\\.?fireweed-.*|.*\\.(wal|tmp|broken)|(.*\\.)?(%s.*|%s)"
              .formatted(Directories.BEFORE, NearbyDirectories.STAGE));

  /// {@return the directories that hold other files, and still keep etcd from writing}
  List<Path> run() throws IOException {
    MemberDir real = MemberDir.of(place.dataDir().toRealPath(), place.walDir().toRealPath());
    for (Path file : disk.list(real.walDir())) {
      if (file.toString().endsWith(".wal")) {
        FileOwner.giveTree(file, account);
      }
    }
    List<Path> closed = new ArrayList<>();
    for (Path directory : List.of(real.walDir(), real.dataDir())) {
      if (!open(directory, ALL, real)) {
        closed.add(directory);
      }
    }
    for (Path directory : List.of(real.walDir(), real.dataDir(), place.dataDir(), place.walDir())) {
      for (Path above = directory.getParent(); above != null; above = above.getParent()) {
        // An access list or a further group may let etcd through one that stays as it is.
        boolean _ = open(above.toRealPath(), SEARCH, real);
      }
    }
    FileOwner.giveTree(real.memberDir(), account);
    return closed;
  }

  /// {@return whether etcd has those rights to a directory now}
  private boolean open(Path directory, int rights, MemberDir real) throws IOException {
    PosixFileAttributes owner = Files.readAttributes(directory, PosixFileAttributes.class);
    int mode = (int) Files.getAttribute(directory, "unix:mode");
    if (owner.owner().equals(account.user())
        || ((owner.group().equals(account.group()) ? mode >> 3 : mode) & rights) == rights) {
      return true;
    }
    if (!disk.list(directory).stream().allMatch(entry -> isOurs(entry, real))) {
      return false;
    }
    FileOwner.give(directory, account);
    return true;
  }

  private boolean isOurs(Path entry, MemberDir real) {
    return OURS.matcher(Objects.toString(entry.getFileName())).matches()
        || Stream.of(real.dataDir(), real.walDir(), place.dataDir(), place.walDir())
            .anyMatch(directory -> directory.startsWith(entry));
  }
}
