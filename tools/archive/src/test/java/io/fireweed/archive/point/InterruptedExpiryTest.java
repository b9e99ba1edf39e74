package io.fireweed.archive.point;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.health.Gap;
import io.fireweed.archive.health.RestoreWindows;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.retention.Expiry;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// `fireweed expire` without the day between, killed before each of its changes in turn.
@Tag("backup")
class InterruptedExpiryTest {
  @TempDir Path scratch;

  /// Ends a command as a signal does: the store gets no further change from it.
  private static final class Killed extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  private interface Command {
    void run() throws IOException;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void nothingLooksLostAndTheSameCommandFinishesTheWork(boolean isFull) throws IOException {
    boolean wasKilled = true;
    for (int changes = 0; wasKilled; changes++) {
      try (ModelSite site = withThreeChains()) {
        int objectCount = site.store.names("").size();
        site.store.beforeWrite =
            () -> {
              if (isFull && site.store.names("").size() >= objectCount) {
                throw new RefusedException(Code.NOT_ENOUGH_SPACE, "the store is full", "expire");
              }
            };
        wasKilled = isKilledAfter(changes, site, () -> site.expire(1, Expiry.Change::atOnce));
        if (!isFull) {
          assertThat(gaps(site)).as("after %d changes", changes).doesNotContain(Gap.Kind.LOST);
        }

        site.expire(1, Expiry.Change::atOnce);

        assertThat(gaps(site)).as("after %d changes", changes).containsExactly(Gap.Kind.EXPIRED);
        assertThat(site.catalog().folders().getFirst().all(ObjectKind.BASE)).hasSize(1);
      }
    }
  }

  @Test
  void aStoreThatRefusesTheRecordLosesNothing() throws IOException {
    try (ModelSite site = withThreeChains()) {
      List<String> before = site.store.names("");
      site.store.beforeWrite =
          () -> {
            throw new RefusedException("access denied");
          };

      assertThatThrownBy(() -> site.expire(1, Expiry.Change::atOnce)).hasMessage("access denied");

      assertThat(site.store.names("")).isEqualTo(before);
    }
  }

  @Test
  void afterWritesHaveFailedForAWhileTheSameCommandFinishesTheWork() throws IOException {
    try (ModelSite site = withThreeChains()) {
      site.store.beforeWrite =
          () -> {
            throw new UnavailableException("slow down");
          };
      assertThatThrownBy(() -> site.expire(1, Expiry.Change::atOnce)).hasMessage("slow down");

      site.store.beforeWrite = () -> {};
      site.expire(1, Expiry.Change::atOnce);

      assertThat(gaps(site)).containsExactly(Gap.Kind.EXPIRED);
    }
  }

  @Test
  void whatAFileManagerLeavesAmongThePlansStopsNothing() throws IOException {
    try (ModelSite site = withThreeChains()) {
      site.store.put("plans/.DS_Store", Bytes.fromHex("0000000142756431ff"));

      site.expire(1, Expiry.Change::atOnce);

      assertThat(gaps(site)).containsExactly(Gap.Kind.EXPIRED);
    }
  }

  @Test
  void theSameCommandFinishesTheRemovalOfAHistory() throws IOException {
    boolean wasKilled = true;
    for (int changes = 0; wasKilled; changes++) {
      try (ModelSite site = withThreeChains()) {
        site.store.put(site.catalog().folders().getFirst().path() + Catalog.SPLIT, Bytes.EMPTY);
        Command removal =
            () -> {
              Expiry expiry = new Expiry(site.catalog(), site.now);
              for (Folder folder : site.catalog().folders()) {
                expiry.apply(expiry.planRemoval(folder));
              }
            };
        wasKilled = isKilledAfter(changes, site, removal);

        removal.run();

        assertThat(site.store.names("^prod/")).as("after %d changes", changes).isEmpty();
      }
    }
  }

  private ModelSite withThreeChains() throws IOException {
    ModelSite site =
        new ModelSite(Files.createTempDirectory(scratch, "site"), ModelSite.Secrecy.PLAIN);
    ModelCluster cluster = site.write(new ModelCluster(1), 2);
    ModelMachine machine = site.machine("a", cluster).save();
    for (int chain = 0; chain < 2; chain++) {
      site.write(cluster, 2);
      machine.save();
      cluster.compactRevision = cluster.revision;
      site.write(cluster, 2);
      machine.save(ModelMachine.Run.WITH_BASE);
    }
    return site;
  }

  private static boolean isKilledAfter(int changes, ModelSite site, Command command)
      throws IOException {
    AtomicInteger left = new AtomicInteger(changes);
    site.store.beforeChange =
        () -> {
          if (left.getAndDecrement() <= 0) {
            throw new Killed();
          }
        };
    try {
      command.run();
      return false;
    } catch (Killed killed) {
      return true;
    } finally {
      site.store.beforeChange = () -> {};
    }
  }

  private static List<Gap.Kind> gaps(ModelSite site) throws IOException {
    Catalog catalog = site.catalog();
    return RestoreWindows.of(catalog, catalog.folders().getFirst()).holes().stream()
        .map(Gap::kind)
        .toList();
  }
}
