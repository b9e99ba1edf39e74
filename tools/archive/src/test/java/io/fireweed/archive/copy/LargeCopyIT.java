package io.fireweed.archive.copy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.Repository;
import io.fireweed.fixtures.OwnJvm;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.Progress;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.Skipping;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Copies, follows and expires 100,000 objects in a small heap, which also holds both stores.
@Tag("backup")
@Tag("release")
class LargeCopyIT {
  private static final String FOLDER = "prod/a/0123456789abcdef/";
  private static final int COUNT = 100_000;
  private static final int CHAIN = 1000;

  @Test
  void aHundredThousandObjectsFitIntoASmallHeap(@TempDir Path folder) {
    List<String> command = OwnJvm.command();
    command.addAll(
        List.of(
            "-Xmx160m",
            "-Xmn12m",
            "-XX:+UseSerialGC",
            "-cp",
            OwnJvm.classPath(),
            LargeCopyIT.class.getName(),
            folder.toString()));
    ProgramRun.of(command, Map.of(), Duration.ofMinutes(10)).requireSuccess();
  }

  public static void main(String[] words) throws IOException {
    Instant now = Instant.parse("2027-01-01T00:00:00Z");
    Memory source = new Memory("source");
    Memory copy = new Memory("copy");
    Repository repository = new Repository(source, Keys.NONE);
    repository.initialize(now);
    IntStream.range(0, COUNT).forEach(serial -> source.put(path(serial), Bytes.EMPTY));
    Route route = new Route(source, copy, Path.of(words[0]), new Bandwidth(() -> 0));
    Copier copier = new Copier(() -> now);
    assertThat(copier.compare(route, Progress.NONE).fileCount()).isEqualTo(COUNT);

    repository.put(
        FOLDER,
        Label.of(ObjectKind.EXPIRY, 1, revision(COUNT / 2), 0, Instant.EPOCH)
            .with("until", COUNT / 2));
    IntStream.range(0, COUNT / 2).forEach(serial -> source.delete(path(serial)));
    assertThat(copier.compare(route, Progress.NONE).problem()).isEmpty();
    copy.listedCount = 0;
    assertThat(copier.follow(route)).isFalse();
    assertThat(copy.listedCount).isLessThan(2 * CHAIN);

    Duration keep = Duration.ofDays(7);
    assertThat(CopyRetention.apply(route, keep, now)).isZero();
    assertThat(CopyRetention.apply(route, keep, now.plus(keep))).isEqualTo(COUNT / 2);
    source.files.clear();
    assertThat(copier.compare(route, Progress.NONE).problem()).isPresent();
    copier.acknowledge(route, Progress.NONE);
    assertThat(copier.compare(route, Progress.NONE).problem()).isEmpty();
  }

  private static int revision(int serial) {
    return 1 + serial - serial / CHAIN;
  }

  /// Every object is empty.
  private static String path(int serial) {
    int to = revision(serial);
    boolean isBase = serial % CHAIN == 0;
    return FOLDER
        + ObjectName.prefix(isBase ? ObjectKind.BASE : ObjectKind.SEGMENT, isBase ? to : to - 1, to)
        + serial
        + "-20270101t000000.000z-"
        + (isBase ? "" : HexFormat.of().toHexDigits(to - 1) + ".")
        + HexFormat.of().toHexDigits(to)
        + "-e3b0c44298fc1c149afbf4c8996fb924.zst";
  }

  private static final class Memory implements ObjectStore {
    final NavigableMap<String, Bytes> files = new ConcurrentSkipListMap<>();
    int listedCount;
    private final String location;

    Memory(String location) {
      this.location = location;
    }

    @Override
    public String location() {
      return location;
    }

    @Override
    public List<Entry> list(String folder) {
      return list(folder, Skipping.NOTHING);
    }

    /// Each listing has names of its own, as that of a real store does.
    @Override
    public List<Entry> list(String folder, Skipping skipping) {
      List<Entry> entries =
          files.subMap(folder, folder + "~").entrySet().stream()
              .filter(file ->
                  !file.getKey().startsWith(".", folder.length())
                      && skipping.findEnd(file.getKey()).isEmpty())
              .map(file ->
                  new Entry(
                      new String(file.getKey().getBytes(UTF_8), UTF_8), file.getValue().length()))
              .toList();
      listedCount += entries.size();
      return entries;
    }

    @Override
    public boolean exists(String name) {
      return files.containsKey(name);
    }

    @Override
    public InputStream open(String name) {
      return new ByteArrayInputStream(
          Optional.ofNullable(files.get(name))
              .orElseThrow(() -> new NotFoundException(name))
              .toArray());
    }

    @Override
    public void put(String name, Path file) throws IOException {
      put(name, Bytes.of(Files.readAllBytes(file)));
    }

    @Override
    public void put(String name, Bytes content) {
      files.put(name, content.isEmpty() ? Bytes.EMPTY : content);
    }

    @Override
    public boolean putIfAbsent(String name, Bytes content) {
      return files.computeIfAbsent(name, _ -> content).equals(content);
    }

    @Override
    public void delete(String name) {
      files.remove(name);
    }

    @Override
    public void close() {}
  }
}
