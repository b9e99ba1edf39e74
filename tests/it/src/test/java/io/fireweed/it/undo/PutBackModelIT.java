package io.fireweed.it.undo;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.api.rpc.DeleteRangeResponse;
import io.fireweed.api.rpc.WatchCreateRequest;
import io.fireweed.api.rpc.mvcc.Event;
import io.fireweed.client.MemberWatch;
import io.fireweed.client.Rpc;
import io.fireweed.fixtures.EtcdPrograms;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.LoggedProcess;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.fixtures.RealEtcd;
import io.fireweed.fixtures.SeededRandom;
import io.fireweed.fixtures.TestTier;
import io.fireweed.it.served.Ask;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Random histories with a writer that goes on. The judge is etcd's own record of what happened.
@Tag("undo")
@Tag("release")
class PutBackModelIT {
  private static final Duration PATIENCE = Duration.ofMinutes(3);
  private static final int KEYS = 300;

  @TempDir Path folder;

  @Test
  void nothingIsWrittenThatWasNotAllowedAndACallAfterAKillEndsTheWork() {
    SeededRandom.check(
        TestTier.rounds(4, 20),
        random -> {
          Path place = Files.createTempDirectory(folder, "round");
          try (RealEtcd etcd =
                  RealEtcd.start(
                      EtcdPrograms.assumeFrom(random.nextBoolean() ? "3.4" : "3.5"),
                      place.resolve("m"));
              Desk desk = new Desk(place, etcd)) {
            round(desk, random);
          }
        });
  }

  private static void round(Desk desk, Random random) throws Exception {
    Set<Long> others = ConcurrentHashMap.newKeySet();
    IntStream.range(0, 2 * KEYS).forEach(_ -> write(desk, random, others));
    Map<String, String> then = desk.values();
    long pointRevision = desk.revision();
    IntStream.range(0, KEYS).forEach(_ -> write(desk, random, others));
    boolean overwrites = random.nextBoolean();
    boolean deletes = random.nextBoolean();
    String words =
        "%s@rev:%d --prefix in/%s%s"
            .formatted(
                desk.save(),
                pointRevision,
                overwrites ? " --overwrite" : "",
                deletes ? " --delete-newer" : "");
    String plan = desk.newFile();
    desk.putBack(words + " --output " + plan).requireSuccess();
    long previewed = desk.revision();

    AtomicBoolean isOver = new AtomicBoolean();
    Random theirs = new Random(random.nextLong());
    try (ExecutorService writer = Executors.newSingleThreadExecutor()) {
      Future<?> writing;
      try (LoggedProcess killed = desk.startPutBack("--confirm --rate 20 --plan " + plan)) {
        killed.await(PATIENCE, "its first write", () -> desk.revision() > previewed);
        writing =
            writer.submit(() -> {
              for (int i = 0; i < KEYS && !isOver.get(); i++) {
                write(desk, theirs, others);
              }
            });
        int writeCount = others.size() + random.nextInt(KEYS / 4);
        Eventually.within(PATIENCE, killed::log, () -> others.size() >= writeCount);
      }
      ProgramRun again = desk.putBack("--confirm --plan " + plan);
      assertThat(again.exitCode()).as(again.toString()).isIn(0, 3, 4);
      isOver.set(true);
      writing.get();
    }
    for (Event event : events(desk, previewed)) {
      String key = event.getKv().getKey().toStringUtf8();
      if (!others.contains(event.getKv().getModRevision())) {
        assertThat(key).startsWith("in/");
        assertThat(event.getPrevKv().getModRevision())
            .as("replaced in " + key)
            .isLessThanOrEqualTo(previewed);
        if (event.getType() == Event.EventType.DELETE) {
          assertThat(deletes && !then.containsKey(key)).as(key).isTrue();
        } else {
          assertThat(event.getKv().getValue().toStringUtf8()).isEqualTo(then.get(key));
          assertThat(overwrites || !event.hasPrevKv()).as(key).isTrue();
        }
      }
    }

    Map<String, String> before = desk.values();
    Map<String, String> wanted = new TreeMap<>(before);
    wanted
        .keySet()
        .removeIf(key -> key.startsWith("in/") && (then.containsKey(key) ? overwrites : deletes));
    then.keySet().stream()
        .filter(key -> key.startsWith("in/"))
        .forEach(key -> wanted.putIfAbsent(key, then.get(key)));
    String out = desk.putBack(words + " --confirm").requireSuccess().out();
    assertThat(desk.values()).isEqualTo(wanted);
    if (!wanted.equals(before)) {
      desk.follow(out, "to take it back:").requireSuccess();
      assertThat(desk.values()).isEqualTo(before);
    }
  }

  private static void write(Desk desk, Random random, Set<Long> revisions) {
    String key = (random.nextInt(5) == 0 ? "in0" : "in/") + random.nextInt(KEYS);
    if (random.nextInt(3) > 0) {
      revisions.add(desk.put(key, "v" + random.nextLong()));
      return;
    }
    DeleteRangeResponse answer = desk.client().ask(Rpc.DELETE_RANGE, Ask.delete(key).build());
    if (answer.getDeleted() > 0) {
      revisions.add(answer.getHeader().getRevision());
    }
  }

  private static List<Event> events(Desk desk, long after) {
    long last = desk.revision();
    List<Event> events = new ArrayList<>();
    WatchCreateRequest all =
        Ask.watchPrefix("in").setStartRevision(after + 1).setPrevKv(true).build();
    try (MemberWatch watch = desk.client().watchAt(desk.client().endpoints().getFirst(), all)) {
      while (events.isEmpty() || events.getLast().getKv().getModRevision() < last) {
        events.addAll(watch.next(PATIENCE).orElseThrow().getEventsList());
      }
    }
    return events;
  }
}
