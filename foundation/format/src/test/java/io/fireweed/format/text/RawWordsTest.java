package io.fireweed.format.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("formats")
class RawWordsTest {
  @Test
  void everyByteSurvives() {
    byte[] all = new byte[256];
    for (int i = 0; i < all.length; i++) {
      all[i] = (byte) i;
    }
    assertThat(RawWords.bytes(RawWords.text(all))).isEqualTo(all);
  }

  @Test
  void whatIsUtf8StaysAsItIs() {
    String text = "ä → 🔥\uFFFD";
    assertThat(RawWords.text(text.getBytes(StandardCharsets.UTF_8))).isEqualTo(text);
    assertThat(RawWords.bytes(text)).isEqualTo(text.getBytes(StandardCharsets.UTF_8));
  }

  @Test
  void aFileWhoseNameIsNoTextIsFound(@TempDir Path scratch) throws IOException {
    byte[] name = {'s', (byte) 0xfc, (byte) 0xff, '%', ' ', '.', 'd', 'b'};
    String word = scratch + "/" + RawWords.text(name);
    Files.writeString(RawWords.path(word), "x");
    assertThat(RawWords.path(word)).exists();
    assertThat(RawWords.bytes(RawWords.path(word))).endsWith(name);
    try (Stream<Path> files = Files.list(scratch)) {
      assertThat(files)
          .singleElement()
          .satisfies(file -> assertThat(file.toUri().getRawPath()).endsWith("/s%FC%FF%25%20.db"));
    }
    assertThat(RawWords.path(RawWords.text(name))).isAbsolute();
  }
}
