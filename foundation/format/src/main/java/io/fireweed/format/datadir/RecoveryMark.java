package io.fireweed.format.datadir;

import io.fireweed.format.disk.AtomicFile;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.DiskFile;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// `member/recovery.mark`: this directory was built by a recovery that is not known to be over.
///
/// ```
/// fireweed recovery 1
/// plan 5c0ffee15c0ffee1
/// member m1
/// machine 3d1219c7c4c5404aaa1f6d2a48adfda4
/// awaits m1
/// awaits m2
/// ```
///
/// UTF-8, at most [#MAX_BYTES]; unknown lines are passed over. Go's etcd ignores the file.
///
/// @param member the name for which the directory was built: under another it is a copy
/// @param machine the id of the machine on which it was built
/// @param awaited the names of the members that must be in before clients are let in
public record RecoveryMark(String plan, String member, String machine, List<String> awaited) {
  public static final String NAME = "recovery.mark";
  private static final String FIRST_LINE = "fireweed recovery 1";
  private static final int MAX_BYTES = 1 << 16;

  public RecoveryMark {
    awaited = List.copyOf(awaited);
  }

  public static Path path(MemberDir place) {
    return place.memberDir().resolve(NAME);
  }

  /// @throws CorruptException if there is a file that is no mark
  public static Optional<RecoveryMark> find(Disk disk, MemberDir place) throws IOException {
    try (DiskFile file = disk.openRead(path(place))) {
      byte[] text = new byte[(int) Math.min(file.size(), MAX_BYTES)];
      file.readFully(ByteBuffer.wrap(text), 0);
      List<String> lines = new String(text, StandardCharsets.UTF_8).lines().toList();
      if (lines.indexOf(FIRST_LINE) != 0
          || file.size() > MAX_BYTES
          || text[text.length - 1] != '\n'
          || Stream.of("plan", "member", "machine")
              .anyMatch(field -> values(lines, field).size() != 1)) {
        throw new CorruptException(
            path(place) + ": this file is damaged, or is not the mark of a recovery",
            "if that recovery is over, delete the file");
      }
      return Optional.of(
          new RecoveryMark(
              values(lines, "plan").getFirst(),
              values(lines, "member").getFirst(),
              values(lines, "machine").getFirst(),
              values(lines, "awaits")));
    } catch (NoSuchFileException absent) {
      return Optional.empty();
    }
  }

  private static List<String> values(List<String> lines, String field) {
    return lines.stream()
        .filter(line -> line.startsWith(field + " "))
        .map(line -> line.substring(field.length() + 1))
        .toList();
  }

  public void write(Disk disk, MemberDir place) throws IOException {
    String text =
        "%s\nplan %s\nmember %s\nmachine %s\n%s"
            .formatted(
                FIRST_LINE,
                plan,
                member,
                machine,
                awaited.stream()
                    .map(name -> "awaits " + name + "\n")
                    .collect(Collectors.joining()));
    try (AtomicFile file = AtomicFile.create(disk, path(place))) {
      file.file().write(Bytes.ofUtf8(text).buffer(), 0);
      file.publish();
    }
  }

  /// Removes it for good: one that came back after a power cut would wait for every member again.
  public static void delete(Disk disk, MemberDir place) throws IOException {
    disk.delete(path(place));
    disk.forceDirectory(place.memberDir());
  }
}
