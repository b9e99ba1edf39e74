package io.fireweed.archive.point;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.copy.Bandwidth;
import io.fireweed.archive.copy.PlainCopy;
import io.fireweed.archive.copy.Route;
import io.fireweed.archive.health.Gap;
import io.fireweed.archive.health.RestoreWindows;
import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.retention.DeletionSteps;
import io.fireweed.archive.retention.Expiry;
import io.fireweed.archive.retention.Keep;
import io.fireweed.fixtures.SeededRandom;
import io.fireweed.host.Progress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Expiry and copies against stores that take many requests at once.
@Tag("backup")
class ParallelExpiryAndCopyTest {
  @TempDir Path scratch;

  @Test
  void segmentsAreDeletedSideBySideAfterTheirRecordAndBeforeTheirBase() throws IOException {
    try (ModelSite site = withChains(ModelSite.Secrecy.PLAIN, 3, 6)) {
      CountDownLatch together = new CountDownLatch(3);
      List<String> bases = new CopyOnWriteArrayList<>();
      Catalog catalog =
          busy(
              site,
              (verb, name) -> {
                if (verb == BusyStore.Verb.DELETE && name.contains("/segment-")) {
                  BusyStore.meet(together);
                } else if (verb == BusyStore.Verb.DELETE && name.contains("/base-")) {
                  assertThat(site.store.names("/expiry-")).isNotEmpty();
                  assertThat(
                          site.store.names("/segment-").stream()
                              .map(ParallelExpiryAndCopyTest::nameOf))
                      .filteredOn(left -> left.serial() > nameOf(name).serial())
                      .hasSize(6);
                  bases.add(name);
                }
              });
      Expiry expiry = new Expiry(catalog, site.now);

      expiry.apply(allButOneChain(expiry, catalog));

      assertThat(bases).hasSize(2);
    }
  }

  /// A kill leaves any part of the step that was under way.
  @ParameterizedTest
  @EnumSource
  void theSameCommandFinishesAStepThatWasKilledWithGaps(ModelSite.Secrecy secrecy) {
    SeededRandom.check(
        8,
        random -> {
          try (ModelSite site = withChains(secrecy, 3, 6)) {
            Expiry.Change change =
                allButOneChain(new Expiry(site.catalog(), site.now), site.catalog());
            String folder = change.folder().path();
            for (Label mark : change.marks()) {
              site.writing.put(folder, mark);
            }
            List<ObjectName> left = change.deleted();
            for (int steps = random.nextInt(3); steps >= 0; steps--) {
              List<ObjectName> step = DeletionSteps.first(left);
              for (ObjectName name : step) {
                if (steps > 0 || random.nextBoolean()) {
                  site.store.delete(folder + name);
                }
              }
              left = left.subList(step.size(), left.size());
            }
            assertThat(
                    RestoreWindows.of(site.catalog(), site.catalog().folders().getFirst()).holes())
                .noneMatch(hole -> hole.kind() == Gap.Kind.LOST);
            assertThat(site.latest())
                .isInstanceOfSatisfying(
                    ModelSite.Answer.Point.class, point -> assertThat(point.losses()).isEmpty());

            site.expireNow();

            assertThat(change.deleted()).noneMatch(name -> site.store.exists(folder + name));
          }
        });
  }

  @Test
  void aSmallCopyDownloadsSideBySideAndStoresInOrder() throws IOException {
    List<String> stored = copy(2, 6, BusyStore.Verb.OPEN);

    assertThat(stored.stream().filter(path -> path.matches(".*/(base|segment)-.*")))
        .hasSize(14)
        .extracting(path -> nameOf(path).serial())
        .isSorted();
  }

  @Test
  void aLargeFirstCopyStoresSideBySideBetweenItsBaseAndItsHead() throws IOException {
    List<String> stored = copy(1, 100, BusyStore.Verb.PUT);

    assertThat(stored.get(1)).contains("/history-");
    assertThat(stored.get(2)).contains("/base-");
    assertThat(stored.getLast()).endsWith("/head");
  }

  /// {@return the paths in the order in which their uploads began}
  ///
  /// @param together the requests about segments that must overlap
  private List<String> copy(int chainCount, int segmentCount, BusyStore.Verb together)
      throws IOException {
    try (ModelSite site = withChains(ModelSite.Secrecy.PLAIN, chainCount, segmentCount)) {
      AgingStore destination = new AgingStore(() -> site.now);
      List<String> stored = new CopyOnWriteArrayList<>();
      CountDownLatch others = new CountDownLatch(3);
      BusyStore.Hook hook =
          (verb, name) -> {
            if (verb == together && name.contains("/segment-")) {
              BusyStore.meet(others);
            }
            if (verb == BusyStore.Verb.PUT) {
              stored.add(name);
            }
          };
      Route route =
          new Route(
              new BusyStore("source", site.store, hook),
              new BusyStore("destination", destination, hook),
              scratch,
              new Bandwidth(() -> 0));

      assertThat(PlainCopy.ofEverything(route, Progress.NONE).problem()).isEmpty();

      assertThat(destination.names("")).isEqualTo(site.store.names(""));
      assertThat(stored)
          .allMatch(name -> destination.content(name).equals(site.store.content(name)));
      return stored;
    }
  }

  private ModelSite withChains(ModelSite.Secrecy secrecy, int chainCount, int segmentCount)
      throws IOException {
    ModelSite site = new ModelSite(Files.createTempDirectory(scratch, "site"), secrecy);
    ModelCluster cluster = site.write(new ModelCluster(1), 2);
    ModelMachine machine = site.machine("a", cluster);
    for (int chain = 0; chain < chainCount; chain++) {
      cluster.compact();
      machine.save(ModelMachine.Run.WITH_BASE);
      for (int i = 0; i < segmentCount; i++) {
        site.write(cluster, 2);
        machine.save();
      }
    }
    return site;
  }

  private static Catalog busy(ModelSite site, BusyStore.Hook hook) throws IOException {
    return Catalog.read(
        new Repository(new BusyStore("busy", site.store, hook), site.writing.keys()), "");
  }

  private static Expiry.Change allButOneChain(Expiry expiry, Catalog catalog) throws IOException {
    return expiry.plan(catalog.folders().getFirst(), new Keep(1, 0, 0, 0, 0, 0)).atOnce();
  }

  private static ObjectName nameOf(String path) {
    return ObjectName.parse(path.substring(path.lastIndexOf('/') + 1)).orElseThrow();
  }
}
