package io.fireweed.archive.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.object.UsedKeys;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The names by which a repository records a change of keys, and the notes of a head beside them.
@Tag("backup")
class KeyFlagsGoldenTest {
  private static final Keys KEYS =
      Keys.NONE.withSecrets("FIREWEED-LINK-KEY-" + "01".repeat(32), "test");

  /// The first 16 digits of HMAC-SHA-256 over `recipient-idage1old`, by OpenSSL.
  private static final String OLD_ID = "15642c0a4849889e";

  @Test
  void theNamesStayTheSame(@TempDir Path folder) throws IOException {
    try (ObjectStore store = Stores.open(folder.toString(), Map.of())) {
      KeyFlags.write(store, "prod", Set.of(KEYS.recipientId("age1old")), Set.of("0".repeat(16)));

      KeyFlags flags = Catalog.read(new Repository(store, Keys.NONE), "").keyFlags();

      assertThat(flags.paths())
          .containsOnly("prod/retired-key-" + OLD_ID, "prod/new-key-0000000000000000");
      assertThat(flags.retiredIds()).containsOnly(OLD_ID);
    }
  }

  @Test
  void soDoTheNotesOfAHead() {
    Head head =
        Head.begin("00", 1)
            .withNotes("recipient", List.of(OLD_ID))
            .withNotes("recipient-since", List.of("1000"));

    assertThat(UsedKeys.of(head))
        .isEqualTo(new UsedKeys(Set.of(OLD_ID), Optional.of(Instant.ofEpochSecond(1))));
  }
}
