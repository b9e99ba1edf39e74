package io.fireweed.restore.folder;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.fireweed.archive.object.Keys;
import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.open.Stores;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;

/// A directory into which a test puts the [Nights], and a reader of it.
final class FolderScene {
  static final Instant NOW = Instant.parse("2027-01-10T12:00:00Z");

  private final Map<String, byte[]> nights;
  final Path place;
  final List<String> notes = new ArrayList<>();
  private final Path temporary;
  private ZoneId zone = ZoneId.of("UTC");
  private int openedCount;

  /// @param content the name of the snapshot that was read
  record Answer(String content, TakenFile taken) {}

  FolderScene(Path root, Map<String, byte[]> nights) throws IOException {
    this.nights = nights;
    this.place = Files.createDirectories(root.resolve("snapshots"));
    this.temporary = Files.createDirectories(root.resolve("temporary"));
  }

  void readIn(String name) {
    zone = ZoneId.of(name);
  }

  /// @return how many files the last choice has opened
  int openedCount() {
    return openedCount;
  }

  byte[] snapshot(String name) {
    return nights.get(name);
  }

  /// Puts a snapshot, packed as the ending of the name says.
  void put(String name, String content, Instant stored) throws IOException {
    put(name, packed(name, snapshot(content)), stored);
  }

  /// Puts it as a copy does, with a new time.
  void copy(String name, String content) throws IOException {
    put(name, content, NOW.minusSeconds(3600));
  }

  void put(String name, byte[] content, Instant stored) throws IOException {
    Path file = place.resolve(name);
    Files.createDirectories(file.getParent());
    Files.setLastModifiedTime(Files.write(file, content), FileTime.from(stored));
  }

  static byte[] packed(String name, byte[] snapshot) throws IOException {
    if (name.endsWith(".tar.gz")) {
      return gzip(tar(Map.of("pki/ca.key", new byte[99], "etcd/snapshot.db", snapshot)));
    }
    if (name.endsWith(".zip")) {
      return zip("snapshot", snapshot);
    }
    return name.endsWith(".gz") ? gzip(snapshot) : snapshot;
  }

  static byte[] gzip(byte[] content) throws IOException {
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(packed)) {
      out.write(content);
    }
    return packed.toByteArray();
  }

  static byte[] zip(String name, byte[] content) throws IOException {
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    try (ZipOutputStream out = new ZipOutputStream(packed)) {
      out.putNextEntry(new ZipEntry(name));
      out.write(content);
    }
    return packed.toByteArray();
  }

  static byte[] tar(Map<String, byte[]> files) throws IOException {
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    try (TarArchiveOutputStream out = new TarArchiveOutputStream(packed)) {
      for (Map.Entry<String, byte[]> file : new TreeMap<>(files).entrySet()) {
        TarArchiveEntry entry = new TarArchiveEntry(file.getKey());
        entry.setSize(file.getValue().length);
        out.putArchiveEntry(entry);
        out.write(file.getValue());
        out.closeArchiveEntry();
      }
    }
    return packed.toByteArray();
  }

  Answer latest() throws IOException {
    return choose(Optional.empty(), Optional.empty());
  }

  Answer by(Instant time) throws IOException {
    return choose(Optional.empty(), Optional.of(time));
  }

  Answer latestOf(String pattern) throws IOException {
    return choose(Optional.of(new NamePattern(pattern)), Optional.empty());
  }

  /// @return the patterns in the hint of the refusal that `@latest` must end with
  List<String> refusedPatterns() {
    RefusedException refused = catchThrowableOfType(RefusedException.class, this::latest);
    assertThat(refused).as("the refusal").isNotNull();
    return patternsOf(refused);
  }

  List<String> patternsOf(RefusedException refused) {
    assertThat(refused.code()).contains(Code.SEVERAL_SERIES);
    String[] parts = refused.hint().orElseThrow().text().split("as the location: ");
    return parts.length < 2
        ? List.of()
        : Stream.of(parts[1].split(" "))
            .map(word -> word.replace("'", "").substring(place.toString().length() + 1))
            .toList();
  }

  private Answer choose(Optional<NamePattern> pattern, Optional<Instant> time) throws IOException {
    return read(
        pattern,
        reader -> {
          SnapshotFolder folder = reader.folder();
          try (FetchedFile fetched =
              reader.take(time.map(folder::newestBy).orElseGet(folder::newest))) {
            return new Answer(nameOf(fetched), fetched.taken());
          }
        });
  }

  String nameOf(FetchedFile fetched) throws IOException {
    byte[] bytes = Files.readAllBytes(fetched.file());
    return nights.keySet().stream()
        .filter(name -> Arrays.equals(snapshot(name), bytes))
        .findAny()
        .orElseThrow();
  }

  interface Reading<T> {
    T with(FolderReader reader) throws IOException;
  }

  <T> T read(Optional<NamePattern> pattern, Reading<T> reading) throws IOException {
    notes.clear();
    openedCount = 0;
    try (ObjectStore store = Stores.open(place.toString(), Map.of())) {
      FolderListing listing = FolderListing.of(store.listDated(), pattern);
      SnapshotFolder folder =
          SnapshotFolder.of(place.toString(), listing.files(), zone.getRules(), NOW)
              .selectedBy(pattern, listing.notes());
      FolderReader.Scratches scratches =
          () -> {
            openedCount++;
            return new Scratch(temporary);
          };
      return reading.with(
          new FolderReader(
              folder,
              store,
              Keys.NONE,
              scratches,
              notes::add,
              Duration.ZERO,
              InstantSource.fixed(NOW)));
    } finally {
      assertThat(temporary).isEmptyDirectory();
    }
  }

  /// Lists the files with their times, for the message of a failure.
  @Override
  public String toString() {
    try (ObjectStore store = Stores.open(place.toString(), Map.of())) {
      return store.listDated().stream()
          .map(file -> file.modified().orElse(Instant.EPOCH) + " " + file.entry().name())
          .collect(Collectors.joining("\n", "read in " + zone + ":\n", "\n" + notes));
    } catch (IOException unread) {
      throw new UncheckedIOException(unread);
    }
  }
}
