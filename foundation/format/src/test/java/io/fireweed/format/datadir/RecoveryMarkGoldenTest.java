package io.fireweed.format.datadir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.CorruptException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("formats")
class RecoveryMarkGoldenTest {
  private static final String TEXT =
      """
      fireweed recovery 1
      plan 5c0ffee15c0ffee1
      member grün 1
      machine 3d1219c7
      awaits grün 1
      awaits m2
      """;
  private static final RecoveryMark MARK =
      new RecoveryMark("5c0ffee15c0ffee1", "grün 1", "3d1219c7", List.of("grün 1", "m2"));

  private final Disk disk = new LocalDisk();
  private final MemberDir place;

  RecoveryMarkGoldenTest(@TempDir Path folder) throws IOException {
    place = MemberDir.of(folder);
    Files.createDirectories(place.memberDir());
  }

  @Test
  void itIsWrittenReadAndDeleted() throws IOException {
    MARK.write(disk, place);
    assertThat(Files.readString(place.dataDir().resolve("member/recovery.mark"))).isEqualTo(TEXT);
    assertThat(RecoveryMark.find(disk, place)).contains(MARK);
    RecoveryMark.delete(disk, place);
    assertThat(RecoveryMark.find(disk, place)).isEmpty();
  }

  @Test
  void unknownLinesArePassedOverUpToTheLimit() throws IOException {
    int room = (1 << 16) - TEXT.getBytes(StandardCharsets.UTF_8).length;
    assertThat(read(TEXT + "x".repeat(room - 1) + "\n")).contains(MARK);
    assertThatThrownBy(() -> read(TEXT + "x".repeat(room - 1) + "\n\n"))
        .isInstanceOf(CorruptException.class);
  }

  @Test
  void aCutLineAnotherVersionAndTwoMembersAreRefused() {
    Stream<String> cut =
        IntStream.range(0, TEXT.length())
            .mapToObj(end -> TEXT.substring(0, end))
            .filter(text -> !text.endsWith("\n") || !text.contains("machine"));
    Stream.concat(cut, Stream.of(TEXT.replace("recovery 1", "recovery 2"), TEXT + "member m2\n"))
        .forEach(text ->
            assertThatThrownBy(() -> read(text), "%s", text).isInstanceOf(CorruptException.class));
  }

  private Optional<RecoveryMark> read(String text) throws IOException {
    Files.writeString(RecoveryMark.path(place), text);
    return RecoveryMark.find(disk, place);
  }
}
