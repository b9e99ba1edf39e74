package io.fireweed.archive.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Repository;
import io.fireweed.format.wire.Bytes;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// An acceptance in format 1, which every later release must read.
@Tag("backup")
class AcceptanceGoldenTest {
  private static final String FILE =
      """
      fireweed 1 acceptance
      serial 2
      time 1800000060000
      cluster-id 18446744073709551615
      history 00000000000000bb
      keeps 00000000000000bb
      keeps 00000000000000cc
      gives-up 00000000000000aa 50 1800000000000
      pin given-up-2-1
      sha256 b4533c8785bd2f31db85e78c00020164c410a8a08d047805f2d23959e01cac73
      """;

  @Test
  void itIsReadAndWrittenByteForByte(@TempDir Path folder) throws IOException {
    Path file =
        Files.createDirectories(folder.resolve("prod/accepted")).resolve("acceptance-2.txt");
    Files.writeString(file, FILE);
    Acceptance expected =
        new Acceptance(
            2,
            Instant.ofEpochSecond(1_800_000_060),
            -1,
            "00000000000000bb",
            List.of("00000000000000bb", "00000000000000cc"),
            Map.of(
                "00000000000000aa", new Acceptance.End(50, Instant.ofEpochSecond(1_800_000_000))),
            List.of("given-up-2-1"));

    try (ObjectStore store = Stores.open("file:" + folder, Map.of())) {
      Acceptances stored = new Acceptances(new Repository(store, Keys.NONE), "prod");
      assertThat(stored.all()).containsExactly(expected);
      assertThat(stored.nextSerial()).isEqualTo(3);
      stored.renew(expected);
    }

    assertThat(file).hasContent(FILE);
    assertThat(expected.label().encode(Keys.NONE)).isEqualTo(Bytes.ofUtf8(FILE));
  }
}
