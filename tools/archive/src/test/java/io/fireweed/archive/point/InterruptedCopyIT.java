package io.fireweed.archive.point;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.copy.Bandwidth;
import io.fireweed.archive.copy.Copier;
import io.fireweed.archive.copy.CopyReport;
import io.fireweed.archive.copy.PlainCopy;
import io.fireweed.archive.copy.Route;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.Repository;
import io.fireweed.fixtures.OwnJvm;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.fixtures.SeededRandom;
import io.fireweed.fixtures.TestTier;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.Progress;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A large first copy stores its objects side by side, so an interruption leaves gaps. The next
/// call fills them, and raises no alarm.
@Tag("backup")
@Tag("release")
class InterruptedCopyIT {
  private static final int CHAINS = 3;
  private static final int SEGMENTS_A_CHAIN = 150;
  private static final int KILLED = 137;

  /// How many later segments overtake the one whose upload fails.
  private static final int OVERTAKING = 3;

  @TempDir Path folder;

  enum Way {
    PROTECTED,
    EVERYTHING;

    CopyReport copy(Route route, Instant now, Progress progress) throws IOException {
      return switch (this) {
        case PROTECTED -> new Copier(() -> now).compare(route, progress);
        case EVERYTHING -> PlainCopy.ofEverything(route, progress);
      };
    }
  }

  @ParameterizedTest
  @EnumSource
  void theNextCallFillsTheGapOfAFailedUpload(Way way) {
    SeededRandom.check(
        TestTier.rounds(2, 6),
        random -> {
          try (ModelSite site = newSite()) {
            ModelMachine machine = fill(site);
            AgingStore copy = new AgingStore(() -> site.now);
            List<String> segments = segmentsOf(site.store);
            int failing =
                random.nextInt(CHAINS) * SEGMENTS_A_CHAIN
                    + random.nextInt(SEGMENTS_A_CHAIN - OVERTAKING);
            List<String> later = segments.subList(failing + 1, failing + 1 + OVERTAKING);
            Route broken = route(site, copy, failingBehind(segments.get(failing), later));

            assertThatThrownBy(() -> way.copy(broken, site.now, Progress.NONE))
                .isInstanceOf(UnavailableException.class);

            List<String> arrived = segmentsOf(copy);
            assertThat(arrived).containsAll(later).doesNotContain(segments.get(failing));
            assertThat(copy.names("^[^.].*/head$")).isEmpty();

            site.pass(Duration.ofMinutes(10));
            site.write(machine.cluster, 2);
            machine.save();
            List<String> stored = new CopyOnWriteArrayList<>();
            Route mended = route(site, copy, (_, name) -> stored.add(name));

            assertThat(way.copy(mended, site.now, Progress.NONE).problem()).isEmpty();

            assertThat(contentOf(copy)).isEqualTo(contentOf(site.store));
            assertThat(stored).contains(segments.get(failing)).doesNotContainAnyElementsOf(arrived);
            requireRestorable(site, copy, machine.cluster.revision);
          }
        });
  }

  @ParameterizedTest
  @EnumSource
  void theNextCallFinishesACopyBetweenDirectoriesWhoseProcessWasKilled(Way way) throws IOException {
    try (ModelSite site = newSite();
        ObjectStore source = directory(folder, "source");
        ObjectStore copy = directory(folder, "copy")) {
      ModelMachine machine = fill(site);
      for (String name : site.store.names("")) {
        source.put(name, site.store.content(name));
      }

      for (int kill = 0; kill < 3; kill++) {
        int before = segmentsOf(copy).size();
        List<String> command = OwnJvm.command();
        command.addAll(List.of("-cp", OwnJvm.classPath(), InterruptedCopyIT.class.getName()));
        command.addAll(List.of(folder.toString(), way.name(), site.now.toString()));
        ProgramRun run = ProgramRun.of(command, Map.of(), Duration.ofMinutes(2));

        assertThat(run.exitCode()).as("%s", run).isEqualTo(KILLED);
        assertThat(segmentsOf(copy)).hasSizeBetween(before + 1, CHAINS * SEGMENTS_A_CHAIN - 1);
        assertThat(contentOf(source)).containsAllEntriesOf(contentOf(copy));
        assertThat(contentOf(copy).keySet()).noneMatch(name -> name.endsWith("/head"));
        site.pass(Duration.ofMinutes(1));
      }

      Route route = new Route(source, copy, folder, new Bandwidth(() -> 0));
      assertThat(way.copy(route, site.now, Progress.NONE).problem()).isEmpty();

      assertThat(contentOf(copy)).isEqualTo(contentOf(source));
      requireRestorable(site, copy, machine.cluster.revision);
    }
  }

  /// Copies a hundred objects, and dies while other uploads are under way.
  public static void main(String[] words) throws IOException {
    Path folder = Path.of(words[0]);
    Route route =
        new Route(
            directory(folder, "source"), directory(folder, "copy"), folder, new Bandwidth(() -> 0));
    AtomicInteger copiedCount = new AtomicInteger();
    CopyReport _ =
        Way.valueOf(words[1])
            .copy(
                route,
                Instant.parse(words[2]),
                (_, _, _, _) -> {
                  if (copiedCount.incrementAndGet() == 100) {
                    Runtime.getRuntime().halt(KILLED);
                  }
                });
  }

  private ModelSite newSite() throws IOException {
    return new ModelSite(Files.createTempDirectory(folder, "site"), ModelSite.Secrecy.PLAIN);
  }

  private static ModelMachine fill(ModelSite site) throws IOException {
    ModelMachine machine = site.machine("a", site.write(new ModelCluster(1), 2));
    for (int chain = 0; chain < CHAINS; chain++) {
      machine.cluster.compact();
      machine.save(ModelMachine.Run.WITH_BASE);
      for (int i = 0; i < SEGMENTS_A_CHAIN; i++) {
        site.write(machine.cluster, 2);
        machine.save();
      }
    }
    return machine;
  }

  /// {@return a hook that fails one upload as soon as some later ones have begun}
  private static BusyStore.Hook failingBehind(String failing, List<String> later) {
    CountDownLatch overtaken = new CountDownLatch(later.size());
    return (verb, name) -> {
      if (verb == BusyStore.Verb.PUT && later.contains(name)) {
        overtaken.countDown();
      } else if (verb == BusyStore.Verb.PUT && name.equals(failing)) {
        BusyStore.await(overtaken);
        throw new UnavailableException("the connection broke");
      }
    };
  }

  private Route route(ModelSite site, AgingStore copy, BusyStore.Hook ofCopy) {
    return new Route(
        new BusyStore("source", site.store, (_, _) -> {}),
        new BusyStore("copy", copy, ofCopy),
        folder,
        new Bandwidth(() -> 0));
  }

  private static ObjectStore directory(Path folder, String name) throws IOException {
    return Stores.open("file:" + Files.createDirectories(folder.resolve(name)), Map.of());
  }

  private static void requireRestorable(ModelSite site, ObjectStore copy, long revision)
      throws IOException {
    Catalog catalog = Catalog.read(new Repository(copy, site.writing.keys()), "");
    assertThat(site.restore(catalog, new Moment.Latest(), Optional.empty()))
        .isInstanceOfSatisfying(
            ModelSite.Answer.Point.class,
            point -> {
              assertThat(point.revision()).isEqualTo(revision);
              assertThat(point.losses()).isEmpty();
            });
  }

  /// {@return the paths, oldest first}
  private static List<String> segmentsOf(ObjectStore store) throws IOException {
    return store.list("").stream()
        .map(ObjectStore.Entry::name)
        .filter(path -> path.contains("/segment-"))
        .sorted(Comparator.comparingLong(InterruptedCopyIT::serialOf))
        .toList();
  }

  private static long serialOf(String path) {
    return ObjectName.parse(path.substring(path.lastIndexOf('/') + 1)).orElseThrow().serial();
  }

  private static Map<String, Bytes> contentOf(ObjectStore store) throws IOException {
    Map<String, Bytes> files = new TreeMap<>();
    for (ObjectStore.Entry entry : store.list("")) {
      try (InputStream in = store.open(entry.name())) {
        files.put(entry.name(), Bytes.of(in.readAllBytes()));
      }
    }
    return files;
  }
}
