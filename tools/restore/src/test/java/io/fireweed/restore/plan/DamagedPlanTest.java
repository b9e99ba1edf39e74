package io.fireweed.restore.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Repository;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.Fault;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("restore")
class DamagedPlanTest {
  @Test
  void theHintLeadsToARepositoryThatOpens(@TempDir Path folder) throws IOException {
    try (ObjectStore store = Stores.open("file:" + folder.resolve("backups"), Map.of())) {
      Repository repository = new Repository(store, Keys.NONE);
      String name =
          "plan-" + SeveralPlansTest.open(new Plans(repository, "prod")).id() + "-open.txt";
      Path file = folder.resolve("backups/plans").resolve(name);
      Files.writeString(file, "x");

      Fault damaged =
          catchThrowableOfType(CorruptException.class, () -> new Plans(repository, "prod"));
      assertThat(damaged).hasMessageContaining(name);
      assertThat(damaged.hint().orElseThrow().toString())
          .contains("from a copy", "move the plan's files out of plans/");

      Files.move(file, folder.resolve(name));
      assertThat(new Plans(repository, "prod").all()).isEmpty();
    }
  }
}
