package io.fireweed.undo.changes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.health.Gap;
import io.fireweed.archive.timeline.Period;
import io.fireweed.fixtures.SeededRandom;
import io.fireweed.fixtures.TestTier;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.kubernetes.key.ObjectFilter;
import io.fireweed.testkit.played.PlayedCluster;
import io.fireweed.testkit.played.PlayedMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// [Changes] against what a model knows, over seeded histories.
@Tag("undo")
class ChangesPropertyTest {
  @TempDir Path folder;

  private Path newRepository() throws IOException {
    return Files.createTempDirectory(folder, "round").resolve("repo");
  }

  @Test
  void everyRevisionIsShownWithItsTimeOrToldAsMissing() {
    SeededRandom.check(TestTier.rounds(5, 150), this::holdsUnderDamage);
  }

  private void holdsUnderDamage(Random random) throws IOException {
    Path repo = newRepository();
    PlayedCluster cluster = new PlayedCluster();
    cluster.put("first", "x");
    List<PlayedMachine> machines = new ArrayList<>();
    for (String name : List.of("a", "b").subList(0, 1 + random.nextInt(2))) {
      PlayedMachine.Kind kind = PlayedMachine.Kind.values()[random.nextInt(2)];
      machines.add(new PlayedMachine(repo, name, kind, cluster));
    }
    for (int i = 0; i < 40; i++) {
      cluster
          .pass(Duration.ofMillis(1 + random.nextInt(9000)))
          .put("k" + random.nextInt(5), "v" + i);
      PlayedMachine machine = machines.get(random.nextInt(machines.size()));
      switch (random.nextInt(12)) {
        case 0, 1, 2 -> machine.save();
        case 3 -> machine.base();
        case 4 -> cluster.compact();
        default -> {}
      }
    }
    for (PlayedMachine machine : machines) {
      machine.save();
    }
    for (int i = random.nextInt(4); i > 0; i--) {
      cluster.pass(Duration.ofSeconds(1)).put("ticked", "v" + i);
      machines.getFirst().tick();
    }
    long saved = cluster.revision() - machines.getFirst().files("tick-").size();
    List<Path> victims =
        new ArrayList<>(machines.getFirst().files("/a/.*/(segment|tick|base-\\d+-\\d+-(?!1-))"));
    Collections.shuffle(victims, random);
    int damagedCount = Math.min(victims.size(), random.nextInt(3));
    for (Path victim : victims.subList(0, damagedCount)) {
      byte[] bytes = Files.readAllBytes(victim);
      bytes[random.nextInt(bytes.length)] ^= 1;
      Files.write(victim, random.nextBoolean() ? bytes : Arrays.copyOf(bytes, bytes.length / 2));
    }

    long since = 1 + random.nextInt((int) saved);
    Listing listing;
    try {
      listing = Listing.of(repo, Listing.after(since), Listing.ALL);
    } catch (RefusedException refusal) {
      // What shows that two machines saved one cluster was damaged: every reader refuses then.
      assertThatThrownBy(() -> Listing.of(repo, new Period.Start.Oldest(), Listing.ALL))
          .isInstanceOf(RefusedException.class);
      assertThat(machines).hasSize(2);
      assertThat(damagedCount).isPositive();
      return;
    }
    long next = since + 1;
    List<Long> missing = new ArrayList<>();
    for (Change change : listing.changes()) {
      if (change instanceof Change.Missing(Gap gap)) {
        assertThat(gap.span().first()).isEqualTo(next);
        missing.add(next);
        next = gap.span().last() + 1;
        continue;
      }
      Change.Put put = (Change.Put) change;
      assertThat(put.revision()).isEqualTo(next);
      assertThat(put.key()).isEqualTo(cluster.rows().get(next).getFirst().userKey());
      Instant truth = cluster.times().get(next++);
      Instant time = put.seen().findTime().orElseThrow();
      assertThat(time).isAfterOrEqualTo(truth);
      if (put.seen().isExact()) {
        assertThat(time).isEqualTo(truth);
      }
      assertThat(put.seen().findEarliest().orElse(truth)).isBeforeOrEqualTo(truth);
    }
    assertThat(next).isEqualTo(cluster.revision() + 1);
    assertThat(listing.isDamaged()).isEqualTo(!missing.isEmpty());
    if (damagedCount == 0) {
      assertThat(missing).isEmpty();
      requireNothingAfterIsLeftOut(repo, cluster, cluster.times().get(Math.max(2, since)));
    } else if (machines.size() > 1) {
      assertThat(missing).allMatch(revision -> revision > saved);
    }
  }

  private static void requireNothingAfterIsLeftOut(Path repo, PlayedCluster cluster, Instant time)
      throws IOException {
    Listing listing =
        Listing.of(repo, new Period.Start.After(new Moment.AtTime(time)), Listing.ALL);
    List<Change.Put> puts = listing.changes().stream().map(Change.Put.class::cast).toList();
    assertThat(listing.isDamaged()).isFalse();
    assertThat(puts)
        .map(Change.Put::revision)
        .containsAll(
            cluster.rows().keySet().stream()
                .filter(one -> cluster.times().get(one).isAfter(time))
                .toList());
    assertThat(puts).allMatch(put -> put.seen().findTime().orElseThrow().isAfter(time));
  }

  /// Somebody who deletes what belongs together, a revision at a time.
  private static final class Actor {
    final Deque<LongSupplier> steps = new ArrayDeque<>();
    final String expected;
    long first;
    long last;

    Actor(String group, String key, int count) {
      this.expected = group + " " + key + " " + count;
    }

    void act() {
      last = steps.remove().getAsLong();
      first = first == 0 ? last : first;
    }
  }

  @Test
  void interleavedDeletionsAreEachOneLineFromTheirBeginning() {
    SeededRandom.check(TestTier.rounds(5, 150), this::holdsInterleaved);
  }

  private void holdsInterleaved(Random random) throws IOException {
    Path repo = newRepository();
    PlayedCluster cluster = new PlayedCluster();
    List<Actor> actors = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      actors.add(actor(cluster, "n" + i, 2 + random.nextInt(12), random));
    }
    cluster.compact();
    PlayedMachine machine =
        new PlayedMachine(repo, "a", PlayedMachine.Kind.values()[random.nextInt(2)], cluster);
    long start = cluster.revision();
    for (List<Actor> busy = new ArrayList<>(actors); !busy.isEmpty(); ) {
      cluster.pass(Duration.ofMillis(random.nextInt(10)));
      busy.get(random.nextInt(busy.size())).act();
      busy.removeIf(actor -> actor.steps.isEmpty());
      switch (random.nextInt(25)) {
        case 0, 1, 2 -> cluster.put("/other/k" + random.nextInt(3), "v");
        case 3, 4 -> cluster.object("/registry/leases/kube-system/scheduler");
        case 5 -> {
          cluster.put("/locks/one", "v", 77);
          cluster.delete("/locks/one");
        }
        case 6, 7 -> machine.save();
        case 8 -> {
          // Only a mark leads back past a compaction; a dependant or a burst does not.
          if (busy.stream()
              .allMatch(
                  one -> one.first == 0 || one.expected.matches("(namespace|definition) .*"))) {
            cluster.compact();
          }
          machine.base();
        }
        default -> {}
      }
    }
    machine.tick();
    long since = random.nextLong(start, cluster.revision());
    assertThat(
            Listing.of(repo, Listing.after(since), Listing.deletionsOf(ObjectFilter.ALL))
                .deletions())
        .allSatisfy(
            one -> assertThat(Listing.command(one)).startsWith("@rev:" + one.before() + " "))
        .map(Listing::summary)
        .containsExactlyInAnyOrderElementsOf(
            actors.stream()
                .filter(actor -> actor.last > since)
                .map(actor -> actor.expected + " " + (actor.first - 1))
                .toList());
  }

  private static Actor actor(PlayedCluster cluster, String name, int size, Random random) {
    int kind = random.nextInt(6);
    String prefix =
        switch (kind) {
          case 0, 2, 3 -> "/registry/pods/" + name + "/p";
          case 1 -> "/registry/" + name + ".example.com/things/shop/t";
          default -> "/" + name + "/k";
        };
    List<String> keys = IntStream.range(0, size).mapToObj(i -> prefix + i).toList();
    String root =
        switch (kind) {
          case 0 -> "/registry/namespaces/" + name;
          case 1 ->
              "/registry/apiextensions.k8s.io/customresourcedefinitions/things."
                  + name
                  + ".example.com";
          case 2 -> "/registry/deployments/" + name + "/web";
          default -> keys.getFirst();
        };
    String set = "/registry/replicasets/" + name + "/web-1";
    String[] owners = kind == 2 ? new String[] {set} : new String[0];
    cluster.object(root);
    keys.forEach(key -> cluster.object(key, owners));
    Actor actor =
        new Actor(
            List.of("namespace", "definition", "object", "objects", "burst", "transaction")
                .get(kind),
            root,
            size + (kind < 2 ? 1 : kind == 2 ? 2 : 0));
    if (kind == 5) {
      actor.steps.add(() -> cluster.delete(keys.toArray(String[]::new)));
      return actor;
    }
    if (kind < 2) {
      actor.steps.add(() -> cluster.mark(root));
    } else if (kind == 2) {
      cluster.object(set, root);
      actor.steps.add(() -> cluster.delete(root));
      actor.steps.add(() -> cluster.delete(set));
    }
    for (String key : keys) {
      if (kind < 4 && random.nextBoolean()) {
        actor.steps.add(() -> cluster.mark(key, owners));
      }
      actor.steps.add(() -> cluster.delete(key));
    }
    if (kind < 2) {
      actor.steps.add(() -> cluster.mark(root));
      actor.steps.add(() -> cluster.delete(root));
    }
    return actor;
  }
}
