package io.fireweed.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.fixtures.FaultyProxy;
import io.fireweed.fixtures.FaultyProxy.Delay;
import io.fireweed.fixtures.FaultyProxy.Pass;
import io.fireweed.fixtures.FaultyProxy.TrickleAnswer;
import io.fireweed.fixtures.PlayedServer;
import io.fireweed.fixtures.PlayedServer.Asked;
import io.fireweed.fixtures.PlayedServer.Reply;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.format.wire.Bytes;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Downloads whose bytes keep coming, but too slowly to ever end.
@Tag("stores")
@Tag("release")
@Timeout(value = 2, unit = TimeUnit.MINUTES)
class TrickleTest {
  /// Azure's first range has 256 KiB, so its last bytes take a second request.
  private Bytes object = ObjectStoreContract.noise(270_000);

  private PlayedServer server;
  private FaultyProxy proxy;

  @BeforeEach
  void start() throws IOException {
    server = new PlayedServer(this::range);
    proxy = new FaultyProxy(server.port());
  }

  @AfterEach
  void stop() throws IOException {
    proxy.close();
    server.close();
  }

  private Reply range(Asked asked) {
    String range = asked.header("Range") + asked.header("x-ms-range");
    String[] ends = (range.isEmpty() ? "0-" : range.replace("bytes=", "")).split("-");
    int from = Integer.parseInt(ends[0]);
    int to = Math.min(object.length(), ends.length > 1 ? Integer.parseInt(ends[1]) + 1 : 1 << 30);
    return new Reply(
        206,
        Map.of(
            "ETag",
            "\"1\"",
            "Content-Range",
            "bytes %d-%d/%d".formatted(from, to - 1, object.length())),
        object.slice(from, to).toArray());
  }

  private Bytes download(String kind) throws IOException {
    String location = server.location(kind).replace(":" + server.port(), ":" + proxy.port());
    try (ObjectStore store = Stores.open(location + "&timeout=2s", PlayedServer.keys());
        InputStream in = store.open("a")) {
      return Bytes.of(in.readAllBytes());
    }
  }

  @ParameterizedTest
  @CsvSource({"s3, 1, 260000", "azblob, 2, 1000"})
  void aConnectionThatTricklesIsReplaced(String kind, int number, long afterBytes)
      throws IOException {
    AtomicInteger requests = new AtomicInteger();
    proxy.treat(
        _ -> requests.incrementAndGet() == number ? new TrickleAnswer(afterBytes) : new Pass());

    assertThat(download(kind).equals(object)).isTrue();
    Asked last = server.asked.getLast();
    assertThat(last.header("Range") + last.header("x-ms-range")).startsWith("bytes=26");
  }

  @ParameterizedTest
  @CsvSource({"s3, 260000", "azblob, 262144"})
  void aStoreThatOnlyTricklesIsGivenUp(String kind, long afterBytes) {
    AtomicInteger requests = new AtomicInteger();
    proxy.treat(_ -> new TrickleAnswer(requests.incrementAndGet() == 1 ? afterBytes : 0));

    assertThatThrownBy(() -> download(kind))
        .isInstanceOf(UnavailableException.class)
        .hasMessageContaining("/p/a");
  }

  @Test
  void aLargeRangeOfAzureHasAsMuchTimeAsAnUploadOfItsSize() throws IOException {
    object = ObjectStoreContract.noise(1_300_000);
    proxy.treat(request ->
        request.headers().getOrDefault("x-ms-range", "").startsWith("bytes=0-")
            ? new Pass()
            : new Delay(Duration.ofSeconds(3)));

    assertThat(download("azblob").equals(object)).isTrue();
  }
}
