package io.fireweed.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.fixtures.PlayedServer;
import io.fireweed.fixtures.PlayedServer.Reply;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// When the token of a managed identity is replaced. The metadata service is played on loopback.
@Tag("stores")
@Tag("release")
class AzureTokensTest {
  private static final long DAY_SECONDS = Duration.ofDays(1).toSeconds();

  private static PlayedServer issuer(long expiresInSeconds, long leftSeconds) throws IOException {
    AtomicInteger issued = new AtomicInteger();
    return new PlayedServer(_ ->
        Reply.of(
            200,
            "application/json",
            "{\"access_token\":\"token%d\",\"expires_in\":\"%d\",\"expires_on\":\"%d\"}"
                .formatted(
                    issued.incrementAndGet(),
                    expiresInSeconds,
                    Instant.now().getEpochSecond() + leftSeconds)));
  }

  private static ObjectStore open(PlayedServer store, PlayedServer issuer) throws IOException {
    return Stores.open(
        store.location("azblob") + "&credentials=managed",
        Map.of("AZURE_POD_IDENTITY_AUTHORITY_HOST", issuer.url()));
  }

  private static List<String> tokens(PlayedServer store) {
    return store.asked.stream()
        .map(asked -> asked.header("Authorization").replace("Bearer ", ""))
        .toList();
  }

  /// The service hands out a cached token, whose `expires_in` counts from when it was issued.
  @ParameterizedTest
  @CsvSource({"86400, 0, token2", "0, 86400, token2", "86400, 86400, token1"})
  void aTokenLastsUntilTheEarlierOfItsEnds(long expiresInSeconds, long leftSeconds, String second)
      throws IOException {
    try (PlayedServer issuer = issuer(expiresInSeconds, leftSeconds);
        PlayedServer store = new PlayedServer(_ -> PlayedServer.NO_BLOBS);
        ObjectStore azure = open(store, issuer)) {
      assertThat(azure.list("")).isEmpty();
      assertThat(azure.list("")).isEmpty();
      assertThat(tokens(store)).containsExactly("token1", second);
    }
  }

  @Test
  void aRejectedTokenIsReplaced() throws IOException {
    Reply rejection =
        Reply.error(401, "InvalidAuthenticationInfo")
            .with("x-ms-error-code", "InvalidAuthenticationInfo");
    try (PlayedServer issuer = issuer(DAY_SECONDS, DAY_SECONDS);
        PlayedServer store =
            new PlayedServer(asked ->
                asked.header("Authorization").endsWith("token1")
                    ? rejection
                    : PlayedServer.NO_BLOBS);
        ObjectStore azure = open(store, issuer)) {
      assertThat(azure.list("")).isEmpty();
      assertThat(azure.list("")).isEmpty();
      assertThat(tokens(store)).containsExactly("token1", "token2", "token2");

      store.asked.clear();
      store.answerWith(_ -> rejection);
      assertThatThrownBy(() -> azure.open("a"))
          .isInstanceOf(RefusedException.class)
          .hasMessageContaining("401");
      assertThat(tokens(store)).containsExactly("token2", "token3", "token4", "token5");
    }
  }
}
