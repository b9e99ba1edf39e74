package io.fireweed.restore.doctor;

import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.datadir.MemberFile;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.FileKind;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.text.ShellWord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Collectors;

/// Looks at names, kinds and modes, without opening a file.
final class DirectoryExam {
  private static final Set<PosixFilePermission> OWNER =
      EnumSet.of(
          PosixFilePermission.OWNER_READ,
          PosixFilePermission.OWNER_WRITE,
          PosixFilePermission.OWNER_EXECUTE);

  private static final Set<PosixFilePermission> OWNER_OF_FILE =
      EnumSet.of(PosixFilePermission.OWNER_READ, PosixFilePermission.OWNER_WRITE);
  private static final int SHOWN = 3;

  private final Disk disk;
  private final Chart chart;

  DirectoryExam(Disk disk, Chart chart) {
    this.disk = disk;
    this.chart = chart;
  }

  void run() throws IOException {
    MemberDir place = chart.place();
    modes(List.of(place.dataDir(), place.memberDir(), place.snapDir(), place.walDir()));
    List<MemberFile> files = place.files(disk);
    files.forEach(this::look);
    List<Path> inside = new ArrayList<>(List.of(place.snapDir(), place.walDir()));
    files.stream().map(MemberFile::path).forEach(inside::add);
    try {
      owners(inside);
    } catch (UnsupportedOperationException notPosix) {
      // This file system has no owners and no modes.
    }
  }

  /// A repair or defragmentation that runs as root leaves files that etcd's user cannot open.
  private void owners(List<Path> inside) throws IOException {
    Path member = chart.place().memberDir();
    if (disk.kind(member) != FileKind.DIRECTORY) {
      return;
    }
    UserPrincipal owner = Files.getOwner(member);
    List<String> foreign = new ArrayList<>();
    List<String> closed = new ArrayList<>();
    for (Path path : inside) {
      FileKind kind = disk.kind(path);
      if (kind != FileKind.DIRECTORY && kind != FileKind.REGULAR) {
        continue;
      }
      UserPrincipal found = Files.getOwner(path);
      if (!found.equals(owner)) {
        foreign.add(path + " of " + found.getName());
      }
      Set<PosixFilePermission> mode = Files.getPosixFilePermissions(path);
      if (!mode.containsAll(kind == FileKind.DIRECTORY ? OWNER : OWNER_OF_FILE)) {
        closed.add(path + " with " + PosixFilePermissions.toString(mode));
      }
    }
    if (!foreign.isEmpty()) {
      chart.warn(
          Cause.OTHER_OWNER,
          "%s belongs to %s, but these have another owner: %s"
              .formatted(member, owner.getName(), some(foreign)),
          Advice.of(
              "chown -R %s %s".formatted(ShellWord.of(owner.getName()), ShellWord.of(member))));
    }
    if (!closed.isEmpty()) {
      chart.warn(
          Cause.CLOSED_MODE,
          "the owner cannot read and write " + some(closed),
          Advice.of("chmod -R u+rwX " + ShellWord.of(member)));
    }
  }

  private static String some(List<String> all) {
    String shown = all.stream().limit(SHOWN).collect(Collectors.joining(", "));
    return all.size() > SHOWN ? shown + " and " + (all.size() - SHOWN) + " more" : shown;
  }

  private void look(MemberFile file) {
    Path path = file.path();
    switch (file.role()) {
      case DB,
          WAL_SEGMENT,
          RAFT_SNAPSHOT,
          WAL_PREALLOCATED,
          RECEIVED_DB,
          DURABLE_MARK,
          OF_RECOVERY -> {}
      case PARTIAL_DB ->
          chart.note(
              Cause.LEFTOVER, path + ": a db that was being received; etcd deletes it at start");
      case UNFINISHED_DEFRAG ->
          chart.note(Cause.LEFTOVER, path + ": an unfinished defrag; etcd deletes it at start");
      case SET_ASIDE ->
          chart.warn(
              Cause.LEFTOVER,
              path + ": etcd found it damaged and put it aside",
              Advice.of("keep it: what was lost may be in it"));
      case WRITE_PROBE ->
          chart.note(Cause.LEFTOVER, path + ": left by a check whether the directory is writable");
      case WRONG_KIND ->
          chart.damage(
              Cause.WRONG_KIND,
              path + " is a directory or a device, not a file",
              Advice.of("move it away, or copy the real file back"));
      case FOREIGN -> foreign(path);
    }
  }

  private void foreign(Path path) {
    String name = String.valueOf(path.getFileName());
    if (name.equals("lost+found")) {
      return;
    }
    if (name.contains(".tmp") || name.contains(".part") || name.contains(".salvage")) {
      chart.note(Cause.LEFTOVER, path + ": a file of unfinished work, not in use");
    } else if (name.startsWith("wal.broken") || name.endsWith(".broken")) {
      chart.warn(
          Cause.LEFTOVER,
          path + ": put aside as damaged",
          Advice.of("keep it: what was lost may be in it"));
    } else {
      chart.note(Cause.LEFTOVER, path + ": not a file of etcd");
    }
  }

  private void modes(List<Path> directories) throws IOException {
    StringJoiner open = new StringJoiner(", ");
    StringJoiner command = new StringJoiner(" ", "chmod 700 ", "");
    for (Path directory : directories) {
      if (disk.kind(directory) == FileKind.DIRECTORY && isOpen(directory)) {
        open.add(directory.toString());
        command.add(directory.toString());
      }
    }
    if (open.length() > 0) {
      chart.note(
          Cause.OPEN_MODE,
          "the mode should be rwx------ for: " + open,
          Advice.of(command.toString()));
    }
  }

  private static boolean isOpen(Path directory) throws IOException {
    try {
      return !Files.getPosixFilePermissions(directory).equals(OWNER);
    } catch (UnsupportedOperationException notPosix) {
      return false;
    }
  }
}
