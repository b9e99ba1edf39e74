package io.fireweed.it.node.plans;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.fixtures.Eventually;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.DiskFile;
import io.fireweed.format.disk.LayeredDisk;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Code;
import io.fireweed.host.Progress;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Call;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.it.node.site.Site;
import io.fireweed.recovery.context.NodeOptions;
import io.fireweed.recovery.context.OperatorDecisions;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.recovery.machine.Waiter;
import io.fireweed.recovery.node.NodeRecovery;
import io.fireweed.recovery.saved.Backups;
import io.fireweed.restore.salvage.UncommittedTail;
import io.fireweed.settings.Settings;
import io.fireweed.store.HookedStore;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A command inside this process dies at each change of the store and of its directories, and is
/// called again. Each call gets one step further than those before it.
@Tag("recovery")
@Tag("release")
public class DyingIT extends Scenarios {
  private static final int MAX_CALLS = 400;

  private final Set<String> died = new LinkedHashSet<>();
  private final Map<String, Integer> counts = new HashMap<>();
  private final Queue<DiskFile> opened = new ConcurrentLinkedQueue<>();
  private boolean isDead;

  /// Nothing catches it.
  private static final class Death extends Error {
    private static final long serialVersionUID = 1;
  }

  @Test
  void theOnlySurvivorDiesAtEveryStep() throws IOException {
    m1.keepWalApart();
    loseAllButTheFirst();
    site.awaitStaleBackup();
    Call dying =
        dying(m1, NodeOptions.Verb.RECOVER)
            .says(Code.OLD_CLUSTER_MAY_BE_RUNNING)
            .says("an answer from");
    List<Call> others = List.of(m2.node("recover"), m3.node("recover"));
    follow(dying);
    site.finish(others, 0);
    assertThat(died.toString())
        .contains(
            "-open.txt",
            "survivors/",
            "-report.m1",
            "-built.m1",
            "-in.m1",
            "data.before-",
            "log.before-");
    site.requireRecovered();
    site.requireBackupsGoOn();
  }

  @Test
  void aFounderAndAJoinerDieAtEveryStep() throws IOException {
    loseAllButTheFirst();
    site.awaitStaleBackup();
    m1.fireweed("recover --founder m1 --lost m2,m3").ends(0);
    follow(dying(m1, NodeOptions.Verb.RESTORE));
    assertThat(died.toString()).contains("-point.txt", "restore");
    site.write("founded");
    follow(dying(m2, NodeOptions.Verb.JOIN));
    m3.node("join").ends(0);
    site.requireRecovered();
    site.requireBackupsGoOn();
  }

  @Test
  void aJoinerWithoutAPlanDiesAtEveryStep() throws IOException {
    m3.keepWalApart();
    site.begin();
    site.lose(m3);
    follow(dying(m3, NodeOptions.Verb.JOIN));
    site.requireOneCluster(site.all());
  }

  /// Each death is progress, and renews the patience.
  private static void follow(Call dying) {
    while (!dying.hasEnded()) {
      int length = dying.text().length();
      Eventually.within(
          Site.PATIENCE, dying::toString, () -> dying.hasEnded() || dying.text().length() > length);
    }
    dying.ends(0);
  }

  private Call dying(Box box, NodeOptions.Verb role) {
    return site.call(
        box.name + " dies again and again",
        out -> {
          for (int i = 0; i < MAX_CALLS; i++) {
            counts.clear();
            isDead = false;
            try {
              carryOut(box, role, out);
              IO.println("DyingIT: " + role + " died " + i + " times");
              return 0;
            } catch (Death expected) {
              // As the kernel would, with their locks.
              while (!opened.isEmpty()) {
                opened.remove().close();
              }
              out.println("died at " + List.copyOf(died).getLast());
            }
          }
          return 1;
        });
  }

  private void carryOut(Box box, NodeOptions.Verb role, PrintStream out) throws IOException {
    Settings settings = box.settings();
    try (ObjectStore store = Stores.open(site.repository, Map.of());
        Scratch scratch = new Scratch(box.home)) {
      new NodeRecovery(
              mortalDisk(),
              new Machine(
                  settings.machineId().orElseThrow(),
                  settings.clusters().getFirst(),
                  settings.member().orElseThrow(),
                  settings.workDir().orElseThrow(),
                  Map.of()),
              new NodeOptions(
                  role,
                  Optional.empty(),
                  Optional.empty(),
                  new OperatorDecisions(List.of(), List.of(), UncommittedTail.KEEP),
                  NodeOptions.Directory.ASK,
                  // Inside this process it has no address of its own.
                  List.of(box.peerUrl),
                  NodeOptions.Access.SHARED,
                  NodeOptions.ClusterChoice.OF_THE_BACKUPS),
              new Backups(
                  Catalog.read(
                      new Repository(HookedStore.calling(this::step).apply(store), Keys.NONE), ""),
                  "prod",
                  scratch,
                  Progress.NONE),
              new Waiter(Site.PATIENCE, out::println),
              InstantSource.system())
          .carryOut();
    }
  }

  private synchronized void step(String what) {
    String name =
        what.replace(site.folder.toString(), "").replaceAll("[0-9a-f]{8,}|(?<=-)[0-9]+", "");
    if (isDead || died.add(name + " " + counts.merge(name, 1, Integer::sum))) {
      isDead = true;
      throw new Death();
    }
  }

  private Disk mortalDisk() {
    return new LayeredDisk(new LocalDisk()) {
      @Override
      protected DiskFile layered(DiskFile file) {
        opened.add(file);
        return file;
      }

      @Override
      public void rename(Path from, Path to) throws IOException {
        step("before " + to);
        super.rename(from, to);
        step("after " + to);
      }

      @Override
      public void replace(Path from, Path to) throws IOException {
        step("before " + to);
        super.replace(from, to);
        step("after " + to);
      }

      @Override
      public void delete(Path path) throws IOException {
        step("delete " + path);
        super.delete(path);
      }
    };
  }
}
