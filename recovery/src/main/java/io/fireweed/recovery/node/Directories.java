package io.fireweed.recovery.node;

import io.fireweed.archive.Room;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Label;
import io.fireweed.format.datadir.InUse;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.AtomicFile;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.DiskFile;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.wal.LenientWal;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.format.wal.WalWriter;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// A member's directories, and the way from the old ones to new ones.
///
/// The data directory and the WAL directory themselves stay, since either may be a mount point;
/// their content moves. The old content goes to `<directory>.before-<tag>` beside it, or to
/// `before-<tag>` inside a mount point, and the new is built in such a place too.
///
/// The log moves in last. Until then nothing here has the new member's id, so a killed command may
/// build it all again; `.fireweed-node` in the data directory says that it may.
final class Directories {
  private static final String NOTE = ".fireweed-node";
  private static final String NOTE_KIND = "node";
  private static final String STAGE = "fireweed-new";
  private static final String BEFORE = "before-";

  private final Disk disk;
  private final MemberDir place;

  Directories(Disk disk, MemberDir place) {
    this.disk = disk;
    this.place = place;
  }

  Disk disk() {
    return disk;
  }

  private boolean hasWalApart() {
    return !place.equals(MemberDir.of(place.dataDir()));
  }

  boolean isInUse() throws IOException {
    return (disk.exists(place.memberDir()) || !segments(disk, place).isEmpty())
        && place.inUse(disk) instanceof InUse.Held;
  }

  /// {@return the member and cluster whose log is here}
  Optional<WalMetadata> findIdentity() throws IOException {
    return findIdentity(disk, place);
  }

  static Optional<WalMetadata> findIdentity(Disk disk, MemberDir at) throws IOException {
    return segments(disk, at).reversed().stream()
        .flatMap(file -> LenientWal.scanSegment(disk, file, _ -> {}).metadata().stream())
        .findFirst();
  }

  /// {@return the same if the rest of the member is here too}
  Optional<WalMetadata> findWholeIdentity() throws IOException {
    return disk.exists(place.snapDir()) ? findIdentity() : Optional.empty();
  }

  private static List<Path> segments(Disk disk, MemberDir at) throws IOException {
    return Files.isDirectory(at.walDir())
        ? disk.list(at.walDir()).stream().filter(file -> file.toString().endsWith(".wal")).toList()
        : List.of();
  }

  /// {@return the index of the last entry of the log; 0 without one}
  long logEnd() throws IOException {
    return segments(disk, place).isEmpty()
        ? 0
        : LenientWal.scan(disk, place.walDir()).log().lastIndex();
  }

  /// {@return the member's files, if any is left}
  Optional<MemberDir> findRemains() throws IOException {
    if (!disk.exists(place.db()) && segments(disk, place).isEmpty()) {
      return Optional.empty();
    }
    // A log on another disk may be all that is left.
    make(place.dataDir());
    make(place.memberDir());
    return Optional.of(place);
  }

  /// Refuses disks on which a new member does not fit beside the old one.
  ///
  /// @param scratch where the old db is salvaged, and the point is built again
  void requireRoom(long dbBytes, Path scratch) throws IOException {
    if (hasWalApart()
        && (place.walDir().startsWith(place.memberDir())
            || place.dataDir().startsWith(place.walDir()))) {
      throw new RefusedException(
          "member.wal-dir expected outside "
              + place.memberDir()
              + " and not around it, found "
              + place.walDir(),
          "restore this member with: fireweed restore");
    }
    long size = Math.max(dbBytes, disk.exists(place.db()) ? Files.size(place.db()) : 0);
    Map<FileStore, Long> needed = new HashMap<>();
    for (Map.Entry<Path, Long> part :
        List.of(
            Map.entry(place.dataDir(), size),
            Map.entry(place.walDir(), WalWriter.SEGMENT_BYTES),
            Map.entry(scratch, size))) {
      Room.require(
          part.getKey(),
          needed.merge(Room.disk(part.getKey()), part.getValue(), Long::sum),
          "the new member beside the old one; nothing was stopped",
          "free some; TMPDIR names the disk for temporary files");
    }
  }

  /// {@return where to build; nothing is there}
  MemberDir clearStage() throws IOException {
    make(place.dataDir());
    Path data = side(place.dataDir(), STAGE);
    disk.deleteTree(data);
    if (!hasWalApart()) {
      return MemberDir.of(data);
    }
    make(place.walDir());
    disk.deleteTree(side(place.walDir(), STAGE));
    return MemberDir.of(data, side(place.walDir(), STAGE));
  }

  private void make(Path directory) throws IOException {
    Path parent = directory.resolveSibling("");
    if (!disk.exists(directory)) {
      make(parent);
      // It has its owner before it has its name.
      Path unnamed = parent.resolve("." + directory.getFileName() + AtomicFile.PART);
      disk.createDirectories(unnamed);
      Ownership.copy(disk, directory, unnamed);
      disk.rename(unnamed, directory);
      disk.forceDirectory(parent);
    }
  }

  /// Puts the old member aside and the one that was built in its place. {@return where the old is}
  List<Path> replace(MemberDir stage, String tag) throws IOException {
    Path oldMember = MemberDir.of(side(place.dataDir(), BEFORE + tag)).memberDir();
    Ownership.copy(disk, disk.exists(oldMember) ? oldMember : place.memberDir(), stage.memberDir());
    List<Path> kept = new ArrayList<>();
    if (hasWalApart()) {
      Path oldWal = side(place.walDir(), BEFORE + tag);
      Ownership.copy(
          disk,
          segments(disk, place).isEmpty() && disk.exists(oldWal) ? oldWal : place.walDir(),
          stage.walDir());
      putAside(
              place.walDir(),
              disk.list(place.walDir()).stream().filter(Files::isRegularFile).toList(),
              tag)
          .ifPresent(kept::add);
    }
    putAside(place.dataDir(), Stream.of(place.memberDir()).filter(Files::exists).toList(), tag)
        .ifPresent(kept::addFirst);
    move(List.of(stage.memberDir()), place.dataDir());
    if (hasWalApart()) {
      move(segments(disk, stage), place.walDir());
    }
    return kept;
  }

  /// {@return the member that was first put aside under a tag} Its log moves before the rest.
  Optional<MemberDir> findKept(String tag) throws IOException {
    Path data = side(place.dataDir(), BEFORE + tag);
    boolean hasMoved = disk.exists(MemberDir.of(data).memberDir());
    if (hasWalApart()
        && disk.exists(place.walDir())
        && disk.exists(side(place.walDir(), BEFORE + tag))) {
      return Optional.of(
          MemberDir.of(hasMoved ? data : place.dataDir(), side(place.walDir(), BEFORE + tag)));
    }
    return Optional.of(MemberDir.of(data)).filter(_ -> hasMoved);
  }

  private Optional<Path> putAside(Path directory, List<Path> entries, String tag)
      throws IOException {
    if (entries.isEmpty()) {
      return Optional.empty();
    }
    for (int round = 1; ; round++) {
      Path aside = side(directory, BEFORE + tag + (round == 1 ? "" : "-" + round));
      if (entries.stream()
          .noneMatch(entry -> Files.exists(aside.resolve(String.valueOf(entry.getFileName()))))) {
        disk.createDirectories(aside);
        move(entries, aside);
        disk.forceDirectory(directory);
        return Optional.of(aside);
      }
    }
  }

  private void move(List<Path> entries, Path into) throws IOException {
    for (Path entry : entries) {
      disk.rename(entry, into.resolve(String.valueOf(entry.getFileName())));
    }
    disk.forceDirectory(into);
  }

  /// {@return a place to and from which the content of a directory can be renamed}
  private static Path side(Path directory, String word) throws IOException {
    Path real = directory.toRealPath();
    return isMountPoint(real) || !Files.isWritable(real.resolveSibling(""))
        ? real.resolve(word)
        : real.resolveSibling(real.getFileName() + "." + word);
  }

  /// A bind mount has the device of its parent, and only the kernel's table tells it.
  private static boolean isMountPoint(Path real) throws IOException {
    Path table = Path.of("/proc/self/mountinfo");
    String written = real.toString().replace("\\", "\\134").replace(" ", "\\040");
    return !Files.getAttribute(real, "unix:dev")
            .equals(Files.getAttribute(real.resolveSibling(""), "unix:dev"))
        || (Files.isReadable(table)
            && new String(Files.readAllBytes(table), StandardCharsets.UTF_8)
                .lines()
                .anyMatch(line -> line.split(" ")[4].equals(written)));
  }

  /// What an unfinished command has left for the next. It is lost together with the disk.
  ///
  /// @param unstarted the token of a build that no member has started from; empty if one may have
  /// @param peerUrls which no cluster knows between a member's removal and its addition
  record Note(String plan, String unstarted, List<String> peerUrls) {
    /// {@return whether the old member was stopped for the plan, and nothing has taken its place}
    boolean isOfStop() {
      return peerUrls.isEmpty();
    }
  }

  Path notePath() {
    return place.dataDir().resolve(NOTE);
  }

  /// Lets the guard know without the store that a plan counts on this member's being stopped.
  void keepStopped(String plan) throws IOException {
    if (findNote().filter(note -> !note.unstarted().isEmpty()).isEmpty()) {
      keep(new Note(plan, "", List.of()));
    }
  }

  Optional<Note> findNote() throws IOException {
    Path file = notePath();
    try {
      Label label =
          Label.decode(Bytes.of(Files.readAllBytes(file)), NOTE_KIND, Keys.NONE, file.toString());
      return Optional.of(
          new Note(label.text("plan"), label.text("unstarted"), label.all("peer-url")));
    } catch (NoSuchFileException | CorruptException none) {
      return Optional.empty();
    }
  }

  void keep(Note note) throws IOException {
    make(place.dataDir());
    overwrite(
        notePath(),
        Label.of(NOTE_KIND)
            .with("plan", note.plan())
            .with("unstarted", note.unstarted())
            .withAll("peer-url", note.peerUrls())
            .encode(Keys.NONE));
  }

  void overwrite(Path path, Bytes content) throws IOException {
    Path part = path.resolveSibling(path.getFileName() + AtomicFile.PART);
    disk.delete(part);
    try (DiskFile file = disk.create(part)) {
      file.write(content.buffer(), 0);
      file.force();
    }
    disk.replace(part, path);
    disk.forceDirectory(path.resolveSibling(""));
  }

  /// Removes what only an unfinished command needs.
  void finish() throws IOException {
    MemberDir _ = clearStage();
    disk.delete(notePath());
  }
}
