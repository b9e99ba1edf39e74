package io.fireweed.store.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.fixtures.PlayedServer;
import io.fireweed.fixtures.PlayedServer.Asked;
import io.fireweed.fixtures.PlayedServer.Reply;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.Persistence;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Who waits for a store that fails, and how long.
@Tag("stores")
@Tag("gate")
class RetriesTest {
  private final List<String> said = new CopyOnWriteArrayList<>();
  @TempDir Path folder;

  private ObjectStore open(PlayedServer server, Persistence.Scope scope, String... more)
      throws IOException {
    return Stores.open(
        server.location("s3"), PlayedServer.keys(more), new Persistence(scope, said::add));
  }

  /// One failure more than a brief request takes.
  private static Function<Asked, Reply> afterHiccup(
      Predicate<Asked> struck, Function<Asked, Reply> usual) {
    AtomicInteger failures = new AtomicInteger();
    return asked ->
        struck.test(asked) && failures.incrementAndGet() <= 4
            ? Reply.error(503, "SlowDown")
            : usual.apply(asked);
  }

  @ParameterizedTest
  @EnumSource
  void aDownloadOutlastsAHiccupWhereSomebodyWaits(Persistence.Scope scope) throws IOException {
    try (PlayedServer server =
            new PlayedServer(
                afterHiccup(asked -> asked.target().endsWith("/a"), _ -> PlayedServer.EMPTY_LIST));
        ObjectStore store = open(server, scope)) {
      assertThat(store.list("")).isEmpty();
      if (scope.compareTo(Persistence.Scope.DOWNLOADS) >= 0) {
        store.open("a").close();
        assertThat(said)
            .singleElement()
            .asString()
            .contains("waiting for the store, for up to 5m", "503 SlowDown");
      } else {
        assertThatThrownBy(() -> store.open("a")).hasMessageContaining("tried 4 times");
      }
    }
  }

  @Test
  void aRestoreAlsoWaitsForAList() throws IOException {
    try (PlayedServer server =
            new PlayedServer(
                afterHiccup(
                    asked -> asked.target().contains("later"), _ -> PlayedServer.EMPTY_LIST));
        ObjectStore store = open(server, Persistence.Scope.EVERYTHING)) {
      assertThat(store.list("")).isEmpty();
      assertThat(store.list("later/")).isEmpty();
      assertThat(said).singleElement().asString().contains("waiting for the store");
    }
  }

  @Test
  void nobodyWaitsForAStoreThatNeverAnsweredOrBeyondTheLimit() throws IOException {
    try (PlayedServer server =
            new PlayedServer(asked ->
                asked.target().endsWith("/a")
                    ? Reply.error(503, "SlowDown")
                    : PlayedServer.EMPTY_LIST);
        ObjectStore store = open(server, Persistence.Scope.DOWNLOADS, Attempts.VARIABLE, "1ms")) {
      assertThatThrownBy(() -> store.open("a")).hasMessageContaining("tried 4 times");
      assertThat(said).isEmpty();
      assertThat(store.list("")).isEmpty();
      assertThatThrownBy(() -> store.open("a")).hasMessageContaining("tried 5 times");
    }
  }

  @Test
  void aLargeUploadGoesOnAtThePartThatFailed() throws IOException {
    Path large = Files.write(folder.resolve("large"), new byte[Parts.BYTES + 1]);
    Function<Asked, Reply> usual =
        asked ->
            Reply.xml(
                    asked.target().endsWith("?uploads")
                        ? "<InitiateMultipartUploadResult><UploadId>u</UploadId></InitiateMultipartUploadResult>"
                        : "<CompleteMultipartUploadResult><ETag>t</ETag></CompleteMultipartUploadResult>")
                .with("ETag", "t");
    try (PlayedServer server =
            new PlayedServer(afterHiccup(asked -> asked.target().contains("partNumber=2"), usual));
        ObjectStore store = open(server, Persistence.Scope.LARGE_OBJECTS)) {
      store.put("a", large);
      assertThat(server.asked)
          .filteredOn(asked -> asked.target().contains("partNumber=1"))
          .hasSize(1);
      assertThat(server.asked).noneMatch(asked -> asked.method().equals("DELETE"));
      assertThat(said).hasSize(1);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"s3", "azblob"})
  void aStoreThatAsksForALongPauseIsNotPressed(String kind) throws IOException {
    try (PlayedServer server =
            new PlayedServer(_ -> Reply.error(503, "SlowDown").with("Retry-After", "120"));
        ObjectStore store = Stores.open(server.location(kind), PlayedServer.keys())) {
      assertThatThrownBy(() -> store.list("")).isInstanceOf(UnavailableException.class);
      assertThat(server.asked).hasSize(1);
    }
  }

  @Test
  void thePauseIsThatOfTheHeaderOrASecondAfterTooManyWrites() {
    assertThat(StoreErrors.answered(503, "", Optional.of("7")).pause()).hasSeconds(7);
    assertThat(StoreErrors.answered(503, "", Optional.of("Tue, 31 Dec 2999 23:59:59 GMT")).pause())
        .isGreaterThan(Duration.ofDays(1));
    assertThat(StoreErrors.answered(429, "", Optional.of("soon")).pause()).hasSeconds(1);
  }
}
