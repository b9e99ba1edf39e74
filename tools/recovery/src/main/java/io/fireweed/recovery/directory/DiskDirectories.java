package io.fireweed.recovery.directory;

import io.fireweed.archive.compare.GracePeriods;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Label;
import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.format.bbolt.DbFile;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.datadir.InUse;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.datadir.RecoveryMark;
import io.fireweed.format.disk.AtomicFile;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.FileOwner;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.schema.DbMembers;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.schema.MemberRow;
import io.fireweed.format.schema.MetaRows;
import io.fireweed.format.schema.hash.HashKv;
import io.fireweed.format.wal.LenientWal;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.format.wal.WalSurvey;
import io.fireweed.format.wal.WalWriter;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.MountTable;
import io.fireweed.host.Room;
import io.fireweed.host.time.FileClock;
import io.fireweed.recovery.process.RunningMember;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Roster;
import io.fireweed.restore.v2.LoggedMembers;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Reads a member's directories on a real disk, and replaces their content.
///
/// The data directory and the WAL directory themselves are never renamed, because either may be a
/// mount point. Only their content moves. The old content goes to `<directory>.before-<tag>` beside
/// the directory, or to `before-<tag>` inside a mount point. The new member is built in a folder at
/// the same level.
///
/// The new log is moved in last. Until then no file in place has the new member's id, so a command
/// that was killed can safely build the member again. The note `.fireweed-node` in the data
/// directory tells the next command that it may do so.
public final class DiskDirectories implements Directories {
  private static final String NOTE = ".fireweed-node";
  private static final String NOTE_KIND = "node";

  private final Disk disk;
  private final MemberDir place;
  private final Consumer<String> skipped;
  private final LogEnds logEnds;

  /// Correcting the members of a db reads its whole log, and a command asks for them many times.
  private final Map<Map.Entry<MemberDir, DbMembers>, DbMembers> correctedMembers =
      new ConcurrentHashMap<>();

  /// Creates a reader that gives no warnings. That is enough for callers that read only the
  /// member's identity and locks, because those methods throw on every failure.
  public DiskDirectories(Disk disk, MemberDir place) {
    this(disk, place, _ -> {});
  }

  /// @param skipped receives a warning for each file or folder that exists but cannot be read
  public DiskDirectories(Disk disk, MemberDir place, Consumer<String> skipped) {
    this.disk = disk;
    this.place = place;
    this.skipped = skipped;
    this.logEnds = new LogEnds(disk, new FileClock());
  }

  private boolean hasSeparateWalDir() {
    return !place.equals(MemberDir.of(place.dataDir()));
  }

  @Override
  public boolean isDbHeld() throws IOException {
    return disk.exists(place.snapDir())
        && MemberDir.of(place.dataDir(), place.snapDir().resolve("no-log")).inUse(disk)
            instanceof InUse.Held;
  }

  @Override
  public boolean isLogHeld() throws IOException {
    return !segments(place).isEmpty()
        && MemberDir.of(place.walDir(), place.walDir()).inUse(disk) instanceof InUse.Held;
  }

  @Override
  public boolean isInUse(MemberDir at) throws IOException {
    return (disk.exists(at.memberDir()) || !segments(at).isEmpty())
        && at.inUse(disk) instanceof InUse.Held;
  }

  @Override
  public MemberDir place() {
    return place;
  }

  @Override
  public Optional<WalMetadata> findIdentity(MemberDir at) throws IOException {
    for (Path file : segments(at).reversed()) {
      Optional<WalMetadata> found =
          LenientWal.findMetadata(disk, file)
              .or(() -> LenientWal.scanSegment(disk, file, _ -> {}).metadata());
      if (found.isPresent()) {
        return found;
      }
    }
    return Optional.empty();
  }

  @Override
  public Optional<WalMetadata> findWholeIdentity() throws IOException {
    return disk.exists(place.snapDir()) ? findIdentity() : Optional.empty();
  }

  @Override
  public Optional<Roster> findRoster() throws IOException {
    Optional<WalMetadata> identity = findIdentity();
    if (identity.isEmpty() || !disk.exists(place.db())) {
      return Optional.empty();
    }
    try (DbFile file = DbFile.open(disk, place.db());
        ReadTx tx = file.read()) {
      return Optional.of(
          new Roster(
              identity.get().clusterId(),
              HashKv.currentRevision(tx),
              MetaRows.of(tx).consistentIndex().orElse(0L),
              votersOf(tx, place)));
    } catch (Fault unreadable) {
      reportUnreadableDb(place, FailureText.of(unreadable));
      return Optional.empty();
    }
  }

  private List<Peer> votersOf(ReadTx tx, MemberDir at) throws IOException {
    DbMembers stored = DbMembers.of(tx);
    DbMembers known = correctedMembers.get(Map.entry(at, stored));
    if (known == null) {
      known = LoggedMembers.correct(stored, disk, at);
      correctedMembers.put(Map.entry(at, stored), known);
    }
    return votersOf(known.rows());
  }

  public static List<Peer> votersOf(List<MemberRow> members) {
    return members.stream()
        .filter(row -> row.role() == MemberRow.Role.VOTER && !row.name().isEmpty())
        .map(Peer::of)
        .toList();
  }

  @Override
  public List<Peer> findVoters(MemberDir at) throws IOException {
    if (!Files.isReadable(at.db())) {
      if (Files.exists(at.db())) {
        reportUnreadableDb(at, "permission denied");
      }
      return List.of();
    }
    try (DbFile file = DbFile.open(disk, at.db());
        ReadTx tx = file.read()) {
      return votersOf(tx, at);
    } catch (Fault unreadable) {
      reportUnreadableDb(at, FailureText.of(unreadable));
      return List.of();
    }
  }

  /// Warns only if the member is stopped. A running member may overwrite pages while they are being
  /// read, which looks like damage.
  private void reportUnreadableDb(MemberDir at, String cause) {
    if (RunningMember.all().stream().noneMatch(member -> member.runsOn(at))) {
      skipped.accept(
          "the member list and revision in " + at.dataDir() + " were not checked: " + cause);
    }
  }

  @Override
  public boolean isRecent(MemberDir at, Instant time) throws IOException {
    Path written =
        NearbyDirectories.isLoneLog(at)
            ? segments(at).stream().max(Comparator.naturalOrder()).orElse(at.db())
            : at.db();
    return !Files.exists(written)
        || Files.getLastModifiedTime(written)
            .toInstant()
            .plus(GracePeriods.MOVED_DIRECTORY)
            .isAfter(time);
  }

  @Override
  public List<Instant> logTimes() throws IOException {
    List<Instant> times = new ArrayList<>();
    for (Path file : segments(place)) {
      try {
        BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
        times.add(attributes.creationTime().toInstant());
        times.add(attributes.lastModifiedTime().toInstant());
      } catch (NoSuchFileException purged) {
        // The running member has just purged this segment.
      }
    }
    // A file system that does not record creation times may report 1970.
    return times.stream().filter(Instant.EPOCH::isBefore).sorted().toList();
  }

  @Override
  public List<MemberDir> nearby(List<MemberDir> former) throws IOException {
    return new NearbyDirectories(new FolderSearch(place, skipped)).find(former);
  }

  @Override
  public Optional<StrayDb> findStray(List<Peer> voters) throws IOException {
    return StrayDb.findFurthest(disk, new FolderSearch(place, skipped), nearby(List.of()), voters);
  }

  @Override
  public Optional<Path> findStrayLog() throws IOException {
    for (Path folder : List.of(place.walDir(), place.memberDir(), place.dataDir())) {
      for (Path file : Files.isDirectory(folder) ? disk.list(folder) : List.<Path>of()) {
        if (String.valueOf(file.getFileName()).matches(".*\\p{XDigit}{16}-\\p{XDigit}{16}.*")
            && !file.toString().endsWith(".snap")
            && !segments(place).contains(file)) {
          return Optional.of(file);
        }
      }
    }
    return Optional.empty();
  }

  @Override
  public Optional<RecoveryMark> findMark() throws IOException {
    return RecoveryMark.find(disk, place);
  }

  @Override
  public void deleteMark() throws IOException {
    RecoveryMark.delete(disk, place);
  }

  private List<Path> segments(MemberDir at) throws IOException {
    return Files.isDirectory(at.walDir())
        ? disk.list(at.walDir()).stream().filter(file -> file.toString().endsWith(".wal")).toList()
        : List.of();
  }

  @Override
  public long logEnd(MemberDir at) throws IOException {
    List<Path> segments = segments(at);
    return segments.isEmpty() ? 0 : logEnds.of(at.walDir(), segments);
  }

  @Override
  public Optional<RaftPosition> findRaftPosition() throws IOException {
    Optional<Roster> db = findRoster();
    if (db.isEmpty()) {
      return Optional.empty();
    }
    WalSurvey log = LenientWal.scan(disk, place.walDir());
    return Optional.of(
        new RaftPosition(
            log.log().lastTerm().orElse(0),
            log.committedIndex(),
            db.get().index() - db.get().revision()));
  }

  @Override
  public Optional<MemberDir> findRemains() throws IOException {
    if (!hasRemains(place)) {
      return Optional.empty();
    }
    // The log may be on another disk, while that of the data directory is not mounted.
    LinkTargets.requireLinked(place.dataDir());
    LinkTargets.requireLinked(place.memberDir());
    return Optional.of(place);
  }

  @Override
  public boolean hasRemains(MemberDir at) throws IOException {
    return !segments(at).isEmpty() || (disk.exists(at.db()) && !isDbUnused(at));
  }

  /// An etcd that finds no cluster to join leaves a db in which nothing was ever written.
  private boolean isDbUnused(MemberDir at) throws IOException {
    if (disk.list(at.snapDir()).size() > 1) {
      return false;
    }
    try (DbFile file = DbFile.open(disk, at.db());
        ReadTx tx = file.read()) {
      for (EtcdBucket bucket : List.of(EtcdBucket.KEY, EtcdBucket.MEMBERS)) {
        if (tx.findBucket(bucket.bytes()).filter(rows -> rows.cursor().first()).isPresent()) {
          return false;
        }
      }
      return MetaRows.of(tx).consistentIndex().orElse(0L) == 0;
    } catch (Fault damaged) {
      return false;
    }
  }

  /// Refuses if the disks have no room for a new member beside the old member, or if the
  /// directories are nested so that their content cannot be swapped.
  ///
  /// @param placedBytes how much of the new db is already on the data disk
  /// @param scratch the temporary folder in which the old db is salvaged and the restore point is
  ///   rebuilt
  public void requireRoom(long dbBytes, long placedBytes, Path scratch) throws IOException {
    if (hasSeparateWalDir()
        && (place.walDir().startsWith(place.memberDir())
            || place.dataDir().startsWith(place.walDir()))) {
      throw new RefusedException(
          Code.WRONG_SETTING,
          "cannot replace this member's files: member.wal-dir %s is inside %s, or contains it"
              .formatted(place.walDir(), place.memberDir()),
          Advice.of("restore this member by hand: ")
              .run("fireweed restore REPO@latest --members MEMBERS --output-dir NEW"));
    }
    long size = Math.max(dbBytes, disk.exists(place.db()) ? Files.size(place.db()) : 0);
    Map<Long, Long> needed = new HashMap<>();
    for (Map.Entry<Path, Long> part :
        List.of(
            Map.entry(place.dataDir(), Math.max(0, size - placedBytes)),
            Map.entry(place.walDir(), WalWriter.SEGMENT_BYTES),
            Map.entry(scratch, size))) {
      Room.require(
          part.getKey(),
          needed.merge(Room.device(part.getKey()), part.getValue(), Long::sum),
          "the new member beside the old one; nothing was stopped",
          "free some; TMPDIR names the disk for temporary files");
    }
  }

  /// {@return the folder in which a db can be built for the new member, with the space that must
  /// stay free there for [#requireRoom]}
  public Scratch.Destination destination() throws IOException {
    Path around = sibling(place.dataDir(), NearbyDirectories.STAGE).resolveSibling("");
    return new Scratch.Destination(
        Room.nearestExisting(around),
        1,
        WalWriter.SEGMENT_BYTES + (Files.exists(place.db()) ? Files.size(place.db()) : 0));
  }

  /// {@return the place in which to build the new member, after deleting what an earlier attempt
  /// left there}
  public MemberDir clearStage() throws IOException {
    createOwned(place.dataDir());
    Path data = sibling(place.dataDir(), NearbyDirectories.STAGE);
    disk.deleteTree(data);
    if (!hasSeparateWalDir()) {
      return MemberDir.of(data);
    }
    createOwned(place.walDir());
    disk.deleteTree(sibling(place.walDir(), NearbyDirectories.STAGE));
    return MemberDir.of(data, sibling(place.walDir(), NearbyDirectories.STAGE));
  }

  private void createOwned(Path directory) throws IOException {
    Path parent = directory.resolveSibling("");
    LinkTargets.requireLinked(directory);
    if (!disk.exists(directory)) {
      createOwned(parent);
      // The directory gets its owner under a temporary name, so that a crash cannot leave it with
      // the wrong owner.
      Path unnamed = parent.resolve("." + directory.getFileName() + AtomicFile.PART);
      disk.createDirectories(unnamed);
      Ownership.copy(disk, directory, unnamed);
      disk.rename(unnamed, directory);
      disk.forceDirectory(parent);
    }
  }

  @Override
  public List<Path> replace(MemberDir stage, String tag) throws IOException {
    Path oldMember = MemberDir.of(sibling(place.dataDir(), BEFORE + tag)).memberDir();
    Ownership.copy(disk, disk.exists(oldMember) ? oldMember : place.memberDir(), stage.memberDir());
    List<Path> kept = new ArrayList<>();
    if (hasSeparateWalDir()) {
      Path oldWal = sibling(place.walDir(), BEFORE + tag);
      Ownership.copy(
          disk,
          segments(place).isEmpty() && disk.exists(oldWal) ? oldWal : place.walDir(),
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
    if (hasSeparateWalDir()) {
      move(segments(stage), place.walDir());
    }
    return kept;
  }

  /// A separate WAL directory is moved first, so after a crash only the log may have been moved.
  @Override
  public Optional<MemberDir> findMovedAside(String tag) throws IOException {
    Path data = sibling(place.dataDir(), BEFORE + tag);
    boolean hasMoved = disk.exists(MemberDir.of(data).memberDir());
    if (hasSeparateWalDir()
        && disk.exists(place.walDir())
        && disk.exists(sibling(place.walDir(), BEFORE + tag))) {
      return Optional.of(
          MemberDir.of(hasMoved ? data : place.dataDir(), sibling(place.walDir(), BEFORE + tag)));
    }
    return Optional.of(MemberDir.of(data)).filter(_ -> hasMoved);
  }

  private Optional<Path> putAside(Path directory, List<Path> entries, String tag)
      throws IOException {
    if (entries.isEmpty()) {
      return Optional.empty();
    }
    for (int round = 1; ; round++) {
      Path aside = sibling(directory, BEFORE + tag + (round == 1 ? "" : "-" + round));
      if (entries.stream()
          .noneMatch(entry -> Files.exists(aside.resolve(String.valueOf(entry.getFileName()))))) {
        disk.createDirectories(aside);
        copyAccess(directory, aside);
        move(entries, aside);
        disk.forceDirectory(directory);
        return Optional.of(aside);
      }
    }
  }

  /// Gives the directory with the old files the owner and mode of the original, so that etcd can
  /// use it if the operator moves it back.
  private static void copyAccess(Path directory, Path aside) throws IOException {
    try {
      FileOwner.copyWithMode(directory, aside);
    } catch (FileSystemException forbidden) {
      // Only root can change the owner, and the new member works without this change.
    }
  }

  private void move(List<Path> entries, Path into) throws IOException {
    for (Path entry : entries) {
      disk.rename(entry, into.resolve(String.valueOf(entry.getFileName())));
    }
    disk.forceDirectory(into);
  }

  /// {@return a path on the same mount as a directory, so that the directory's content can be moved
  /// there by renaming} The path is beside the directory, or inside it if it is a mount point or
  /// its parent is not writable.
  private static Path sibling(Path directory, String word) throws IOException {
    boolean exists = Files.exists(directory);
    Path real = exists ? directory.toRealPath() : directory;
    return exists && (isMountPoint(real) || !Files.isWritable(real.resolveSibling("")))
        ? real.resolve(word)
        : real.resolveSibling(real.getFileName() + "." + word);
  }

  /// A bind mount can have the same device as its parent, so the mount table is read too.
  private static boolean isMountPoint(Path real) throws IOException {
    return !Files.getAttribute(real, "unix:dev")
            .equals(Files.getAttribute(real.resolveSibling(""), "unix:dev"))
        || MountTable.read().isMountPoint(real);
  }

  @Override
  public Path notePath() {
    return place.dataDir().resolve(NOTE);
  }

  @Override
  public void deleteNote() throws IOException {
    disk.delete(notePath());
  }

  @Override
  public Optional<Note> findNote() throws IOException {
    Path file = notePath();
    try {
      Label label =
          Label.decode(Bytes.of(Files.readAllBytes(file)), NOTE_KIND, Keys.NONE, file.toString());
      return Optional.of(
          new Note(label.text("plan"), label.text("unstarted"), label.all("peer-url")));
    } catch (NoSuchFileException none) {
      return Optional.empty();
    } catch (CorruptException damaged) {
      skipped.accept(
          "cannot tell whether an interrupted command has left this directory unfinished: "
              + FailureText.of(damaged));
      return Optional.empty();
    }
  }

  @Override
  public void writeNote(Note note) throws IOException {
    createOwned(place.dataDir());
    overwrite(
        disk,
        notePath(),
        Label.of(NOTE_KIND)
            .with("plan", note.plan())
            .with("unstarted", note.unstarted())
            .withAll("peer-url", note.peerUrls())
            .encode(Keys.NONE));
  }

  public static void overwrite(Disk disk, Path path, Bytes content) throws IOException {
    try (AtomicFile file = AtomicFile.replacing(disk, path)) {
      file.file().write(content.buffer(), 0);
      file.publish();
    }
  }

  @Override
  public void finish() throws IOException {
    MemberDir _ = clearStage();
    disk.delete(notePath());
  }
}
