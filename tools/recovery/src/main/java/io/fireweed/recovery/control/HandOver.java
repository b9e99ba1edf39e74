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

/// Changes the owner of a member that root has built to the user as whom etcd runs. It can safely
/// be repeated.
///
/// On a new disk, the parent directories belong to root too. Such a directory gets a new owner only
/// if it denies etcd access and holds nothing but the member's files, so that a mistyped setting
/// never changes the owner of a directory such as `/var/lib`.
record HandOver(Disk disk, MemberDir place, FileOwner.Account account) {
  private static final int SEARCH = 01;
  private static final int ALL = 07;

  /// Matches the names that mkfs, etcd and Fireweed create in or beside a member's directories.
  private static final Pattern OURS =
      Pattern.compile(
          "lost\\+found|member|\\.?fireweed-.*|.*\\.(wal|tmp|broken)|(.*\\.)?(%s.*|%s)"
              .formatted(Directories.BEFORE, NearbyDirectories.STAGE));

  /// {@return the directories that etcd still cannot write to, because they hold other files and so
  /// have kept their owner}
  List<Path> run() throws IOException {
    MemberDir real = MemberDir.of(place.dataDir().toRealPath(), place.walDir().toRealPath());
    for (Path file : disk.list(real.walDir())) {
      if (file.toString().endsWith(".wal")) {
        FileOwner.giveTree(file, account);
      }
    }
    List<Path> closed = new ArrayList<>();
    for (Path directory : List.of(real.walDir(), real.dataDir())) {
      if (!grantAccess(directory, ALL, real)) {
        closed.add(directory);
      }
    }
    for (Path directory : List.of(real.walDir(), real.dataDir(), place.dataDir(), place.walDir())) {
      for (Path above = directory.getParent(); above != null; above = above.getParent()) {
        // A parent that keeps its owner is not reported, because an access control list or a
        // supplementary group may still let etcd through.
        boolean _ = grantAccess(above.toRealPath(), SEARCH, real);
      }
    }
    FileOwner.giveTree(real.memberDir(), account);
    return closed;
  }

  /// Gives a directory to etcd's user if that is both needed and safe. Returns whether etcd has the
  /// rights afterwards.
  private boolean grantAccess(Path directory, int rights, MemberDir real) throws IOException {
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
