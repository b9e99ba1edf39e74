package io.fireweed.restore.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.archive.object.HistoryRecord;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Repository;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// An operator names one of several open plans.
@Tag("restore")
class SeveralPlansTest {
  private static final Instant NOW = Instant.parse("2026-05-01T03:00:00Z");

  @Test
  void aRefusedChoiceCancelsNoPlan(@TempDir Path folder) throws IOException {
    try (ObjectStore store = Stores.open("file:" + folder, Map.of())) {
      Repository repository = new Repository(store, Keys.NONE);
      for (int count = 0; count < 3; count++) {
        openBesideTheOthers(repository, folder);
      }
      Plans plans = new Plans(repository, "prod");
      Plan built = plans.all().get(1);
      built.note(Step.BUILT, "m1");
      plans.refresh();

      assertThatThrownBy(() -> plans.choose(plans.all().getLast().id(), NOW))
          .hasMessageContaining("already built from plan " + built.id());

      plans.refresh();
      assertThat(plans.all()).hasSize(3).noneMatch(plan -> plan.has(Step.CANCELLED, ""));
    }
  }

  /// Deleting the slot lets the next plan have the same number, as on a store that lets several
  /// machines write at once.
  private static void openBesideTheOthers(Repository repository, Path folder) throws IOException {
    Plan _ = open(new Plans(repository, "prod"));
    try (DirectoryStream<Path> slots =
        Files.newDirectoryStream(folder.resolve("plans"), "slot-*")) {
      for (Path slot : slots) {
        Files.delete(slot);
      }
    }
  }

  static Plan open(Plans plans) throws IOException {
    List<Peer> members = List.of(new Peer("m1", 1, List.of("http://m1:2380"), List.of()));
    return plans.open(
        new PlanDefinition(
            HistoryRecord.newId(),
            "prod",
            1,
            NOW,
            HistoryRecord.newId(),
            PlanDefinition.Scope.NAMED_HISTORY,
            Optional.empty(),
            List.of(1L),
            members,
            List.of(),
            List.of(),
            Peer.toBeMade(members),
            PlanDefinition.Choice.AS_THEY_WERE,
            Optional.empty(),
            Optional.empty()),
        Optional.empty());
  }
}
