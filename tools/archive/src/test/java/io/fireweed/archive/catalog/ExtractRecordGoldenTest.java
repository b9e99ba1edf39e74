package io.fireweed.archive.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.object.RestoreRecord;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The record of an extract and its claim, as `extract` and `node recover` wrote them in format 1.
/// Every later release must read them, and they are never written anew.
@Tag("backup")
class ExtractRecordGoldenTest {
  @Test
  void theClaimTakesThePlaceOfTheExtract() throws IOException, URISyntaxException {
    Path fixture = Path.of(getClass().getResource("/repository-1-extract").toURI());
    try (ObjectStore store = Stores.open("file:" + fixture, Map.of())) {
      Catalog catalog = Catalog.read(new Repository(store, Keys.NONE), "");
      assertThat(catalog.extracts()).hasSize(1);
      RestoreRecord extract = catalog.extracts().getFirst();
      assertThat(extract.history()).isEqualTo("099d58454dd4aba5");
      assertThat(extract.revision()).isEqualTo(9);
      assertThat(extract.startRevision()).isEqualTo(1_000_000_009);
      assertThat(catalog.restores().values())
          .containsExactly(extract.claimedBy(0x6a46c2b4195fb46cL, extract.startRevision()));
    }
  }
}
