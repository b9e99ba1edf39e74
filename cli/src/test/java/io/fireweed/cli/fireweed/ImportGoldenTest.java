package io.fireweed.cli.fireweed;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.object.RestoreRecord;
import io.fireweed.backup.fetch.snapshot.ExtractClaim;
import io.fireweed.fixtures.Fixtures;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.schema.SnapshotImage;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What `import` of `v34-snapshot.db` and then `extract --bump 1000` wrote in format 1. Every later
/// release must read these files, and they are never written anew.
@Tag("restore")
class ImportGoldenTest {
  @TempDir Path folder;
  private ObjectStore store;

  @BeforeEach
  void copyTheRepository() throws IOException, URISyntaxException {
    Path fixture = Path.of(getClass().getResource("repository-1-import").toURI());
    Path copy = folder.resolve("repo");
    try (Stream<Path> files = Files.walk(fixture)) {
      for (Path file : files.toList()) {
        Files.copy(file, copy.resolve(fixture.relativize(file).toString()));
      }
    }
    store = Stores.open("file:" + copy, Map.of());
  }

  @AfterEach
  void closeTheStore() throws IOException {
    store.close();
  }

  private Catalog catalog() throws IOException {
    return Catalog.read(new Repository(store, Keys.NONE), "");
  }

  /// {@return whether a cluster with the keys of a fixture and a bump claims the extract}
  private boolean claim(String fixture, long bump, long clusterId) throws IOException {
    Path source = Fixtures.copyFile(fixture, folder.resolve("source-" + clusterId));
    Path bumped = folder.resolve("bumped-" + clusterId);
    FireweedRun.of("extract", source, "--bump", bump, "--output", bumped).requireExit(0);
    try (SnapshotImage image = SnapshotImage.open(new LocalDisk(), bumped);
        ReadTx tx = image.db().read()) {
      return ExtractClaim.claim(catalog(), clusterId, tx);
    }
  }

  @Test
  void theHeadIsKnownAsThatOfAnImport() throws IOException {
    Head head = catalog().folders().getFirst().head().orElseThrow();

    assertThat(head.isOfImport()).isTrue();
    assertThat(head.revision()).isEqualTo(14);
    assertThat(head.reached()).isEqualTo(Instant.parse("2026-03-04T05:06:07Z"));
    assertThat(head.notes(Head.VOTER)).hasSize(1);
    FireweedRun.of("verify", store.location()).requireExit(0);
  }

  @Test
  void onlyTheFirstClusterWithItsKeysAndAHigherBumpClaimsTheExtract() throws IOException {
    RestoreRecord extract = catalog().extracts().getFirst();

    assertThat(claim("v35-tombstone/db", 1_000_000, 1)).isFalse();
    assertThat(claim("v34-snapshot.db", 999, 2)).isFalse();
    assertThat(claim("v34-snapshot.db", 1001, 3)).isTrue();
    assertThat(claim("v34-snapshot.db", 1002, 4)).isFalse();

    assertThat(catalog().restores().values()).containsExactly(extract.claimedBy(3, 1015));
  }
}
