package io.fireweed.archive.point.replay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.Position;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.point.BusyStore;
import io.fireweed.archive.rows.Chain;
import io.fireweed.archive.rows.ClusterMetadata;
import io.fireweed.archive.rows.Row;
import io.fireweed.archive.rows.SegmentReader;
import io.fireweed.fixtures.SeededRandom;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.format.schema.KeyValue;
import io.fireweed.format.schema.Revision;
import io.fireweed.format.schema.RevisionKey;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.MemoryBudget;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.open.Stores;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("backup")
class SegmentsPropertyTest {
  private static final Keys.Pair PAIR = Keys.newPair();
  private static final Keys ENCRYPTING =
      Keys.NONE
          .withRecipient(PAIR.recipient(), "test")
          .withSecrets(Keys.newLinkKey() + " " + PAIR.identity(), "test")
          .confirmed();
  private static final ClusterMetadata METADATA =
      new ClusterMetadata(new TreeMap<>(Map.of(7L, 60L)), List.of(), List.of(), new TreeMap<>(), 0);

  /// What has happened to an object, and what its reader must be told.
  private enum Fate {
    FLIPPED(CorruptException.class),
    CUT(CorruptException.class),
    /// Its name and its seal are right, and one row is not that of its link.
    OTHER_ROWS(CorruptException.class),
    /// Its links are right, and its rows are no keys and values.
    MALFORMED_ROWS(CorruptException.class),
    GONE(NotFoundException.class),
    STORE_FAILS(UnavailableException.class);

    private final Class<? extends Fault> fault;

    Fate(Class<? extends Fault> fault) {
      this.fault = fault;
    }
  }

  private record Written(
      ObjectName name, List<Bytes> values, Position middle, Optional<Fate> fate) {}

  @TempDir Path directory;
  private Path root;
  private ObjectStore store;
  private Keys keys;
  private Chain chain;
  private final Map<String, Integer> opens = new ConcurrentHashMap<>();

  @Test
  void eachObjectGivesItsRowsOrItsOwnFaultWhateverIsReadAhead() {
    SeededRandom.check(
        12,
        random -> {
          begin(random.nextBoolean() ? ENCRYPTING : Keys.NONE);
          List<Written> all = new ArrayList<>();
          for (int i = random.nextInt(1, 30); i > 0; i--) {
            all.add(
                write(
                    random,
                    1 << random.nextInt(16),
                    Optional.of(Fate.values()[random.nextInt(Fate.values().length)])
                        .filter(_ -> random.nextInt(3) == 0)));
          }
          MemoryBudget memory = new MemoryBudget(random.nextInt(1 << random.nextInt(22)));
          Folder folder = folder();
          try (Scratch scratch = new Scratch(directory);
              Segments reader =
                  reader(scratch, memory, random.nextInt(1, 5), slowAndFailing(all))) {
            for (int pass = 0; pass < 2; pass++) {
              reader.expect(folder, all.stream().map(Written::name).iterator());
              for (Written next : all) {
                if (random.nextInt(8) > 0) {
                  requireAsWritten(reader, folder, next, random.nextBoolean());
                }
              }
            }
          }
          assertThat(opens.values()).allMatch(count -> count == 1);
          assertThat(memory.freeBytes()).isEqualTo(memory.sizeBytes());
        });
  }

  /// The first object arrives only after the second was asked for.
  private static BusyStore.Hook slowAndFailing(List<Written> all) {
    CountDownLatch second = new CountDownLatch(Math.min(1, all.size() - 1));
    return (_, name) -> {
      if (all.getFirst().name().text().equals(name)) {
        BusyStore.await(second);
      } else {
        second.countDown();
      }
      if (all.stream()
          .anyMatch(one ->
              one.name().text().equals(name) && one.fate().equals(Optional.of(Fate.STORE_FAILS)))) {
        throw new UnavailableException(name + ": no answer");
      }
    };
  }

  private static void requireAsWritten(
      Segments reader, Folder folder, Written written, boolean isCheckedFirst) throws IOException {
    if (written.fate().isPresent()) {
      assertThatThrownBy(
              () -> {
                Segment segment = reader.take(folder, written.name());
                if (isCheckedFirst) {
                  segment.check();
                } else {
                  segment.read(_ -> {});
                }
              })
          .isInstanceOf(written.fate().get().fault)
          .hasMessageContaining(written.name().text());
      return;
    }
    Segment segment = reader.take(folder, written.name());
    if (isCheckedFirst) {
      segment.check();
    }
    assertThat(segment.metadata().leases().secondsOf(7)).isEqualTo(60);
    assertThat(segment.jointAt(written.middle().revision())).isEqualTo(written.middle());
    assertThat(valuesOf(segment)).isEqualTo(written.values());
  }

  /// Rows that can be read without their download are in memory.
  @ParameterizedTest
  @CsvSource({"10000, true", "100000, false"})
  void onlyRowsThatFitTheBudgetAreHeld(int valueBytes, boolean isHeld) throws IOException {
    begin(Keys.NONE);
    Written written = write(new Random(1), valueBytes, Optional.empty());
    MemoryBudget memory = new MemoryBudget(1 << 20);
    try (Scratch scratch = new Scratch(directory);
        Segments reader = reader(scratch, memory, 4, (_, _) -> {})) {
      long freeBytes = memory.freeBytes();
      Segment segment = reader.take(folder(), written.name());
      reader.release(folder(), written.name());

      if (isHeld) {
        assertThat(valuesOf(segment)).isEqualTo(written.values());
        assertThat(freeBytes - memory.freeBytes()).isGreaterThan(3L * valueBytes);
      } else {
        assertThatThrownBy(() -> valuesOf(segment)).isInstanceOf(NoSuchFileException.class);
        assertThat(memory.freeBytes()).isEqualTo(freeBytes);
      }
    }
  }

  @Test
  void moreRequestsRunAtOnceAsMoreIsTakenAndAnEarlyEndFetchesLittle() throws IOException {
    begin(Keys.NONE);
    List<ObjectName> names = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      names.add(write(new Random(i), 1, Optional.empty()).name());
    }
    List<String> late = names.subList(30, 50).stream().map(ObjectName::text).toList();
    CountDownLatch together = new CountDownLatch(late.size());
    BusyStore.Hook hook =
        (_, name) -> {
          if (late.contains(name)) {
            BusyStore.meet(together);
          }
        };
    Folder folder = folder();
    try (Scratch scratch = new Scratch(directory);
        Segments reader = reader(scratch, new MemoryBudget(1 << 20), 2, hook)) {
      reader.expect(folder, names.iterator());
      for (ObjectName name : names.subList(0, 31)) {
        reader.take(folder, name).check();
      }
    }
    assertThat(opens.size()).isBetween(50, 70);
  }

  private static List<Bytes> valuesOf(Segment segment) throws IOException {
    List<Bytes> values = new ArrayList<>();
    segment.read(row -> values.add(Bytes.of(row.value())));
    return values;
  }

  private void begin(Keys chosen) throws IOException {
    root = Files.createTempDirectory(directory, "store");
    store = Stores.open(root.toString(), Map.of());
    keys = chosen;
    chain = new Chain(keys, 1, keys.digest("base", Bytes.EMPTY));
    opens.clear();
  }

  private Segments reader(
      Scratch scratch, MemoryBudget memory, int threadCount, BusyStore.Hook hook)
      throws IOException {
    ObjectStore busy =
        new BusyStore(
            "busy",
            store,
            (verb, name) -> {
              opens.merge(name, 1, Integer::sum);
              hook.before(verb, name);
            });
    return new Segments(new Repository(busy, keys), scratch, "objects", memory, threadCount);
  }

  private Folder folder() throws IOException {
    NavigableMap<ObjectName, Long> objects = new TreeMap<>(ObjectName.ORDER);
    store
        .list("")
        .forEach(
            entry -> objects.put(ObjectName.parse(entry.name()).orElseThrow(), entry.sizeBytes()));
    return new Folder("", "history", objects, Optional.empty(), Optional.empty());
  }

  /// Stores the next three revisions as a segment.
  private Written write(Random random, int valueBytes, Optional<Fate> fate) throws IOException {
    long from = chain.revision();
    Label label =
        Label.of(ObjectKind.SEGMENT, from, from + 3, from, Instant.EPOCH)
            .with("link-before", chain.link());
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    List<Bytes> values = new ArrayList<>();
    List<Position> positions = new ArrayList<>();
    for (long revision = from + 1; revision <= from + 3; revision++) {
      byte[] value = new byte[valueBytes];
      random.nextBytes(value);
      values.add(
          revision == from + 2 && fate.equals(Optional.of(Fate.MALFORMED_ROWS))
              ? Bytes.fromHex("0aff")
              : new KeyValue(Bytes.ofUtf8("key"), 2, revision, 1, Bytes.of(value), 0).encode());
      Row row = Row.of(RevisionKey.put(Revision.of(revision)), values.getLast().toArray());
      chain.extend((_, sink) -> sink.take(row), one -> one.writeTo(out));
      positions.add(values.getLast().length() > 2 ? chain.position() : positions.getFirst());
    }
    byte[] rows = out.toByteArray();
    if (fate.equals(Optional.of(Fate.OTHER_ROWS))) {
      rows[rows.length - 1] ^= 1;
    }
    ObjectName name =
        new Repository(store, keys)
            .put(
                "",
                chain
                    .position()
                    .into(label)
                    .with("bytes", rows.length)
                    .with("content", METADATA.digest()),
                SegmentReader.body(METADATA, new ByteArrayInputStream(rows)),
                directory)
            .name();
    if (fate.isPresent()) {
      damage(root.resolve(name.text()), fate.get(), random);
    }
    return new Written(name, values, positions.getFirst(), fate);
  }

  private static void damage(Path file, Fate fate, Random random) throws IOException {
    byte[] stored = Files.readAllBytes(file);
    int at = random.nextInt(stored.length);
    switch (fate) {
      case FLIPPED -> {
        stored[at] ^= (byte) (1 << random.nextInt(Byte.SIZE));
        Files.write(file, stored);
      }
      case CUT -> Files.write(file, Arrays.copyOf(stored, at));
      case GONE -> Files.delete(file);
      case OTHER_ROWS, MALFORMED_ROWS, STORE_FAILS -> {}
    }
  }
}
