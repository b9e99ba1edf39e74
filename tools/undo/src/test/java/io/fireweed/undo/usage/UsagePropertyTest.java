package io.fireweed.undo.usage;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.archive.rows.Row;
import io.fireweed.archive.timeline.Period;
import io.fireweed.archive.timeline.Timeline;
import io.fireweed.fixtures.SeededRandom;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.Progress;
import io.fireweed.kubernetes.key.ObjectFilter;
import io.fireweed.restore.repository.OpenRepository;
import io.fireweed.store.open.Stores;
import io.fireweed.testkit.played.PlayedCluster;
import io.fireweed.testkit.played.PlayedMachine;
import io.fireweed.undo.changes.OpenTimeline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Every figure of [Usage] is that of a model, across compactions, bases, holes and ticks.
@Tag("undo")
class UsagePropertyTest {
  private static final UsageQuestion EVERYTHING =
      new UsageQuestion(
          List.of(),
          ObjectFilter.ALL,
          (byte) '/',
          UsageQuestion.MAX_DEPTH,
          UsageQuestion.MAX_LIMIT);

  @TempDir Path folder;

  @Test
  void everyKeyAndPrefixHasTheFiguresOfTheModel() {
    SeededRandom.check(
        12, random -> new Round(Files.createTempDirectory(folder, "round"), random).run());
  }

  private static final class Round {
    private final PlayedCluster etcd = new PlayedCluster();
    private final Set<Long> unsaved = new TreeSet<>();
    private final Path repo;
    private final Random random;

    Round(Path folder, Random random) {
      this.repo = folder.resolve("repo");
      this.random = random;
    }

    void run() throws IOException {
      write();
      PlayedMachine agent = new PlayedMachine(repo, "a", PlayedMachine.Kind.AGENT, etcd.compact());
      List<Long> starts = new ArrayList<>();
      for (int step = 0; step < 5; step++) {
        long saved = etcd.revision();
        starts.add(saved);
        write();
        int choice = random.nextInt(5);
        if (choice < 3) {
          etcd.compact();
          write();
        }
        switch (choice) {
          case 0 -> {
            unsaved.addAll(etcd.rows().subMap(saved, false, etcd.compactRevision(), true).keySet());
            agent.baseAfterHole();
          }
          case 1, 3 -> agent.base();
          default -> agent.save();
        }
        starts.add(etcd.revision() - 1);
      }
      write();
      agent.tick();
      compare(starts.getFirst());
      compare(starts.get(random.nextInt(starts.size())));
    }

    private void write() {
      for (int i = 0; i < 15; i++) {
        StringBuilder letters = new StringBuilder();
        random.ints(1 + random.nextInt(5), 0, 2).forEach(at -> letters.append("/a".charAt(at)));
        String key = letters.toString();
        etcd.pass(Duration.ofSeconds(1));
        if (etcd.living().containsKey(key) && random.nextBoolean()) {
          etcd.delete(key);
        } else {
          etcd.put(key, "v".repeat(random.nextInt(300)));
        }
      }
    }

    private void compare(long after) throws IOException {
      Usage usage = measure(after);
      assertThat(usage.losses().isEmpty())
          .isEqualTo(unsaved.stream().noneMatch(revision -> revision > after));
      assertThat(usage.warnings()).noneMatch(text -> text.contains("may be wrong"));
      assertThat(usage.total()).isEqualTo(model(after, _ -> true));
      assertThat(usage.keys().largest())
          .map(key -> key.name().toUtf8())
          .containsAll(etcd.living().keySet());
      for (Share key : all(usage.keys())) {
        assertThat(key.amounts())
            .as("%s", key)
            .isEqualTo(model(after, key.name().toUtf8()::equals));
      }
      Leaders groups = usage.by(Breakdown.PREFIX);
      for (Share group : all(groups)) {
        assertThat(group.amounts())
            .as("%s", group)
            .isEqualTo(model(after, key -> isIn(group.name().toUtf8(), key)));
      }
      assertThat(groups.largest())
          .map(group -> group.name().toUtf8())
          .doesNotHaveDuplicates()
          .containsAll(
              etcd.living().keySet().stream()
                  .map(key -> key.substring(0, key.lastIndexOf('/') + 1))
                  .filter(prefix -> prefix.length() > 1)
                  .toList());
    }

    private Usage measure(long after) throws IOException {
      OpenRepository repository =
          new OpenRepository(
              new Repository(Stores.open(repo.toString(), Map.of()), Keys.NONE), Optional.empty());
      Scratch scratch = new Scratch(repo.getParent());
      Period period =
          new Period(
              new Period.Start.After(new Moment.AtRevision(after)),
              new Moment.Latest(),
              Optional.empty());
      Timeline timeline =
          Timeline.open(repository.recentCatalogOfOne(), period, scratch, Progress.NONE);
      try (OpenTimeline open = new OpenTimeline(repository, scratch, timeline, _ -> {})) {
        return Usage.measure(open, EVERYTHING, (_, _) -> {}, Progress.NONE);
      }
    }

    private Amounts model(long after, Predicate<String> keys) {
      Predicate<Row> selected = row -> keys.test(row.userKey().toUtf8());
      List<Row> rows =
          etcd.rows().values().stream().flatMap(List::stream).filter(selected).toList();
      List<Row> live = living(rows, etcd.revision());
      List<Row> stored =
          etcd.stored().stream()
              .filter(selected)
              .filter(row -> !row.isTombstone() || row.main() > etcd.compactRevision())
              .toList();
      List<Row> written =
          rows.stream().filter(row -> row.main() > after && !unsaved.contains(row.main())).toList();
      long deletes = written.stream().filter(Row::isTombstone).count();
      return new Amounts(
          live.size(),
          bytes(live),
          bytes(stored) - bytes(live),
          bytes(live) - bytes(living(rows, after)),
          written.size() - deletes,
          deletes,
          bytes(written));
    }
  }

  private static boolean isIn(String group, String key) {
    return group.equals("(no prefix)") ? key.lastIndexOf('/') < 1 : key.startsWith(group);
  }

  private static List<Row> living(List<Row> rows, long revision) {
    Map<Bytes, Row> last = new HashMap<>();
    rows.stream()
        .filter(row -> row.main() <= revision)
        .forEach(row -> last.put(row.userKey(), row));
    return last.values().stream().filter(row -> !row.isTombstone()).toList();
  }

  private static long bytes(List<Row> rows) {
    return rows.stream().mapToLong(row -> row.key().byteSize() + row.value().byteSize()).sum();
  }

  private static List<Share> all(Leaders leaders) {
    return Stream.concat(leaders.largest().stream(), leaders.busiest().stream()).toList();
  }
}
