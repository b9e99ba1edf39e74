package io.fireweed.restore.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.wire.Bytes;
import io.fireweed.restore.later.UsersDecision;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.open.Stores;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A plan with `--users newest`, its restore record and the base that they name, which every later
/// release must read. `EarlierUsersIT` has recorded them, and they are never written anew.
@Tag("restore")
class NewestUsersGoldenTest {
  @Test
  void thePlanAndTheRecordLeadToTheUsersOfTheBase(@TempDir Path folder) throws Exception {
    Path recorded = Path.of(getClass().getResource("/plan-4-users").toURI());
    try (ObjectStore store = Stores.open("file:" + recorded, Map.of());
        Scratch scratch = new Scratch(folder)) {
      Repository repository = new Repository(store, Keys.NONE);
      Plan plan = new Plans(repository, "prod").all().getFirst();
      Catalog catalog = Catalog.read(repository, "");
      UsersDecision users = plan.definition().findUsers().orElseThrow();

      assertThat(plan.find(Step.OPEN, "").orElseThrow().format()).isEqualTo(4);
      assertThat(plan.find(Step.POINT, "").orElseThrow().format()).isEqualTo(4);
      assertThat(plan.definition().label().format()).isEqualTo(4);
      assertThat(UsersDecision.find(catalog.restores().firstEntry().getValue())).contains(users);
      assertThat(
              users.findRows(catalog, scratch).orElseThrow().rowsOf(EtcdBucket.AUTH_USERS).keySet())
          .map(Bytes::toString)
          .containsExactly("app", "root");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "newest", "newest XY", "then 00", "oldest"})
  void anotherChoiceIsDamage(String text) {
    assertThatThrownBy(() -> UsersDecision.parse(text)).isInstanceOf(CorruptException.class);
  }
}
