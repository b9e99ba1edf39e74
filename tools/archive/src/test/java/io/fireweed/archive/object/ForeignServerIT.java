package io.fireweed.archive.object;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.fixtures.GateCases;
import io.fireweed.fixtures.PlayedServer;
import io.fireweed.fixtures.PlayedServer.Reply;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Fault;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A repository's location leads to a server that is no store.
@Tag("backup")
@Tag("gate")
class ForeignServerIT {
  @ParameterizedTest
  @ValueSource(strings = {"s3", "azblob"})
  @GateCases(1)
  void itsAnswerIsNoReasonToDeleteAnything(String kind) throws IOException {
    try (PlayedServer server = new PlayedServer(_ -> Reply.of(200, "text/plain", "ok"));
        ObjectStore store = Stores.open(server.location(kind), PlayedServer.keys())) {
      assertThatThrownBy(() -> new Repository(store, Keys.NONE).isInitialized())
          .isInstanceOfSatisfying(
              Fault.class,
              fault ->
                  assertThat(fault.hint().orElse(Advice.NONE).text()).doesNotContain("delete"));
    }
  }
}
