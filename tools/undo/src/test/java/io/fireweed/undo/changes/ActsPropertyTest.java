package io.fireweed.undo.changes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.SeededRandom;
import io.fireweed.fixtures.TestTier;
import io.fireweed.format.schema.KeyValue;
import io.fireweed.format.wire.Bytes;
import io.fireweed.kubernetes.key.ObjectFilter;
import io.fireweed.testkit.played.PlayedCluster;
import io.fireweed.testkit.played.PlayedMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The acts of seeded histories, in which several people work at once while controllers write.
@Tag("undo")
class ActsPropertyTest {
  private static final String CONTROLLER = "kube-controller-manager";

  @TempDir Path folder;

  /// Somebody who does one thing, a revision at a time.
  private static final class Actor {
    final String expected;
    final Deque<Runnable> steps = new ArrayDeque<>();
    final List<Write> writes = new ArrayList<>();

    Actor(String expected) {
      this.expected = expected;
    }

    long name() {
      return writes.getFirst().revision();
    }

    long last() {
      return writes.getLast().revision();
    }
  }

  /// One history, and what its people know that they have done.
  private static final class World {
    final PlayedCluster etcd = new PlayedCluster();
    final PlayedApiServer api = new PlayedApiServer(etcd);
    final List<Actor> actors = new ArrayList<>();
    final Random random;

    World(Random random) {
      this.random = random;
    }

    Actor actor(String expected) {
      actors.add(new Actor(expected));
      return actors.getLast();
    }

    void step(Actor actor, Write.Role role, String key, Consumer<String> write) {
      actor.steps.add(() -> {
        Optional<KeyValue> before = Optional.ofNullable(etcd.living().get(key));
        write.accept(key);
        actor.writes.add(
            new Write(
                actor.writes.isEmpty() ? etcd.revision() : actor.name(),
                etcd.revision(),
                Bytes.ofUtf8(key),
                before,
                Optional.ofNullable(etcd.living().get(key)),
                role));
      });
    }

    void own(Actor actor, String key, Consumer<String> write) {
      step(actor, Write.Role.OWN, key, write);
    }

    void apply(String manager, String namespace, int round) {
      int count = 2 + random.nextInt(3);
      Actor actor = actor("%s|%d Deployments in %s".formatted(manager, count, namespace));
      for (int i = 0; i < count; i++) {
        own(actor, deployment(namespace, i), key -> api.set(manager, key, "image", "v" + round));
        actor.steps.add(() ->
            api.set(
                CONTROLLER,
                "/registry/pods/" + namespace + "/p" + etcd.revision(),
                "image",
                "v",
                api.controlledBy(deployment(namespace, 0))));
      }
    }

    void plainKeys(String top, int round) {
      Actor actor = actor("|4 keys like " + top + "* (2 created, 1 deleted)");
      etcd.put(top + "index", "before " + round);
      etcd.put(top + "old/" + round, "v");
      own(actor, top + "index", key -> etcd.put(key, "busy"));
      own(actor, top + "a/" + round, key -> etcd.put(key, "v"));
      own(actor, top + "b/" + round, key -> etcd.put(key, "v"));
      own(actor, top + "old/" + round, etcd::delete);
      own(actor, top + "index", key -> etcd.put(key, "after"));
    }

    void deleteNamespace(String name) {
      String namespace = "/registry/namespaces/" + name;
      List<String> contents = List.of(deployment(name, 0), "/registry/secrets/" + name + "/tls");
      api.set("setup", namespace, "a", "b");
      contents.forEach(key -> api.set("setup", key, "a", "b"));
      Actor actor = actor("|delete namespace/" + name + ", and 2 objects with it");
      own(actor, namespace, api::mark);
      contents.forEach(key -> step(actor, Write.Role.CONSEQUENCE, key, api::delete));
      own(actor, namespace, api::delete);
    }

    /// Installs in the round 0, upgrades in 1, uninstalls in 2, and so on.
    void helm(String release, int round) {
      String record = "/registry/secrets/" + release + "/sh.helm.release.v1." + release + ".v";
      List<String> objects =
          List.of(
              "/registry/secrets/" + release + "/password",
              "/registry/clusterroles/" + release,
              deployment(release, 0));
      Consumer<String> write =
          key ->
              api.set(
                  "helm", key, "image", "v" + round, PlayedApiServer.ofRelease(release, release));
      String action = List.of("install", "upgrade", "uninstall").get(round % 3);
      boolean isUpgrade = action.equals("upgrade");
      Actor actor =
          actor(
              "helm|%s %s: 3 objects (namespace %2$s%s)"
                  .formatted(action, release, isUpgrade ? ", release revision 2" : ""));
      String newest = record + (action.equals("install") ? 1 : 2);
      own(actor, newest, write);
      objects.forEach(key -> own(actor, key, action.equals("uninstall") ? api::delete : write));
      if (isUpgrade) {
        own(actor, record + 1, write);
      }
      own(actor, newest, write);
      if (action.equals("uninstall")) {
        own(actor, record + 1, api::delete);
        own(actor, record + 2, api::delete);
      }
    }

    void makeNoise(PlayedMachine agent) throws IOException {
      switch (random.nextInt(30)) {
        case 0, 1, 2, 3 -> api.writeStatus(deployment("shop", random.nextInt(4)));
        case 4, 5 -> etcd.object("/registry/leases/kube-system/scheduler");
        case 6 -> api.set(CONTROLLER, deployment("shop", 0), "replicas", "n" + etcd.revision());
        case 7 -> etcd.put("/one/members/a", "at " + etcd.revision(), 77);
        case 8 -> agent.save();
        case 9 -> {
          etcd.compact();
          agent.base();
        }
        default -> {}
      }
    }
  }

  private static String deployment(String namespace, int number) {
    return "/registry/deployments/" + namespace + "/d" + number;
  }

  @Test
  void eachActIsOneLineWithTheSameNameAndWritesInEveryPeriod() {
    SeededRandom.check(TestTier.rounds(4, 60), this::holds);
  }

  private void holds(Random random) throws IOException {
    Path repo = Files.createTempDirectory(folder, "round").resolve("repo");
    World world = new World(random);
    for (int i = 0; i < 4; i++) {
      world.api.set("setup", deployment("shop", i), "image", "v");
      world.api.set("setup", deployment("blog", i), "image", "v");
    }
    PlayedMachine agent =
        new PlayedMachine(repo, "a", PlayedMachine.Kind.AGENT, world.etcd.compact());
    List<long[]> preparations = new ArrayList<>();
    for (int round = 0; round < 4; round++) {
      int known = world.actors.size();
      long before = world.etcd.revision();
      world.apply("argocd", "shop", round);
      world.apply("terraform", "blog", round);
      world.plainKeys("/one/", round);
      world.plainKeys("/two/", round);
      world.deleteNamespace("n" + round);
      world.helm("billing", round);
      world.helm("mail", round);
      preparations.add(new long[] {before, world.etcd.revision()});
      world.etcd.pass(Duration.ofSeconds(10 + random.nextInt(1200)));
      List<Actor> busy = new ArrayList<>(world.actors.subList(known, world.actors.size()));
      while (!busy.isEmpty()) {
        world.etcd.pass(Duration.ofMillis(random.nextInt(30)));
        busy.get(random.nextInt(busy.size())).steps.remove().run();
        busy.removeIf(actor -> actor.steps.isEmpty());
        world.makeNoise(agent);
      }
      // After a shorter pause, the rounds could pass for a steady writer.
      world.etcd.pass(Duration.ofSeconds(80));
    }
    agent.save();

    long since = random.nextLong(preparations.getFirst()[0], world.etcd.revision());
    assertThat(Listing.of(repo, Listing.after(since), Listing.actsOf(ObjectFilter.ALL)).acts())
        .filteredOn(act ->
            preparations.stream().noneMatch(span -> span[0] < act.name() && act.name() <= span[1]))
        .map(act ->
            "%d-%d %s|%s"
                .formatted(act.name(), act.lastRevision(), ActWords.by(act), ActWords.what(act)))
        .containsExactlyInAnyOrderElementsOf(
            world.actors.stream()
                .filter(actor -> actor.last() > since)
                .map(actor -> actor.name() + "-" + actor.last() + " " + actor.expected)
                .toList());

    Actor chosen = world.actors.get(random.nextInt(world.actors.size()));
    assertThat(Listing.writesOf(repo, chosen.name(), Listing.ALL)).isEqualTo(chosen.writes);
    Bytes last = chosen.writes.getLast().key();
    ChangeFilter narrow =
        new ChangeFilter(
            List.of(last), ObjectFilter.ALL, ChangeFilter.Events.ACTS, ChangeFilter.Noise.HIDDEN);
    assertThat(Listing.writesOf(repo, chosen.name(), narrow))
        .containsExactlyElementsOf(
            chosen.writes.stream()
                .filter(write -> write.key().startsWith(last) || chosen.expected.startsWith("helm"))
                .toList());
  }
}
