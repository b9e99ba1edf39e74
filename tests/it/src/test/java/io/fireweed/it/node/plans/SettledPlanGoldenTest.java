package io.fireweed.it.node.plans;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Repository;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.recovery.settings.MissingMembers;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.Plans;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The step `settled`, which every later release must read. It belongs to the recorded plan that
/// has left m3 out.
@Tag("recovery")
class SettledPlanGoldenTest {
  @Test
  void aMemberThatWasLeftOutIsExpectedUntilThePlanIsSettled(@TempDir Path folder) throws Exception {
    copy("/plan-1", folder);
    assertThat(expectedIn(folder)).containsExactly("m1", "m2", "m3");
    copy("/plan-1-settled", folder);
    assertThat(expectedIn(folder)).isEmpty();
  }

  private void copy(String recorded, Path folder) throws Exception {
    Path plans = Files.createDirectories(folder.resolve("plans"));
    for (Path file :
        new LocalDisk().list(Path.of(getClass().getResource(recorded + "/plans").toURI()))) {
      Files.copy(file, plans.resolve(file.getFileName()));
    }
  }

  private static List<String> expectedIn(Path folder) throws IOException {
    try (ObjectStore store = Stores.open("file:" + folder, Map.of())) {
      List<Plan> plans = new Plans(new Repository(store, Keys.NONE), "prod").all();
      Plan plan = plans.getFirst();
      return Peer.names(
          MissingMembers.expectedIn(
              plans, plan.findClusterId().orElseThrow(), plan.definition().time()));
    }
  }
}
