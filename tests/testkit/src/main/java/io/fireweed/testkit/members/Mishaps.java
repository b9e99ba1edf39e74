package io.fireweed.testkit.members;

import io.fireweed.format.datadir.MemberDir;
import io.fireweed.testkit.members.Exhibit.Harm;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/// What happens to directories between the crash and the salvage.
final class Mishaps {
  private static final int SECTOR = 512;
  private static final int BLOCK = 4096;

  private final VirtualDisk disk;
  private final SplittableRandom random;
  private final Consumer<String> story;

  Mishaps(VirtualDisk disk, SplittableRandom random, Consumer<String> story) {
    this.disk = disk;
    this.random = random;
    this.story = story;
  }

  private static MemberDir places(Exhibit exhibit) {
    return MemberDir.of(exhibit.path());
  }

  private List<Path> segments(Exhibit exhibit) {
    return disk.filesBelow(places(exhibit).walDir()).stream()
        .filter(path -> path.toString().endsWith(".wal"))
        .toList();
  }

  void loseDb(Exhibit exhibit) {
    for (Path file : disk.filesBelow(places(exhibit).snapDir())) {
      if (file.toString().endsWith("db")) {
        disk.deleteTree(file);
      }
    }
    story.accept(exhibit + ": the dbs are lost");
  }

  Exhibit loseLog(Exhibit exhibit) {
    disk.deleteTree(places(exhibit).walDir());
    story.accept(exhibit + ": the log is lost");
    return exhibit.with(Harm.PLAIN);
  }

  /// The last blocks with content were never written.
  Exhibit loseLastBlocks(Exhibit exhibit) throws IOException {
    Optional<Path> last = segments(exhibit).stream().reduce((_, next) -> next);
    if (last.isEmpty()) {
      return exhibit;
    }
    byte[] bytes = disk.bytes(last.get());
    int end = end(bytes);
    int unit = random.nextBoolean() ? SECTOR : BLOCK;
    int from = Math.max(0, (end - 1) / unit * unit - random.nextInt(2) * unit);
    Arrays.fill(bytes, from, bytes.length, (byte) 0);
    disk.put(last.get(), bytes);
    story.accept(
        "%s: zeros from %d on in %s, whose records ended at %d"
            .formatted(exhibit, from, last.get().getFileName(), end));
    return exhibit.with(Harm.HIDDEN);
  }

  /// {@return where the zeros begin that a segment ends with}
  private static int end(byte[] bytes) {
    int end = bytes.length;
    while (end > 0 && bytes[end - 1] == 0) {
      end--;
    }
    return end;
  }

  /// The file is shorter than it was.
  Exhibit cut(Exhibit exhibit) throws IOException {
    List<Path> segments = segments(exhibit);
    if (segments.isEmpty()) {
      return exhibit;
    }
    Path last = segments.getLast();
    byte[] bytes = disk.bytes(last);
    int size = random.nextInt(end(bytes) + 1);
    disk.put(last, Arrays.copyOf(bytes, size));
    story.accept("%s: %s is cut at %d".formatted(exhibit, last.getFileName(), size));
    return exhibit.with(Harm.PLAIN);
  }

  /// A sector holds something else.
  Exhibit tearLog(Exhibit exhibit) throws IOException {
    List<Path> segments = segments(exhibit);
    if (segments.isEmpty()) {
      return exhibit;
    }
    tear(exhibit, segments.get(random.nextInt(segments.size())));
    return exhibit.with(Harm.PLAIN);
  }

  void tearDb(Exhibit exhibit) throws IOException {
    Path db = places(exhibit).db();
    if (disk.exists(db)) {
      tear(exhibit, db);
    }
  }

  private void tear(Exhibit exhibit, Path file) throws IOException {
    byte[] bytes = disk.bytes(file);
    int at = random.nextInt(Math.max(1, end(bytes))) / SECTOR * SECTOR;
    for (int i = at; i < Math.min(bytes.length, at + SECTOR); i++) {
      bytes[i] = (byte) random.nextInt();
    }
    disk.put(file, bytes);
    story.accept("%s: noise at %d of %s".formatted(exhibit, at, file.getFileName()));
  }

  /// The newest segment is gone.
  Exhibit loseLastSegment(Exhibit exhibit) {
    List<Path> segments = segments(exhibit);
    if (segments.size() < 2) {
      return exhibit;
    }
    disk.deleteTree(segments.getLast());
    story.accept("%s: %s is lost".formatted(exhibit, segments.getLast().getFileName()));
    return exhibit.with(Harm.PLAIN);
  }

  /// The oldest segment is gone. What it held may be in the db.
  void loseFirstSegment(Exhibit exhibit) {
    List<Path> segments = segments(exhibit);
    if (segments.size() > 1) {
      disk.deleteTree(segments.getFirst());
      story.accept("%s: %s is lost".formatted(exhibit, segments.getFirst().getFileName()));
    }
  }

  void loseRaftSnapshots(Exhibit exhibit) {
    for (Path file : disk.filesBelow(places(exhibit).snapDir())) {
      if (file.toString().endsWith(".snap")) {
        disk.deleteTree(file);
        story.accept("%s: %s is lost".formatted(exhibit, file.getFileName()));
      }
    }
  }

  /// A log from somewhere else takes the place of one, beside the db that is there.
  Exhibit copyLog(Exhibit from, Exhibit to) {
    if (segments(from).isEmpty()) {
      return to;
    }
    disk.deleteTree(places(to).walDir());
    disk.copyFrom(disk, places(from).walDir(), places(to).walDir());
    story.accept("%s: its log is now a copy of that in %s".formatted(to, from));
    return new Exhibit(to.path(), from.member(), from.life(), from.harm());
  }

  /// A db from somewhere else takes the place of one.
  void copyDb(Exhibit from, Exhibit to) throws IOException {
    Path source = places(from).db();
    if (disk.exists(source)) {
      disk.put(places(to).db(), disk.bytes(source));
      story.accept("%s: its db is now a copy of that in %s".formatted(to, from));
    }
  }

  void swapDbs(Exhibit one, Exhibit other) throws IOException {
    Path here = places(one).db();
    Path there = places(other).db();
    if (disk.exists(here) && disk.exists(there)) {
      byte[] bytes = disk.bytes(here);
      disk.put(here, disk.bytes(there));
      disk.put(there, bytes);
      story.accept("%s and %s: their dbs are swapped".formatted(one, other));
    }
  }
}
