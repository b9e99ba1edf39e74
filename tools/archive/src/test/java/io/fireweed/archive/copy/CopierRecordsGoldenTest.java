package io.fireweed.archive.copy;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.checksum.Sha256Trailer;
import io.fireweed.format.wire.Bytes;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The copier's records as releases 0.3.0 and 0.4.0 write them.
@Tag("backup")
class CopierRecordsGoldenTest {
  private static final Instant TIME = Instant.ofEpochMilli(2000);

  @TempDir Path folder;

  @Test
  void storedRecordsKeepTheirMeaning() throws IOException {
    try (ObjectStore store = Stores.open(folder.toString(), Map.of())) {
      put(store, "head", "copy\nsource file:/a\nawaits-base 1\nlevel 2000\n");
      put(store, "alarm", "alarm\ntime 2000\ntext a is gone\n");
      put(store, "gone/000000000002000-0123456789abcdef.txt", "keys\nkey ba7816bf8f01cfea 2000\n");
      put(store, "arrivals/000000000001999-0123456789abcdef.txt", "arrivals\nfile early\n");
      put(
          store,
          "arrivals/000000000002000-0123456789abcdef.txt",
          "arrivals\nfile new\nfile head old text%0a\n");
      CopierFolder records = new CopierFolder(store);
      assertThat(CopyState.find(store))
          .contains(new CopyState("file:/a", Optional.of(TIME), true, Map.of()));
      assertThat(SourceAlarm.find(store)).contains(new SourceAlarm(TIME, "a is gone", List.of()));
      assertThat(new SourceProblem(SourceProblem.Kind.LOST, "a").key()).isEqualTo("LOST:a:");
      assertThat(DatedKeys.read(records, ".copier/gone/").find("abc")).contains(TIME);
      assertThat(new Arrivals(records).undoFrom(TIME))
          .isEqualTo(
              Map.of("new", Optional.empty(), "head", Optional.of(Bytes.ofUtf8("old text\n"))));
      assertThat(store.list("")).isEmpty();
    }
  }

  @Test
  void theRecordsOfRestoresIncidentsAndExpiriesKeepTheirMeaning() throws IOException {
    try (ObjectStore store = Stores.open(folder.toString(), Map.of())) {
      put(store, "head", "copy\nsource file:/a\nrestored prod 2000\n");
      put(store, "alarm", "alarm\ntime 2000\ntext a is gone\nearlier 0\n");
      put(
          store,
          "reported/000000000002000-0123456789abcdef.txt",
          "keys\nkey a746bb2ade855579 2000\n");
      put(
          store,
          "expiries",
          "expiries\nexpiry prod 0 2000 4 5 80 0 file:/a b\nexpiry test 0 2000 4 5 80 1 file:/a b\n");
      assertThat(CopyState.find(store).orElseThrow().restores()).isEqualTo(Map.of("prod", TIME));
      assertThat(SourceAlarm.find(store))
          .contains(new SourceAlarm(TIME, "a is gone", List.of(Instant.EPOCH)));
      Incidents incidents = new Incidents(store);
      assertThat(incidents.hasNews(List.of(new SourceProblem(SourceProblem.Kind.LOST, "a"))))
          .isFalse();
      assertThat(incidents.hasNews(List.of(new SourceProblem(SourceProblem.Kind.LOST, "b"))))
          .isTrue();
      assertThat(LargeExpiry.openIn(store))
          .containsExactly(
              new LargeExpiry("prod", Instant.EPOCH, TIME, 4, 5, 80, false, "file:/a b"));
    }
  }

  @Test
  void theNoteInTheWorkDirectoryKeepsItsName() throws IOException {
    Files.createFile(folder.resolve("copy-2d41c789e38eb8e4.seen"));
    try (ObjectStore empty = Stores.open(folder.resolve("copy").toString(), Map.of())) {
      assertThat(new KnownCopy(folder, "file:/b", "file:/a").isGone(empty, Optional.empty()))
          .isTrue();
    }
  }

  private static void put(ObjectStore store, String name, String lines) throws IOException {
    Bytes text = Bytes.ofUtf8("fireweed 1 " + lines);
    store.put(
        ".copier/" + name,
        text.plus(Bytes.ofUtf8("sha256 " + Sha256Trailer.of(text.segment()).toHex() + "\n")));
  }
}
