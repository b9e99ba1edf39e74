package io.fireweed.restore.point;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.backup.workdir.KeptHead;
import io.fireweed.fixtures.SeededRandom;
import io.fireweed.fixtures.TestTier;
import io.fireweed.restore.compare.Comparison;
import io.fireweed.restore.compare.ModelRepository;
import io.fireweed.restore.compare.ModelState;
import io.fireweed.restore.compare.Relation;
import io.fireweed.restore.compare.SavedState;
import io.fireweed.restore.compare.Source;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Compares restore points with generated histories that have forks, changes of users, and restores
/// with any bump. The generator knows which states have writes that the point lacks.
///
/// Ordinary backups must never be reported, and damaged or removed files must never hide a loss.
/// The test covers the other repository and the work directory, without ticks.
@Tag("restore")
class PointCheckPropertyTest {
  private static final int ROUNDS = TestTier.rounds(60, 3000);
  private static final List<Long> BUMPS = List.of(0L, 1L, 1000L, 1_000_000_000L);

  @TempDir Path scratch;

  @Test
  void ordinaryOperationLacksNothingWhateverIsHidden() {
    SeededRandom.check(
        ROUNDS,
        random -> {
          World world = new World(random);
          Folder saved = world.saveEarlierState();
          assertThat(world.relationTo(saved)).isIn(Relation.CONTAINS, Relation.LEFT_BEHIND);
          assertThat(world.lacksOf(saved)).isEmpty();
          assertThat(world.lacksOf(world.hideSome(saved))).isEmpty();
        });
  }

  @Test
  void aLossIsReportedAndHidingEvidenceNeverMakesItLookContained() {
    SeededRandom.check(
        ROUNDS,
        random -> {
          World world = new World(random);
          Folder saved = world.saveLostState();
          assertThat(world.lacksOf(saved))
              .containsExactly(Source.OTHER_REPOSITORY, Source.WORK_DIRECTORY);
          assertThat(world.relationTo(world.hideSome(saved)))
              .isNotIn(Relation.CONTAINS, Relation.LEFT_BEHIND);
        });
  }

  /// A cluster with complete backups, which may have been restored from an earlier one.
  private final class World {
    private final Random random;
    private final ModelRepository repository = new ModelRepository(scratch);
    private final List<Folder> folders = new ArrayList<>();
    private final List<ModelState> before;
    private final List<ModelState> current;

    World(Random random) throws IOException {
      this.random = random;
      if (random.nextBoolean()) {
        before = List.of();
        current = run(ModelState.EMPTY);
        folders.add(repository.save("current", current));
      } else {
        before = run(ModelState.EMPTY);
        current = run(any(before).restoreAs(any(List.of(1L, 2L)), any(BUMPS), before.getLast()));
        folders.add(repository.save("before", List.of(before.getLast())));
        folders.add(repository.save("current", current, "before"));
      }
    }

    private <T> T any(List<T> choices) {
      return choices.get(random.nextInt(choices.size()));
    }

    private List<ModelState> run(ModelState start) {
      List<ModelState> states = new ArrayList<>(List.of(start));
      for (int left = random.nextInt(1, 5); left > 0; left--) {
        ModelState last = states.getLast();
        states.add(random.nextInt(3) == 0 ? last.changeUsers() : last.write(random.nextLong()));
      }
      return states;
    }

    Folder saveEarlierState() throws IOException {
      return before.isEmpty() || random.nextBoolean()
          ? repository.save(any(List.of("current", "second")), List.of(any(current)))
          : repository.save(any(List.of("before", "second")), List.of(any(before)));
    }

    Folder saveLostState() throws IOException {
      ModelState end = current.getLast();
      // After a restore under the old token, a second repository's history fits either cluster.
      boolean hasOldToken = !before.isEmpty() && end.clusterId() == 1;
      String history = hasOldToken ? "current" : any(List.of("current", "second"));
      return switch (random.nextInt(4)) {
        case 0 -> repository.save(history, List.of(run(end).getLast()));
        case 1 -> repository.save(history, List.of(end.changeUsers()));
        case 2 -> repository.save(history, List.of(any(current).write(random.nextLong())));
        default ->
            repository.save(
                "later",
                List.of(any(current).restoreAs(3, any(BUMPS), end).write(random.nextLong())));
      };
    }

    /// Damages and expires objects of the point's history, and removes heads on either side.
    Folder hideSome(Folder saved) throws IOException {
      Folder own = folders.removeLast();
      for (ObjectName name : own.data()) {
        if (random.nextInt(3) == 0) {
          repository.damage(own, name);
        }
      }
      ObjectName newest = own.data().getLast();
      Folder left = own.without(name -> !name.equals(newest) && random.nextBoolean());
      folders.add(random.nextInt(3) == 0 ? ModelRepository.withoutHead(left) : left);
      return random.nextInt(3) == 0 ? ModelRepository.withoutHead(saved) : saved;
    }

    Relation relationTo(Folder saved) throws IOException {
      Comparison point = repository.pointOf(folders);
      SavedRows rows = new SavedRows(point.catalog(), point.generation(), _ -> Optional.empty());
      return point.relationTo(SavedState.find(saved).orElseThrow(), rows.compare(saved));
    }

    /// {@return the sources that are reported, if each in turn holds the saved state}
    List<Source> lacksOf(Folder saved) throws IOException {
      Comparison point = repository.pointOf(folders);
      PointCheck check =
          new PointCheck(
              point.catalog(), point.generation(), point.revision(), _ -> Optional.empty());
      OtherBackups other =
          OtherBackups.of("second", repository.catalogOf(List.of(saved)), List.of());
      List<KeptHead> kept =
          saved.head().stream()
              .map(head -> new KeptHead(scratch, head, Optional.empty(), Optional.empty()))
              .toList();
      List<Source> sources = new ArrayList<>();
      sources.addAll(
          check.lacksOf(new LaterWrites(List.of(), Optional.empty(), Optional.of(other))).keySet());
      sources.addAll(
          check.lacksOf(new LaterWrites(kept, Optional.empty(), Optional.empty())).keySet());
      return sources;
    }
  }
}
