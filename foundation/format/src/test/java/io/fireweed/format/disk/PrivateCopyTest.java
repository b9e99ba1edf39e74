package io.fireweed.format.disk;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("formats")
class PrivateCopyTest {
  @TempDir Path folder;

  @Test
  void showsItsWritesAndLeavesTheFileAlone() throws IOException {
    Path file = Files.writeString(folder.resolve("file"), "abcdef");
    try (PrivateCopy copy = PrivateCopy.of(file, 6, 1 << 20)) {
      MemorySegment view = copy.map(0, 6, Arena.global());

      copy.write(ByteBuffer.wrap("XY".getBytes(UTF_8)), 1);
      copy.write(ByteBuffer.wrap("far".getBytes(UTF_8)), 500_000);

      assertThat(Bytes.of(view).toUtf8()).isEqualTo("aXYdef");
      ByteBuffer end = ByteBuffer.allocate(10);
      assertThat(copy.read(end, 499_999)).isEqualTo(4);
      assertThat(end.array()).startsWith(0, 'f', 'a', 'r');
      assertThatThrownBy(() -> copy.truncate(2 << 20)).hasMessageContaining("expected at most");
    }
    assertThat(file).hasContent("abcdef");
  }

  @Test
  void aMissingFileIsNamed() {
    assertThatThrownBy(() -> PrivateCopy.of(folder.resolve("gone"), 1, 4096))
        .isInstanceOf(FileSystemException.class)
        .hasMessageContaining("gone");
  }
}
