package io.fireweed.undo.changes;

import static io.fireweed.testkit.played.PlayedReader.name;
import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.point.write.BuiltPoint;
import io.fireweed.archive.rows.Excerpt;
import io.fireweed.archive.rows.KeyFilter;
import io.fireweed.archive.timeline.Period;
import io.fireweed.archive.timeline.WriteTime;
import io.fireweed.fixtures.SeededRandom;
import io.fireweed.fixtures.TestTier;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.schema.KeyValue;
import io.fireweed.format.wire.Bytes;
import io.fireweed.restore.history.History;
import io.fireweed.restore.history.KeyEvent;
import io.fireweed.restore.history.MomentCursor;
import io.fireweed.restore.point.OpenPoint;
import io.fireweed.restore.point.PointPair;
import io.fireweed.restore.point.PointRemark;
import io.fireweed.storage.mvcc.KeyRange;
import io.fireweed.testkit.played.PlayedCluster;
import io.fireweed.testkit.played.PlayedMachine;
import io.fireweed.testkit.played.PlayedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Excerpts, pairs of them and the log of a key, against the whole db of each point.
@Tag("undo")
class ExcerptPropertyTest {
  private static final Bytes KEY = Bytes.ofUtf8("/a/0");
  private static final Excerpt ONE_KEY = Excerpt.stateOf(KeyFilter.of(List.of(KEY)));
  private static final Moment LATEST = new Moment.Latest();

  @TempDir Path folder;
  private Path repo;
  private PlayedCluster cluster;

  /// All that a command can show of some points.
  ///
  /// @param refusal the kind and text of the fault, if there was one
  private record Answer(List<String> remarks, List<List<KeyValue>> rows, Optional<String> refusal) {
    Answer and(Answer next) {
      return new Answer(
          Stream.concat(remarks.stream(), next.remarks.stream()).toList(),
          Stream.concat(rows.stream(), next.rows.stream()).toList(),
          refusal.or(next::refusal));
    }
  }

  private interface Question {
    List<List<KeyValue>> ask(PlayedReader reader) throws IOException;
  }

  private PlayedMachine begin() throws IOException {
    repo = Files.createTempDirectory(folder, "round").resolve("repo");
    cluster = new PlayedCluster();
    cluster.put("/a/0", "first");
    cluster.put("/b/0", "first");
    return new PlayedMachine(repo, "a", PlayedMachine.Kind.AGENT, cluster);
  }

  @Test
  void theDbHasOnlyTheWantedKeysButCountsAll() throws IOException {
    PlayedMachine machine = begin();
    cluster.put("/b/1", "second");
    cluster.put("/a/0", "second");
    machine.save();

    try (OpenPoint point = reader().opener().open(name(LATEST), History.Trust.PROVEN, ONE_KEY)) {
      assertThat(rows(point, KeyFilter.ALL)).containsExactly(cluster.living().get("/a/0"));
      assertThat(point.built().orElseThrow().keyCount()).isEqualTo(3);
      assertThat(point.covers(KEY)).isTrue();
      assertThat(point.covers(Bytes.ofUtf8("/b/0"))).isFalse();
    }
  }

  @Test
  void twoPointsAndTheLogUnpackOneBaseOnce() throws IOException {
    PlayedMachine machine = begin();
    cluster.put("/a/0", "second");
    machine.base();
    Moment earlier = new Moment.AtRevision(cluster.put("/a/0", "third"));
    cluster.put("/a/0", "fourth");
    machine.save().hashCheck(0);
    PlayedReader single = reader();
    single.opener().open(name(LATEST), History.Trust.PROVEN, ONE_KEY).close();
    assertThat(single.baseSteps()).isPositive();

    PlayedReader pair = reader();
    pair.opener().openPair(name(LATEST), name(earlier), History.Trust.PROVEN, ONE_KEY).close();
    PlayedReader log = reader();
    try (OpenPoint point = openHistory(log, LATEST, History.Trust.PROVEN)) {
      assertThat(log(log, point, new Period.Start.Oldest(), Optional.of(point))).hasSize(4);
    }

    assertThat(pair.baseSteps()).isEqualTo(single.baseSteps());
    assertThat(log.baseSteps()).isEqualTo(single.baseSteps());
  }

  @Test
  void aBrokenHistoryOfAnotherKeyIsStillRefused() throws IOException {
    PlayedMachine machine = begin();
    cluster.living().remove("/b/0");
    cluster.put("/b/0", "created twice");
    machine.save();

    assertThat(excerpt(LATEST, History.Trust.PROVEN, ONE_KEY).refusal().orElseThrow())
        .contains("CorruptException", "rows damaged");
  }

  @Test
  void everyAnswerIsThatOfTheWholeDb() {
    SeededRandom.check(TestTier.rounds(3, 25), this::holds);
  }

  private void holds(Random random) throws IOException {
    boolean isDamaged = play(random);
    for (int i = 0; i < 3; i++) {
      History.Trust trust = random.nextInt(4) == 0 ? History.Trust.NONE : History.Trust.PROVEN;
      Excerpt excerpt = Excerpt.stateOf(filter(random));
      Moment first = moment(random);
      Moment second = moment(random);
      Answer whole = whole(first, trust, excerpt.keys());
      assertThat(excerpt(first, trust, excerpt)).as("%s", first).isEqualTo(whole);

      Answer other = whole(second, trust, excerpt.keys());
      Answer pair = pair(first, second, trust, excerpt);
      if (whole.and(other).refusal().isEmpty()) {
        assertThat(pair).as("%s and %s", first, second).isEqualTo(whole.and(other));
      } else {
        assertThat(pair.refusal()).isPresent().isIn(whole.refusal(), other.refusal());
      }
      if (whole.refusal().isEmpty()) {
        requireSameLog(first, trust, isDamaged, random);
      }
    }
  }

  /// {@return whether anything was damaged}
  private boolean play(Random random) throws IOException {
    List<PlayedMachine> machines = new ArrayList<>(List.of(begin()));
    if (random.nextBoolean()) {
      machines.add(new PlayedMachine(repo, "b", PlayedMachine.Kind.TIMER, cluster));
    }
    boolean isDamaged = random.nextBoolean();
    for (int i = 0; i < 40; i++) {
      write(random, isDamaged);
      PlayedMachine machine = machines.get(random.nextInt(machines.size()));
      switch (random.nextInt(14)) {
        case 0, 1, 2 -> machine.save();
        case 3 -> machine.base();
        case 4 -> cluster.compact();
        case 5, 6 -> machine.save().hashCheck(isDamaged && random.nextInt(8) == 0 ? 1 : 0);
        default -> {}
      }
    }
    for (PlayedMachine machine : machines) {
      machine.save();
    }
    for (int i = random.nextInt(4); i > 0; i--) {
      write(random, isDamaged);
      machines.getFirst().tick();
    }
    List<Path> victims = new ArrayList<>(machines.getFirst().files("/(segment|tick|base|witn)"));
    Collections.shuffle(victims, random);
    for (Path victim : victims.subList(0, isDamaged ? random.nextInt(3) : 0)) {
      byte[] bytes = Files.readAllBytes(victim);
      bytes[random.nextInt(bytes.length)] ^= 1;
      Files.write(victim, random.nextBoolean() ? bytes : Arrays.copyOf(bytes, bytes.length / 2));
    }
    return isDamaged;
  }

  private void write(Random random, boolean mayBreakHistory) {
    cluster.pass(Duration.ofMillis(1 + random.nextInt(9000)));
    String key = "/" + "ab".charAt(random.nextInt(2)) + "/" + random.nextInt(4);
    int kind = random.nextInt(100);
    if (kind < 20 && cluster.living().containsKey(key)) {
      cluster.delete(
          cluster.living().subMap(key, key.substring(0, 3) + "~").keySet().toArray(String[]::new));
    } else if (kind < 25) {
      // So many revisions make the writer seek in a base.
      for (int i = 0; i < 70; i++) {
        cluster.put("/busy", "v" + i);
      }
    } else {
      if (kind == 99 && mayBreakHistory) {
        cluster.living().remove(key);
      }
      cluster.put(key, "v" + cluster.revision(), random.nextInt(3));
    }
  }

  private static KeyFilter filter(Random random) {
    return switch (random.nextInt(5)) {
      case 0 -> KeyFilter.ALL;
      case 1 -> KeyFilter.withPrefix(Bytes.ofUtf8("/a/"));
      case 2 -> KeyFilter.containing(Bytes.ofUtf8("/1"));
      case 3 -> KeyFilter.of(List.of());
      default -> KeyFilter.of(List.of(Bytes.ofUtf8("/b/2"), KEY));
    };
  }

  private Moment moment(Random random) {
    long revision = random.nextLong(Math.max(2, cluster.revision() / 2), cluster.revision() + 1);
    return switch (random.nextInt(7)) {
      case 0, 1 -> LATEST;
      case 2 -> new Moment.Proven();
      case 3 -> new Moment.AtTime(cluster.times().get(revision));
      case 4 -> new Moment.AtRevision(random.nextLong(1, revision + 2));
      default -> new Moment.AtRevision(revision);
    };
  }

  private void requireSameLog(Moment moment, History.Trust trust, boolean isDamaged, Random random)
      throws IOException {
    PlayedReader reader = reader();
    try (OpenPoint point = openHistory(reader, moment, trust)) {
      Period.Start since =
          random.nextBoolean()
              ? new Period.Start.Oldest()
              : Listing.after(random.nextLong(1, point.revision() + 1));
      Map<KeyEvent, WriteTime> found = log(reader, point, since, Optional.of(point));
      Map<KeyEvent, WriteTime> expected = log(reader, point, since, Optional.empty());
      assertThat(found.keySet())
          .as("%s, since %s", moment, since)
          .containsExactlyElementsOf(expected.keySet());
      // Two machines may each date a revision, and a base dates it less exactly than a segment.
      found.forEach((event, seen) -> {
        Instant truth = cluster.times().get(event.revision().main());
        assertThat(seen.findTime().orElseThrow()).isAfterOrEqualTo(truth);
        assertThat(seen.findEarliest().orElse(truth)).isBeforeOrEqualTo(truth);
      });
      if (!isDamaged
          && since instanceof Period.Start.Oldest
          && !Files.exists(repo.resolve("prod/b"))) {
        assertThat(found).isEqualTo(expected);
      }
    }
  }

  private static OpenPoint openHistory(PlayedReader reader, Moment moment, History.Trust trust)
      throws IOException {
    return reader.opener().open(name(moment), trust, Excerpt.historyOf(ONE_KEY.keys()));
  }

  /// @param source nothing to read all rows from the timeline
  private static Map<KeyEvent, WriteTime> log(
      PlayedReader reader, OpenPoint point, Period.Start since, Optional<OpenPoint> source)
      throws IOException {
    try (OpenTimeline open =
        OpenTimeline.leadingTo(
            point.built().orElseThrow(), reader.opener(), Optional.empty(), since)) {
      KeyLog log =
          source.isPresent()
              ? KeyLog.read(open, source.get(), Optional.of(KEY), _ -> false)
              : KeyLog.read(open, Optional.of(KEY), _ -> false);
      Map<KeyEvent, WriteTime> events = new LinkedHashMap<>();
      log.forEach(KEY, (event, seen) -> assertThat(events.put(event, seen)).isNull());
      assertThat(log.findLiteral().isPresent()).isEqualTo(!events.isEmpty());
      return events;
    }
  }

  private Answer whole(Moment moment, History.Trust trust, KeyFilter keys) throws IOException {
    return ask(reader -> {
      try (OpenPoint point = reader.opener().open(name(moment), trust)) {
        return List.of(rows(point, keys));
      }
    });
  }

  private Answer excerpt(Moment moment, History.Trust trust, Excerpt excerpt) throws IOException {
    return ask(reader -> {
      try (OpenPoint point = reader.opener().open(name(moment), trust, excerpt)) {
        return List.of(rows(point, excerpt.keys()));
      }
    });
  }

  private Answer pair(Moment first, Moment second, History.Trust trust, Excerpt excerpt)
      throws IOException {
    return ask(reader -> {
      try (PointPair both = reader.opener().openPair(name(first), name(second), trust, excerpt)) {
        return List.of(rows(both.first(), excerpt.keys()), rows(both.second(), excerpt.keys()));
      }
    });
  }

  private Answer ask(Question question) throws IOException {
    PlayedReader reader = reader();
    try {
      List<List<KeyValue>> rows = question.ask(reader);
      return new Answer(
          reader.remarks().stream().map(ExcerptPropertyTest::told).toList(),
          rows,
          Optional.empty());
    } catch (Fault refused) {
      // Each call has temporary files of its own.
      String text = refused.toString().replaceAll("\\S*\\.db\\b", "DB");
      return new Answer(List.of(), List.of(), Optional.of(text));
    }
  }

  private static String told(PointRemark remark) {
    if (remark instanceof PointRemark.Built(Moment asked, BuiltPoint point, _)) {
      return List.of(
              asked,
              point.revision(),
              point.keyCount(),
              point.chain().folder().id(),
              point.chain().needed(),
              point.plan().ticks().map(run -> run.ticks().size()),
              point.provenRevision(),
              point.agreedRevision(),
              point.isComplete(),
              point.hasMetDamage())
          .toString();
    }
    return remark instanceof PointRemark.Missing missing
        ? missing.text().text()
        : remark.toString();
  }

  private static List<KeyValue> rows(OpenPoint point, KeyFilter keys) {
    List<KeyValue> rows = new ArrayList<>();
    try (var moment = point.history().at(point.revision(), KeyRange.all())) {
      for (MomentCursor cursor = moment.cursor(); cursor.next(); ) {
        if (keys.accepts(cursor.key())) {
          rows.add(cursor.row());
        }
      }
    }
    return rows;
  }

  private PlayedReader reader() {
    return new PlayedReader(repo, cluster);
  }
}
