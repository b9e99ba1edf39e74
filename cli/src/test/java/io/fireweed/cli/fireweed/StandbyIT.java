package io.fireweed.cli.fireweed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.point.PointBuilder;
import io.fireweed.archive.point.Shortcut;
import io.fireweed.archive.point.choose.PointRequest;
import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.archive.point.write.BuiltPoint;
import io.fireweed.archive.standby.FromStandby;
import io.fireweed.archive.standby.Standby;
import io.fireweed.archive.standby.StandbyFolder;
import io.fireweed.backup.job.BackupJob;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.GateCases;
import io.fireweed.fixtures.TestTier;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.format.schema.SnapshotImage;
import io.fireweed.host.Progress;
import io.fireweed.host.verify.Examination;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A point from a standby is the point from the store, or the standby is passed over with a reason.
@Tag("restore")
@Tag("gate")
@Execution(ExecutionMode.CONCURRENT)
class StandbyIT extends TickScene {
  private static final PointRequest NEWEST =
      new PointRequest(
          new Moment.Latest(),
          Optional.empty(),
          PointRequest.Shape.COMPACTED,
          PointRequest.Dissent.REFUSED);

  private final List<String> notes = new ArrayList<>();
  private final List<AutoCloseable> opened = new ArrayList<>();

  @AfterEach
  void closeStandbys() throws Exception {
    for (AutoCloseable one : opened.reversed()) {
      one.close();
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6})
  @GateCases(1)
  void followsEveryKindOfChangeOnEveryMachineWithoutANewBuild(long seed) throws IOException {
    Random random = new Random(seed);
    encryptIf(seed % 2 == 1);
    RecordedCluster etcd = start(seed % 3 == 0 ? "3.4" : "3.5", plan, "etcd").write(2);
    List<TickingMachine> machines = List.of(agent(etcd, "a"), agent(etcd, "b"), agent(etcd, "c"));
    Standby standby = standby(repo);
    Standby.State _ = standby.build(catalog(repo));
    for (int step = 0; step < TestTier.rounds(25, 80); step++) {
      TickingMachine machine = machines.get(random.nextInt(machines.size()));
      switch (random.nextInt(10)) {
        case 0 -> machine.step(BackupJob.Scope.WITH_BASE);
        case 1 -> {
          etcd.lease(100 + step);
          machine.tick();
        }
        case 2 -> {
          for (TickingMachine one : machines) {
            one.step();
          }
          etcd.write(1).compact(etcd.revision() - 1);
        }
        case 3 -> {
          etcd.addUser("user" + step);
          machine.step();
        }
        case 4, 5 -> {
          etcd.write(random.nextInt(6));
          machine.step();
        }
        default -> machine.write(1 + random.nextInt(4));
      }
      if (random.nextInt(3) > 0) {
        catchUp(standby, repo);
        requireAsFromTheStore(true);
      }
    }
  }

  @Test
  @Tag("release")
  void hasAllLeasesWhenSegmentsHoldOnlyTheirChanges() throws IOException {
    RecordedCluster etcd = only("etcd").write(2);
    LongStream.range(1000, 3500)
        .parallel()
        .forEach(id -> etcd.client.grantLease(id, Duration.ofHours(1)));
    List<TickingMachine> machines = List.of(agent(etcd, "a"), agent(etcd, "b"));
    Standby standby = standby(repo);
    Standby.State _ = standby.build(catalog(repo));
    for (int step = 0; step < 24; step++) {
      // A lease without a key is in no other place than the segment that follows its grant.
      long _ = etcd.client.grantLease(100 + step, Duration.ofHours(2));
      etcd.lease(200 + step);
      machines.get(step % 2).step();
      if (step % 8 == 7) {
        catchUp(standby, repo);
        requireAsFromTheStore(true);
      }
    }
  }

  @Test
  void isMovedOnByTheReaderIfItLacksOnlyRevisions() throws IOException {
    RecordedCluster etcd = only("etcd").write(2);
    TickingMachine a = agent(etcd, "a").write(2);
    Standby.State built = standby(repo).build(catalog(repo));
    a.write(3);
    etcd.lease(7);
    a.write(1);

    requireAsFromTheStore(true);

    assertThat(notes.getLast()).endsWith("at revision " + built.revision());
  }

  @Test
  void isPassedOverWhenItIsStaleOrForeignOrEmpty() throws IOException {
    RecordedCluster etcd = only("etcd").write(2);
    TickingMachine a = agent(etcd, "a");
    requireAsFromTheStore(false);
    assertThat(notes.getLast()).contains("has no db yet");

    Standby standby = standby(repo);
    Standby.State _ = standby.build(catalog(repo));
    a.write(1).step(BackupJob.Scope.WITH_BASE);
    requireAsFromTheStore(false);
    assertThat(notes.getLast()).contains("it is stale");

    BackedUp other = new BackedUp(repo.root.resolveSibling("other"));
    TickingMachine _ = agent(other, etcd, "a", Duration.ZERO);
    Standby.State _ = standby.build(catalog(other));
    requireAsFromTheStore(false);
    assertThat(notes.getLast()).contains("it belongs to history");
  }

  @Test
  void noDamageReachesAPoint() throws IOException {
    RecordedCluster etcd = only("etcd").write(20).lease(7).addUser("u");
    agent(etcd, "a").write(3);
    Standby standby = standby(repo);
    Standby.State _ = standby.build(catalog(repo));
    Random random = new Random(1);
    for (String name : List.of("db", "mark", "surroundings")) {
      Path file = dir().resolve("prod").resolve(name);
      byte[] sound = Files.readAllBytes(file);
      int[] written = IntStream.range(0, sound.length).filter(at -> sound[at] != 0).toArray();
      notes.clear();
      for (int i = 0; i < (name.equals("db") ? TestTier.rounds(40, 1500) : 4); i++) {
        byte[] damaged =
            i % 10 == 1 ? Arrays.copyOf(sound, random.nextInt(sound.length)) : sound.clone();
        if (i % 10 != 1) {
          damaged[written[random.nextInt(written.length)]] ^= (byte) (1 << random.nextInt(8));
        }
        Files.write(file, damaged);
        requireSame();
      }
      assertThat(notes).as(name).anyMatch(note -> note.contains("it is damaged"));
      Files.write(file, sound);
    }
  }

  @Test
  void doesNotFollowACloneThatTookOverAMachine() throws IOException {
    RecordedCluster etcd = only("etcd").write(2);
    agent(etcd, "a").write(1).close();
    Standby standby = standby(repo);
    Standby.State _ = standby.build(catalog(repo));
    agent(only("clone").write(9), "b").write(1);

    assertThatThrownBy(() -> standby.advance(catalog(repo))).isInstanceOf(RefusedException.class);
    assertThatThrownBy(() -> describe(List.of(shortcut()))).isInstanceOf(RefusedException.class);
  }

  /// The witness of the old cluster comes late, as from a spool.
  @Test
  void doesNotKeepAClusterThatOnlyHasTheIdOfARestoredOne() throws IOException {
    RecordedCluster old = only("old").put("old", "1").put("same", "1");
    repo.save(old, "a", BackedUp.Due.WITNESS);
    Path witness = repo.files("/witness-").getLast();
    repo.save(old.put("old", "2"), "a");
    repo.restore("rev:3", plan, folder.resolve("unused"), "--bump=none", "--token=etcd-cluster")
        .requireExit(0);
    repo.save(only("refilled").put("new", "1").put("same", "1").write(4), "a");
    Path late = Files.move(witness, folder.resolve("late"));
    Standby standby = standby(repo);
    Standby.State _ = standby.build(catalog(repo));

    Files.move(late, witness);

    assertThatThrownBy(() -> describe(List.of())).isInstanceOf(RefusedException.class);
    assertThatThrownBy(() -> describe(List.of(shortcut()))).isInstanceOf(RefusedException.class);
    assertThatThrownBy(() -> standby.advance(catalog(repo))).isInstanceOf(RefusedException.class);
  }

  @Test
  void aDbThatCannotBeReadIsPassedOver() throws IOException {
    RecordedCluster etcd = only("etcd").write(2);
    agent(etcd, "a").write(1);
    Standby.State _ = standby(repo).build(catalog(repo));

    for (String name : List.of("db", "mark", "surroundings")) {
      Path file = dir().resolve("prod").resolve(name);
      Path sound = Files.move(file, folder.resolve(name));
      // Opens, and fails when it is read.
      Files.createDirectory(file);
      requireAsFromTheStore(false);
      Files.move(sound, file, StandardCopyOption.REPLACE_EXISTING);
    }
  }

  @Test
  void aDamagedNewBaseIsToldAtEachRoundAndReadOnce() throws IOException {
    RecordedCluster etcd = only("etcd").write(2);
    TickingMachine a = agent(etcd, "a");
    Standby standby = standby(repo);
    Standby.State _ = standby.build(catalog(repo));
    a.write(1).step(BackupJob.Scope.WITH_BASE);
    Path base = repo.files("/base-").getLast();
    byte[] sound = Files.readAllBytes(base);
    byte[] damaged = sound.clone();
    damaged[damaged.length - 30] ^= 1;
    Files.write(base, damaged);
    Catalog catalog = catalog(repo);
    Eventually.within(
        Duration.ofMinutes(2),
        () -> "the base to fail",
        () -> catchThrowable(() -> standby.advance(catalog)) != null);
    Files.write(base, sound);

    assertThatThrownBy(() -> standby.advance(catalog)).isInstanceOf(UnavailableException.class);

    a.write(1).step(BackupJob.Scope.WITH_BASE);
    catchUp(standby, repo);
    requireAsFromTheStore(true);
  }

  @Test
  void aSecondAgentIsKeptOut() throws IOException {
    Standby _ = standby(repo);

    assertThatThrownBy(() -> standby(repo)).hasMessageContaining("another agent already keeps");
  }

  private Path dir() {
    return repo.root.resolveSibling("standby");
  }

  private Standby standby(BackedUp of) throws IOException {
    Standby standby = new Standby(new StandbyFolder(dir(), of.cluster));
    opened.add(standby);
    return standby;
  }

  private Shortcut shortcut() {
    return new FromStandby(dir(), notes::add);
  }

  private Catalog catalog(BackedUp of) throws IOException {
    ObjectStore store = Stores.open(of.root.toString(), Map.of());
    opened.addFirst(store);
    Keys keys =
        Files.exists(of.kit) ? of.keys.withSecrets(Files.readString(of.kit), "kit") : of.keys;
    return Catalog.read(new Repository(store, keys), "").ofCluster(Optional.empty());
  }

  private void catchUp(Standby standby, BackedUp of) throws IOException {
    Catalog catalog = catalog(of);
    Eventually.within(
        Duration.ofMinutes(2),
        () -> "the base to be read",
        () -> standby.advance(catalog).isUsable());
  }

  private void requireAsFromTheStore(boolean isUsed) throws IOException {
    notes.clear();
    requireSame();
    assertThat(notes)
        .singleElement()
        .asString()
        .contains(isUsed ? "comes from the standby" : "is not used");
  }

  /// A standby may come too late to an old witness, but never claims more than the store.
  private void requireSame() throws IOException {
    Described kept = describe(List.of(shortcut()));
    Described stored = describe(List.of());
    assertThat(kept.facts()).isEqualTo(stored.facts());
    assertThat(kept.agreedRevision()).isIn(0L, stored.agreedRevision());
  }

  /// @param facts all else that a restore takes from a point
  private record Described(List<Object> facts, long agreedRevision) {}

  private Described describe(List<Shortcut> shortcuts) throws IOException {
    try (Scratch scratch = new Scratch(repo.root.getParent())) {
      BuiltPoint point =
          new PointBuilder(catalog(repo), NEWEST, scratch, Progress.NONE).build(shortcuts);
      try (SnapshotImage image = SnapshotImage.open(scratch.disk(), point.file())) {
        Examination.Contents contents = Examination.require(image);
        return new Described(
            List.of(
                contents.status().hash(),
                point.provenRevision(),
                contents.status().rowCount(),
                contents.hashKv(),
                point.revision(),
                point.metadata(),
                point.version(),
                point.losses().stream().map(Advice::text).toList(),
                point.warnings()),
            point.agreedRevision());
      }
    }
  }
}
