package io.fireweed.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.fixtures.PlayedServer;
import io.fireweed.fixtures.PlayedServer.Asked;
import io.fireweed.fixtures.PlayedServer.Reply;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.format.wire.Bytes;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A large object, of which several ranges are downloaded at once.
@Tag("stores")
@Tag("release")
class RangesTest {
  private static final int RANGE = 4 << 20;

  private final Bytes object = ObjectStoreContract.noise(3 * RANGE + 1);

  @ParameterizedTest
  @ValueSource(strings = {"s3", "azblob"})
  void rangesAreFetchedSideBySideAndAFailedOneAgain(String kind) throws IOException {
    CompletableFuture<Boolean> third = new CompletableFuture<>();
    Bytes read =
        download(
            kind,
            asked -> {
              if (rangeOf(asked).startsWith(2 * RANGE + "-") && third.complete(true)) {
                return Reply.error(500, "InternalError");
              }
              if (rangeOf(asked).startsWith(RANGE + "-")) {
                third.orTimeout(1, TimeUnit.MINUTES).join();
              }
              return range(asked, "1");
            });

    assertThat(read.equals(object)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"s3", "azblob"})
  void rangesOfTwoVersionsAreNeverJoined(String kind) {
    assertThatThrownBy(() ->
            download(
                kind,
                asked -> range(asked, rangeOf(asked).startsWith(2 * RANGE + "-") ? "2" : "1")))
        .isInstanceOf(UnavailableException.class)
        .hasMessageContaining("replaced or deleted");
  }

  @Test
  void aServerThatIgnoresRangesIsAskedOnce() throws IOException {
    AtomicInteger count = new AtomicInteger();
    Bytes read =
        download(
            "s3",
            _ -> {
              count.incrementAndGet();
              return new Reply(200, Map.of("ETag", "\"1\""), object.toArray());
            });

    assertThat(read.equals(object)).isTrue();
    assertThat(count).hasValue(1);
  }

  @Test
  void anEmptyObjectHasNoRange() throws IOException {
    assertThat(download("s3", _ -> Reply.error(416, "InvalidRange")).isEmpty()).isTrue();
  }

  private static String rangeOf(Asked asked) {
    return (asked.header("Range") + asked.header("x-ms-range")).replace("bytes=", "");
  }

  private Reply range(Asked asked, String version) {
    String[] ends = rangeOf(asked).split("-");
    int from = Integer.parseInt(ends[0]);
    int to = Math.min(object.length(), Integer.parseInt(ends[1]) + 1);
    return new Reply(
        206,
        Map.of(
            "ETag",
            "\"" + version + "\"",
            "Content-Range",
            "bytes %d-%d/%d".formatted(from, to - 1, object.length())),
        object.slice(from, to).toArray());
  }

  private static Bytes download(String kind, Function<Asked, Reply> rule) throws IOException {
    try (PlayedServer server = new PlayedServer(rule);
        ObjectStore store = Stores.open(server.location(kind), PlayedServer.keys());
        InputStream in = store.openWhole("a")) {
      return Bytes.of(in.readAllBytes());
    }
  }
}
